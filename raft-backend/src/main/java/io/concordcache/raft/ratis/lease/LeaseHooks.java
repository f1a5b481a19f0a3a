package io.concordcache.raft.ratis.lease;

import io.concordcache.raft.lease.ReadLeases;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.replication.CommitNotifier;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.transport.HookedRpcType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/** Passes the events of Ratis' replication to the leases of this member and of its clients. Thread-safe. */
public final class LeaseHooks implements HookedRpcType.Hooks {
    /** A lease holder may persistently delay writes by a tenth of the lease, or by this much if that is more. */
    private static final long MIN_TOLERATED_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final long toleratedLagNanos;
    private final Supplier<RatisStateMachine> machine;
    private final Supplier<@Nullable RatisMember> member;
    private final ClientLeaseManager clients;
    private final CommitNotifier notifier;
    private final StableIndexAdvancer advancer;

    /**
     * Creates the hooks of a member whose leases have this duration.
     *
     * @param machine supplies the current state machine
     * @param member supplies the running server, or null while there is none
     */
    public LeaseHooks(
            Duration lease,
            Supplier<RatisStateMachine> machine,
            Supplier<@Nullable RatisMember> member,
            ScheduledExecutorService scheduler,
            ClientLeaseManager clients) {
        this.toleratedLagNanos = Math.max(MIN_TOLERATED_LAG_NANOS, lease.toNanos() / 10);
        this.machine = machine;
        this.member = member;
        this.clients = clients;
        this.notifier = new CommitNotifier(() -> machine.get().followers(), scheduler, this::stable);
        this.advancer = new StableIndexAdvancer(clients, scheduler, System::nanoTime);
    }

    public CommitNotifier notifier() {
        return notifier;
    }

    @Override
    public void appending(AppendEntriesRequestProto request) {
        machine.get().appending(request);
    }

    @Override
    public CompletableFuture<?> confirmed(AppendEntriesRequestProto request) {
        int count = request.getEntriesCount();
        return count == 0
                ? CompletableFuture.completedFuture(null)
                : clients.await(request.getEntries(count - 1).getIndex());
    }

    @Override
    public void replacing(long lastIndex) {
        clients.replacing(lastIndex);
    }

    @Override
    public void appended(AppendEntriesRequestProto request) {
        long matched = request.getEntriesCount() > 0
                ? request.getEntries(request.getEntriesCount() - 1).getIndex()
                : request.hasPreviousLog() ? request.getPreviousLog().getIndex() : -1;
        machine.get().commits().onLeaderCommit(Math.min(request.getLeaderCommit(), matched));
    }

    @Override
    public void matched() {
        stabilize();
    }

    @Override
    public void replied(LogAppender appender) {
        notifier.onReply(appender);
    }

    @Override
    public boolean isAwaited(String id) {
        return notifier.isWaiting(id) || machine.get().leases().mayHold(id, System.nanoTime());
    }

    @Override
    public long stable() {
        return machine.get().leases().stable();
    }

    /** Advances the stable index if this member is the leader. Call whenever it may have changed. */
    public void stabilize() {
        RatisStateMachine now = machine.get();
        now.followers().observeLag(now.leases().applied(), toleratedLagNanos);
        advancer.advance(new RunningServer(now), this::stabilize);
    }

    private final class RunningServer implements StableIndexAdvancer.Server {
        private final RatisStateMachine of;

        RunningServer(RatisStateMachine of) {
            this.of = of;
        }

        @Override
        public ReadLeases leases() {
            return of.leases();
        }

        @Override
        public boolean leads() {
            RatisMember running = member.get();
            return of.followers().isLeader() || (running != null && running.leadsAlone());
        }

        @Override
        public long matching(String id) {
            return of.followers().matching(id);
        }

        @Override
        public void stableReached() {
            of.commits().stableReached();
            notifier.schedule();
        }
    }
}
