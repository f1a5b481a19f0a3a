package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A rolling replacement of all instances, as on a container platform: with empty disks and new addresses. */
@Timeout(3600)
@Tag("long")
class DeploymentIT extends FaultsFixture {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long LONGEST_GAP_MILLIS = 5_000;

    private final AtomicBoolean stop = new AtomicBoolean();

    private void readUntilStopped(Child reader, WriteLoad load) {
        while (!stop.get()) {
            int before = load.acknowledged();
            String said = reader.askWithBackoff("get " + load.key() + " LINEARIZABLE");
            assertThat(said).matches("\\d+|unavailable .*");
            if (said.matches("\\d+")) {
                assertThat(Integer.parseInt(said)).isGreaterThanOrEqualTo(before);
            }
        }
    }

    @Test
    void aRollingDeploymentLosesNothing() throws Exception {
        int rounds = Integer.getInteger("concord.deployment.rounds", 1);
        List<Member> hosts = List.of(members.get(0), members.get(1), members.get(2), network.member(4));
        List<Member> now = new ArrayList<>(members);
        for (String client : List.of("writer", "reader")) {
            assertThat(cluster.startAndWaitAt("m4", "client", client, hosts)).isEqualTo("up");
        }
        WriteLoad load = WriteLoad.start(cluster, "writer", PATIENCE);
        await().atMost(PATIENCE).until(() -> load.acknowledged() > 100);
        Child reader = cluster.node("reader");
        CompletableFuture<Void> reads =
                CompletableFuture.runAsync(() -> readUntilStopped(reader, load), task -> new Thread(task).start());
        List<Long> gaps = new ArrayList<>();
        Member spare = hosts.get(3);
        for (int i = 0; i < 3 * rounds; i++) {
            load.resetLongestGap();
            Member ends = now.get(i % 3);
            assertThat(cluster.node(ends.id()).ask("close")).isEqualTo("ok");
            cluster.node(ends.id()).end();
            Disks.delete(cluster.directory(ends.id()));
            Member starts = new Member(ends.id(), spare.host(), spare.port());
            now.set(i % 3, starts);
            String host = atHost(hosts, spare).id();
            assertThat(cluster.startAndWaitAt(host, "member", starts.id(), now)).isEqualTo("up");
            spare = ends;
            load.awaitMore();
            gaps.add(load.longestGapMillis());
        }
        stop.set(true);
        reads.join();
        printMillis("longest time without an acknowledged write per replaced instance", gaps);
        load.assertNothingLost("m1");
        assertThat(Collections.max(gaps)).as("the longest of %s", gaps).isLessThan(LONGEST_GAP_MILLIS);
    }

    private static Member atHost(List<Member> hosts, Member at) {
        return hosts.stream()
                .filter(host -> Objects.equals(host.host(), at.host()))
                .findFirst()
                .orElseThrow();
    }
}
