package io.concordcache.raft.ratis.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.lease.ReadLeases;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;

class RatisStateMachineTest {
    private static final List<Member> MEMBERS = List.of(
            new Member("m1", "127.0.0.1", 1), new Member("m2", "127.0.0.1", 2), new Member("m3", "127.0.0.1", 3));

    private final RatisStateMachine machine = new RatisStateMachine(
            MemberSettings.member(
                    Durability.DISK, Path.of("unused"), new ClusterSettings(MEMBERS.get(0), MEMBERS, false)),
            MemoryBudget.unshared(),
            new LeaderClock(System::currentTimeMillis, System::nanoTime),
            new LogObserver() {},
            new StateMachineListener() {},
            Runnable::run,
            () -> {});

    /** The follower acknowledges the snapshot before loading it, and the leader then acknowledges the writes in it. */
    @Test
    void theLeaseEndsBeforeTheStateIsReplaced() {
        machine.getLifeCycle().transition(LifeCycle.State.STARTING);
        machine.getLifeCycle().transition(LifeCycle.State.RUNNING);
        ReadLeases leases = machine.leases();
        long now = System.nanoTime();
        leases.applied(7, List.of(leases.request(3_600_000, now)), now);
        machine.commits().onLeaderCommit(7);
        assertThat(leases.isHeld(now)).isTrue();
        machine.pause();
        assertThat(leases.isHeld(now)).isFalse();
    }

    /** Ratis would skip it, and have neither the log nor the state. The leader resends it. */
    @Test
    void aSnapshotIsRefusedWhileTheOneBeforeIsNotLoaded() {
        machine.getLifeCycle().transition(LifeCycle.State.STARTING);
        machine.getLifeCycle().transition(LifeCycle.State.RUNNING);
        machine.pause();
        assertThatThrownBy(machine::pause).isInstanceOf(IllegalStateException.class);
        machine.getLifeCycle().transition(LifeCycle.State.STARTING); // it loads
        assertThatThrownBy(machine::pause).isInstanceOf(IllegalStateException.class);
    }
}
