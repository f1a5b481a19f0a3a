package io.concordcache.raft.ratis.lease;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.lease.LeaseRenewalPolicy;
import io.concordcache.raft.lease.ReadLeases;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives this member's own lease in {@link ReadLeases} with a timer and messages. Renews it while the member receives linearizable reads
 * and for the keep-alive time after the last one, and releases it at shutdown. Thread-safe.
 */
public final class ReadLeaseManager {
    private static final Logger LOG = LoggerFactory.getLogger(ReadLeaseManager.class);
    private static final long RELEASE_MILLIS = 300;

    /** Well below the timeout of a client's lease request. */
    private static final long MAX_CLIENT_WAIT_MILLIS = 1_000;

    /** The member that holds the lease. No method blocks. */
    public interface Holder {
        /** Returns the leases of its current state machine. */
        ReadLeases leases();

        /** Returns whether it should have a lease, given the other members. */
        boolean isEligible();

        /** Appends a command to the log; completes when it is applied here. */
        CompletableFuture<?> submit(Command command);

        /** Returns the time of the {@link io.concordcache.raft.store.concurrent.LeaseClock}. */
        long nanos();
    }

    private final Holder holder;
    private final Duration lease;
    private final long keepAliveNanos;
    private final ScheduledExecutorService scheduler;
    private final ClientLeaseManager clients;
    private final AtomicBoolean asking = new AtomicBoolean();
    private final AtomicBoolean called = new AtomicBoolean();
    private final LeaseRenewalPolicy renewals;
    private volatile CompletableFuture<?> lastRequest = CompletableFuture.completedFuture(null);
    private volatile boolean ended;

    /** Null while this member serves no reads. Confined to the scheduler thread. */
    private @Nullable Future<?> nextCheck;

    /**
     * Maintains a lease of this duration; none if the duration is zero.
     *
     * @param keepAlive how long the lease is renewed after the last read
     * @param clients the client leases that depend on this member's lease
     */
    public ReadLeaseManager(
            Holder holder,
            Duration lease,
            Duration keepAlive,
            ScheduledExecutorService scheduler,
            ClientLeaseManager clients) {
        this.holder = holder;
        this.clients = clients;
        this.lease = lease;
        this.keepAliveNanos = TimeUnit.NANOSECONDS.convert(keepAlive);
        this.scheduler = scheduler;
        this.renewals = new LeaseRenewalPolicy(lease.toNanos(), holder.nanos());
    }

    public ClientLeaseManager clients() {
        return clients;
    }

    /** Requests a lease for a read that found none, unless a request has just failed. Does not block. */
    public void requestIfDue() {
        if (lease.isZero() || asking.get()) {
            return;
        }
        ReadLeases leases = holder.leases();
        long now = holder.nanos();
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
        if (holder.leases().remainingNanos(holder.nanos()) >= renewals.period() || !holder.isEligible()) {
            return;
        }
        try {
            var _ = CompletableFuture.runAsync(() -> renewIfDue(false), scheduler)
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
        ReadLeases leases = holder.leases();
        long now = holder.nanos();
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
            leases.revoke(); // an idle member need not track the entries in its log
        }
    }

    /** Requests a lease, unless a request is in flight. */
    private void requestLease(ReadLeases leases) {
        if (ended || !asking.compareAndSet(false, true)) {
            return;
        }
        long began = holder.nanos();
        if (!holder.isEligible()) {
            renewals.postpone(began);
            asking.set(false);
            return;
        }
        renewals.recordRequest(leases.applied(), began);
        lastRequest = holder.submit(leases.request(lease.toMillis(), began)).whenComplete((outcomes, failure) -> {
            asking.set(false);
            long now = holder.nanos();
            renewals.recordResponse(failure == null && now - began < lease.toNanos() / 2, now);
        });
    }

    /** As {@link #release}, unless this member is serving reads, as it may until its application has shut down. */
    public void releaseIfIdle() {
        ReadLeases leases = holder.leases();
        long now = holder.nanos();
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
        ControlCommand.RenewLease release = holder.leases().release(holder.nanos());
        // While clients rely on the lease, it must run until it expires.
        if (!clients.shutDown(Duration.ofMillis(RELEASE_MILLIS)) || release == null) {
            return;
        }
        try {
            var _ = holder.submit(release).get(RELEASE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("cannot release the read lease; it will expire", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
