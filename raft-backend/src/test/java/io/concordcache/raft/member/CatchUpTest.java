package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.ratis.log.SlowDisk;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("slow")
class CatchUpTest {
    /** Two such entries do not fit in one segment, so the kept log begins right after a snapshot. */
    private static final String LARGE = "x".repeat(2_200_000);

    @Test
    void aMemberNeedsOneSnapshotAlthoughTheLeaderTakesAnotherMeanwhile() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            MemberStore leader = cluster.store("m1");
            long cache = TextCache.create(leader);
            long first = writeAndSnapshot(leader, cache);
            Member second = LocalCluster.freeMembers("m2").get(0);
            try (MemberStore joiner = MemberStore.start(cluster.settings(second, true))) {
                CompletableFuture<Void> added;
                try (SlowDisk disk = new SlowDisk(cluster.directory("m2"), "snapshot.", FilesFixture.PATIENCE)) {
                    added = CompletableFuture.runAsync(
                            () -> leader.admin().addMember(second), task -> new Thread(task).start());
                    await().atMost(FilesFixture.PATIENCE).until(disk::hasDelayed);
                    writeAndSnapshot(leader, cache);
                    writeAndSnapshot(leader, cache);
                }
                added.get(1, TimeUnit.MINUTES);
                TextCache.put(leader, cache, "k", "last");

                await().atMost(FilesFixture.PATIENCE)
                        .ignoreExceptions()
                        .until(() -> TextCache.get(joiner, cache, "k", ReadLevel.LINEARIZABLE)
                                .equals("last"));
                assertThat(joiner.components().replica.stateMachine().snapshotIndex())
                        .isEqualTo(first);
                await().atMost(FilesFixture.PATIENCE)
                        .until(() -> leader.components().directory.sizes().log() < 3L * LARGE.length());
            }
        }
    }

    private static long writeAndSnapshot(MemberStore leader, long cache) {
        RatisStateMachine machine = leader.components().replica.stateMachine();
        TermIndex before = machine.latestSnapshot();
        TextCache.put(leader, cache, "k", LARGE);
        machine.requestSnapshot();
        TextCache.put(leader, cache, "k", LARGE);
        return await().atMost(FilesFixture.PATIENCE)
                .until(machine::latestSnapshot, latest -> !Objects.equals(latest, before))
                .getIndex();
    }
}
