package io.concordcache.raft.ratis.lease;

import io.concordcache.raft.lease.ReadLeases;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Advances the stable index on the leader, up to what the members with a read lease have in their logs and its own clients have
 * invalidated. Thread-safe; does not block.
 */
final class StableIndexAdvancer {
    /** One Raft server of this member. */
    interface Server {
        ReadLeases leases();

        /** Returns whether it is still the leader of the term to which {@link #matching} refers. */
        boolean leads();

        /** Returns a follower's match index, or {@link Long#MIN_VALUE} if it is unknown. */
        long matching(String member);

        /** Called after the stable index has advanced. */
        void stableReached();
    }

    private final ClientLeaseManager clients;
    private final ScheduledExecutorService scheduler;
    private final LongSupplier nanoTime;
    private final AtomicBoolean waking = new AtomicBoolean();

    StableIndexAdvancer(ClientLeaseManager clients, ScheduledExecutorService scheduler, LongSupplier nanoTime) {
        this.clients = clients;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
    }

    /**
     * Call whenever the stable index may have changed.
     *
     * @param again runs when a lease expires that the index waits for
     */
    void advance(Server server, Runnable again) {
        ReadLeases leases = server.leases();
        // The order matters twice. An entry is held back before it is applied, and the followers' match indexes refer
        // only to entries that were applied while this member led.
        long applied = Math.min(leases.applied(), clients.confirmed());
        long before = leases.stable();
        if (applied <= before || !server.leads()) {
            return;
        }
        long now = nanoTime.getAsLong();
        long after = leases.stabilize(applied, now, server::matching);
        if (after > before) {
            server.stableReached();
        }
        if (after < applied) {
            schedule(again, leases.nanosUntilNextExpiry(now));
        }
    }

    private void schedule(Runnable again, long nanos) {
        if (nanos > 0 && waking.compareAndSet(false, true)) {
            try {
                var _ = scheduler.schedule(
                        () -> {
                            waking.set(false);
                            again.run();
                        },
                        nanos,
                        TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                waking.set(false); // the store is closing
            }
        }
    }
}
