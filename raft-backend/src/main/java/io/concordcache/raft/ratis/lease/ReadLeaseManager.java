package io.concordcache.raft.ratis.lease;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.lease.LeaseRenewalPolicy;
import io.concordcache.raft.lease.ReadLeases;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.Voters;
import io.concordcache.raft.ratis.replication.CommitNotifier;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.transport.HookedRpcType;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drives {@link ReadLeases} with a timer, a clock and messages. Renews this member's lease while it receives
 * linearizable reads and for the keep-alive time after the last one, and advances the stable index on the leader.
 */
public final class ReadLeaseManager implements HookedRpcType.Hooks {
    private static final Logger LOG = Log.of(ReadLeaseManager.class);
    private static final int COMMAND_BYTES = 256;
    private static final int LARGEST_GROUP = 7;
    /**
     * If the wall clock and the monotonic clock drift further apart between two checks, the machine may have been
     * suspended.
     */
    private static final long CLOCK_GAP_MILLIS = 200;

    private static final long RELEASE_MILLIS = 300;

    /** Well below the timeout of a client's lease request. */
    private static final long MAX_CLIENT_WAIT_MILLIS = 1_000;

    /** A lease holder may persistently delay writes by a tenth of the lease, or by this much if that is more. */
    private static final long MIN_TOLERATED_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String self;
    private final Duration lease;
    private final long keepAliveNanos;
    private final Supplier<RatisStateMachine> machine;
    private final Supplier<@Nullable RatisMember> member;
    private final ScheduledExecutorService scheduler;
    private final GroupCommit commit;
    private final ClientLeaseManager clients;
    private final CommitNotifier notifier;
    private final AtomicLong nonces = new AtomicLong(new SecureRandom().nextLong());
    private final AtomicBoolean asking = new AtomicBoolean();
    private final AtomicBoolean called = new AtomicBoolean();
    private final AtomicBoolean waking = new AtomicBoolean();
    private final LeaseRenewalPolicy renewals;
    private volatile CompletableFuture<List<Outcome>> lastRequest = CompletableFuture.completedFuture(List.of());
    private volatile boolean ended;

    // Confined to the scheduler thread

    /** Null while this member serves no reads. */
    private @Nullable Future<?> nextCheck;

    private long wallGap = wallGap();

    /**
     * Maintains a lease of this duration while there are 1 to 6 voters besides this member; none if the duration is
     * zero.
     *
     * @param keepAlive how long the lease is renewed after the last read
     * @param machine supplies the current state machine
     * @param member supplies the running server, or null while there is none
     * @param clients the client leases that depend on this member's lease
     */
    public ReadLeaseManager(
            String self,
            Duration lease,
            Duration keepAlive,
            Supplier<RatisStateMachine> machine,
            Supplier<@Nullable RatisMember> member,
            ScheduledExecutorService scheduler,
            GroupCommit commit,
            ClientLeaseManager clients) {
        this.clients = clients;
        this.self = self;
        this.lease = lease;
        this.keepAliveNanos = TimeUnit.NANOSECONDS.convert(keepAlive);
        this.machine = machine;
        this.member = member;
        this.scheduler = scheduler;
        this.commit = commit;
        this.notifier = new CommitNotifier(() -> machine.get().followers(), scheduler, this::stable);
        this.renewals = new LeaseRenewalPolicy(lease.toNanos(), System.nanoTime());
    }

    public ClientLeaseManager clients() {
        return clients;
    }

    public CommitNotifier notifier() {
        return notifier;
    }

    /** Requests a lease for a read that found none, unless a request has just failed. Does not block. */
    public void requestIfDue() {
        if (lease.isZero() || asking.get()) {
            return;
        }
        ReadLeases leases = machine.get().leases();
        long now = System.nanoTime();
        if (!leases.isHeld(now) && renewals.isDue(leases.applied(), now) && called.compareAndSet(false, true)) {
            onTimer(() -> {
                called.set(false);
                renewIfDue(false);
            });
        }
    }

    /**
     * Requests a new lease after a leader change has ended the old one, if this member serves reads. Does not block.
     */
    public void renew() {
        if (!lease.isZero()) {
            onTimer(() -> renewIfDue(true));
        }
    }

