package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members with millions of entries are paused by SIGSTOP, as a GC would pause them. */
@Tag("system")
@Tag("long")
@Timeout(900)
class ElectionTimeoutIT {
    private static final long OPERATION_TIMEOUT_MILLIS = 5000;
    private static final int ENTRIES = 4_000_000;
    private static final int BATCH = 10_000;
    private static final Duration PAUSE = Duration.ofMillis(1300);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void aLargeStoreKeepsItsLeaderOverAPauseAndStillFailsOver(@TempDir Path directory) throws IOException {
        Path logs = Files.createDirectories(Path.of("target", "faults", "election-timeout"));
        try (Network network = new Network(3)) {
            List<Member> members =
                    IntStream.rangeClosed(1, 3).mapToObj(network::member).toList();
            try (Processes cluster = new Processes(directory, logs, network, members, OPERATION_TIMEOUT_MILLIS)) {
                cluster.heap("2g");
                cluster.startAll();

                long small = term(cluster);
                pauseInTurn(cluster);
                assertThat(term(cluster))
                        .as("canary: the term of an empty store")
                        .isGreaterThan(small);

                fill(cluster);
                long large = term(cluster);
                pauseInTurn(cluster);
                assertThat(term(cluster)).isEqualTo(large);

                String leader = cluster.leader();
                cluster.node(leader).kill();
                long killed = System.nanoTime();
                cluster.put(cluster.others(leader).get(0), "after", "the failover");
                System.out.println("failover: " + Duration.ofNanos(System.nanoTime() - killed));
                assertThat(term(cluster)).isGreaterThan(large);
            }
        }
    }

    private static void fill(Processes cluster) {
        Child writer = cluster.node(cluster.leader());
        for (int from = 0; from < ENTRIES; from += BATCH) {
            String command = "batch " + from + " " + BATCH;
            await().atMost(PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .pollInSameThread()
                    .until(() -> writer.ask(command).equals("ok"));
        }
        // Collect the garbage of the fill now, so that it does not lengthen the pauses.
        String leader = cluster.leader();
        for (String follower : cluster.others(leader)) {
            cluster.put(follower, "filled", follower);
            assertThat(cluster.node(follower).ask("gc")).isEqualTo("ok");
        }
        assertThat(cluster.node(leader).ask("gc")).isEqualTo("ok");
    }

    /** Pauses the leader and then both followers, twice. */
    private static void pauseInTurn(Processes cluster) {
        for (int round = 0; round < 2; round++) {
            pause(cluster, List.of(cluster.leader()));
            pause(cluster, cluster.others(cluster.leader()));
        }
    }

    private static void pause(Processes cluster, List<String> ids) {
        ids.forEach(id -> cluster.node(id).signal("STOP"));
        await().pollDelay(PAUSE).until(() -> true);
        ids.forEach(id -> cluster.node(id).signal("CONT"));
        ids.forEach(id -> cluster.put(id, "resumed", id));
    }

    private static long term(Processes cluster) {
        String leader = cluster.leader();
        cluster.put(leader, "term", "asked");
        return Long.parseLong(cluster.node(leader).ask("term"));
    }
}
