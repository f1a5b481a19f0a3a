package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.ratis.log.SlowDisk;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Destructive commands say what they would lose, and the cluster refuses them while there is a better way. */
@Timeout(120)
@Tag("slow")
class DryRunTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static InProcessCommand run(LocalCluster cluster, String line) {
        return InProcessCommand.run(
                line + " --servers " + cluster.members().get(0).address());
    }

    @Test
    void cacheCommandsCountTheEntriesAndKeepThem(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            MemberStore store = cluster.store("m1");
            long cache = TextCache.create(store);
            Path backup = directory.resolve("backup.gz");
            TextCache.put(store, cache, "a", "1");
            run(cluster, "backup " + backup).exitedWith(0);
            TextCache.put(store, cache, "b", "2");

            assertThat(run(cluster, "cache clear c").exitedWith(1)).contains("lose its 2 entries", "--yes");
            assertThat(run(cluster, "cache clear c --dry-run").exitedWith(0)).contains("lose its 2 entries");
            assertThat(run(cluster, "cache destroy c --dry-run --yes").exitedWith(0))
                    .contains("lose its 2 entries");
            assertThat(run(cluster, "restore --replace --dry-run " + backup).exitedWith(0))
                    .contains("c 2 1");
            assertThat(run(cluster, "restore --dry-run " + backup).exitedWith(1))
                    .contains("--replace");
            assertThat(store.size(cache)).isEqualTo(2);
        }
    }

    @Test
    void theClusterChecksMembershipCommands() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            assertThat(run(cluster, "members remove m3 --dry-run --yes").exitedWith(0))
                    .contains("remove [m3=", "0 may fail");
            cluster.stop("m3");
            awaitOutput(cluster, "members remove m2 --yes", "would lose its quorum");
            cluster.stop("m2");
            awaitOutput(cluster, "members recover --dry-run --yes", "lose any writes", "m2=", "m3=", "other shards");

            Member second = cluster.members().get(1);
            CompletableFuture<?> started;
            try (SlowDisk disk = new SlowDisk(cluster.settings(second, false).directory(), "", PATIENCE)) {
                started =
                        CompletableFuture.runAsync(() -> cluster.startMember(second), task -> new Thread(task).start());
                await().atMost(PATIENCE).until(disk::hasDelayed);
                awaitOutput(cluster, "status", "it is starting");
                assertThat(run(cluster, "members recover --yes").exitedWith(1)).contains("[m2] are starting");
            }
            started.get(1, TimeUnit.MINUTES);
            assertThat(cluster.store("m1").admin().status().members()).hasSize(3);
        }
    }

    private static void awaitOutput(LocalCluster cluster, String line, String... parts) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(run(cluster, line).output()).contains(parts));
    }
}