    /**
     * Gets a lease that is long enough to delegate, if this member has been idle. Blocks for half a lease at most, and only while a request
     * is in flight.
     */
    public void awaitLease() {
        if (machine.get().leases().remainingNanos(System.nanoTime()) >= renewals.period() || !isInSmallGroup()) {
            return;
        }
        try {
            var unused = CompletableFuture.runAsync(() -> renewIfDue(false), scheduler)
                    .thenCompose(requested -> lastRequest)
                    .get(Math.min(lease.toMillis() / 2, MAX_CLIENT_WAIT_MILLIS), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            LOG.debug("no read lease for a client", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void onTimer(Runnable task) {
        try {
            scheduler.execute(task);
        } catch (RejectedExecutionException e) {
            // the store is closing
        }
    }

    private static long wallGap() {
        return System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /**
     * Renews the lease if that is due, and reschedules itself while there is a lease or there are reads.
     *
     * @param immediately whether earlier requests are void, so that a renewal is due now
     */
    private void renewIfDue(boolean immediately) {
        if (nextCheck != null) {
            nextCheck.cancel(false);
            nextCheck = null;
        }
        long gap = wallGap();
        if (Math.abs(gap - wallGap) > CLOCK_GAP_MILLIS) {
            machine.get().revokeLease();
            clients.revokeAll();
        }
        wallGap = gap;
        ReadLeases leases = machine.get().leases();
        long now = System.nanoTime();
        if (leases.takeReads()) {
            renewals.recordRead(now);
        }
        boolean wanted = renewals.isWanted(now)
                || (!lease.isZero() && leases.recentReads().anyWithin(keepAliveNanos, now));
        if (wanted && (immediately || renewals.isDue(leases.applied(), now))) {
            requestLease(leases);
        }
        if (wanted || asking.get() || leases.isHeld(now)) {
            nextCheck = scheduler.schedule(() -> renewIfDue(false), renewals.period(), TimeUnit.NANOSECONDS);
        } else {
            leases.revoke(); // a late grant would otherwise yield a lease without checks for clock jumps
        }
    }

    /** Requests a lease, unless a request is in flight. */
    private void requestLease(ReadLeases leases) {
        if (ended || !asking.compareAndSet(false, true)) {
            return;
        }
        long began = System.nanoTime();
        if (!isInSmallGroup()) {
            renewals.recordResponse(false, began);
            asking.set(false);
            return;
        }
        long nonce = nonces.incrementAndGet();
        renewals.recordRequest(leases.applied(), began);
        leases.asked(nonce, began);
        lastRequest = commit.submit(new Command.RenewLease(self, nonce, lease.toMillis()), COMMAND_BYTES)
                .whenComplete((outcomes, failure) -> {
                    asking.set(false);
                    long now = System.nanoTime();
                    renewals.recordResponse(failure == null && now - began < lease.toNanos() / 2, now);
                });
    }

    private boolean isInSmallGroup() {
        RatisMember now = member.get();
        Voters voters = now == null ? null : now.voters();
        int others = voters == null ? 0 : voters.others().size();
        return others >= 1 && others < LARGEST_GROUP;
    }

    /** As {@link #release}, unless this member is serving reads, as it may until its application has shut down. */
    public void releaseIfIdle() {
        ReadLeases leases = machine.get().leases();
        long now = System.nanoTime();
        if (leases.isHeld(now) && !leases.recentReads().anyWithin(lease.toNanos(), now)) {
            release();
        }
    }

    /** Releases this member's lease, if it may hold one, so that writes need not wait for its expiry. */
    public synchronized void release() {
        if (ended) {
            return;
        }
        ended = true;
        ReadLeases leases = machine.get().leases();
        boolean mayHoldOne = asking.get() || leases.holders(System.nanoTime()).contains(self);
        leases.revoke();
        // While clients rely on the lease, it must run until it expires.
        if (!clients.shutDown(Duration.ofMillis(RELEASE_MILLIS)) || !mayHoldOne) {
            return;
        }
        try {
            var unused = commit.submit(new Command.RenewLease(self, 0, 0), COMMAND_BYTES)
                    .get(RELEASE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("cannot release the read lease; it will expire", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // Replication hooks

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
    public boolean isAwaited(String member) {
        return notifier.isWaiting(member) || machine.get().leases().mayHold(member, System.nanoTime());
    }

    @Override
    public long stable() {
        return machine.get().leases().stable();
    }

    // Leader

    /** Advances the stable index. Call whenever it may have changed. */
    public void stabilize() {
        RatisStateMachine now = machine.get();
        ReadLeases leases = now.leases();
        now.followers().observeLag(leases.applied(), Math.max(MIN_TOLERATED_LAG_NANOS, lease.toNanos() / 10));
        long applied = Math.min(leases.applied(), clients.confirmed());
        long before = leases.stable();
        // The order matters: the followers' match indexes refer only to entries applied while this member led.
        if (applied <= before || !leads(now)) {
            return;
        }
        long time = System.nanoTime();
        long after = leases.stabilize(applied, time, now.followers()::matching);
        if (after > before) {
            now.commits().stableReached();
            notifier.schedule();
        }
        if (after < applied) {
            scheduleStabilize(leases.nanosUntilNextExpiry(time));
        }
    }

    private boolean leads(RatisStateMachine now) {
        RatisMember running = member.get();
        return now.followers().isLeader() || (running != null && running.leadsAlone());
    }

    private void scheduleStabilize(long nanos) {
        if (nanos > 0 && waking.compareAndSet(false, true)) {
            try {
                var unused = scheduler.schedule(
                        () -> {
                            waking.set(false);
                            stabilize();
                        },
                        nanos,
                        TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                waking.set(false); // the store is closing
            }
        }
    }
}
