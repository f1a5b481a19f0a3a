package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.store.Member;
import java.lang.reflect.Field;
import java.util.Objects;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A snapshot is completed while Ratis still handles the previous one. */
@Timeout(120)
@Tag("slow")
class OverlappingSnapshotsIT extends FilesFixture {
    @Test
    void theLeaderSendsTheNewerOneToANewMember() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1, settings -> inMemory(settings, 100_000))) {
            MemberStore leader = cluster.store(cluster.leader());
            TextCache.fill(leader, ENTRIES);
            long cache = Objects.requireNonNull(leader.cache("c")).id();
            RatisStateMachine machine = (RatisStateMachine) field(leader.components().replica, "stateMachine");

            // Ratis' updater needs this monitor after it has learned of a snapshot, and before it completes the
            // request.
            synchronized (field(field(machine, "files"), "configuration")) {
                takeSnapshot(leader, cache, machine);
                await().until(() -> machine.latestSnapshot() != null);
                takeSnapshot(leader, cache, machine);
                takeSnapshot(leader, cache, machine); // begins only after the request for the second was submitted
            }

            await().untilAsserted(() -> {
                TermIndex latest = machine.latestSnapshot();
                assertThat(machine.snapshotFile(latest.getTerm(), latest.getIndex()))
                        .exists();
                assertThat(latest.getIndex()).isEqualTo(machine.snapshotIndex());
            });
            Member second = LocalCluster.freeMembers("m2").get(0);
            try (MemberStore added = MemberStore.start(cluster.settings(second, true))) {
                leader.admin().addMember(second);
                await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> TextCache.assertFilled(added, ENTRIES));
            }
        }
    }

    private static void takeSnapshot(MemberStore store, long cache, RatisStateMachine machine) {
        long before = machine.snapshotIndex();
        machine.requestSnapshot();
        await().pollInSameThread().until(() -> {
            TextCache.put(store, cache, "k0", "v0");
            return machine.snapshotIndex() > before;
        });
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
