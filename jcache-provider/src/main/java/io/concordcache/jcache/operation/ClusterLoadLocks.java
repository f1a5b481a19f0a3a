package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Serializes computations of the same key across a cluster's members and clients, but only in caches with recent slow
 * computations, where that is worth a message. The replicated lock is on a name derived from the key, so it does not
 * block writes of the key.
 *
 * <p>The lock expires after twice the operation timeout: a crashed JVM blocks others no longer than that, and a longer
 * computation may run a second time elsewhere. Thread-safe.
 */
final class ClusterLoadLocks {
    /** The threshold for a slow computation; much longer than acquiring the lock takes. */
    static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** How long locking stays enabled after a slow computation. */
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final CacheClient client;
    private final KeyLocks locks;
    private final Duration lockTtl;
    /** When the last slow computation finished. */
    private final AtomicLong lastSlowNanos = new AtomicLong(System.nanoTime() - RECENT_NANOS);

    ClusterLoadLocks(CacheClient client, KeyLocks locks) {
        this.client = client;
        this.locks = locks;
        this.lockTtl = client.store().operationTimeout().multipliedBy(2);
    }

    /** Releases the lock when closed. */
    interface Permit extends AutoCloseable {
        @Override
        void close();
    }

    /** Returns a lock name that represents a key without blocking writes to it. */
    static Bytes lockName(String purpose, Bytes key) {
        return Bytes.wrap((purpose + " " + UUID.nameUUIDFromBytes(key.unwrap())).getBytes(StandardCharsets.UTF_8));
    }

    /** Records the duration of a computation. */
    void recordDuration(long nanos) {
        if (nanos >= LONG_NANOS) {
            lastSlowNanos.set(System.nanoTime());
        }
    }

    /** Returns whether a computation in this cache was slow recently. */
    boolean hasSlowLoads() {
        return System.nanoTime() - lastSlowNanos.get() < RECENT_NANOS;
    }

    /**
     * Waits until no other node computes the key, or an entry exists; the caller must check for an entry before
     * computing. A thread that proceeds without this JVM's per-key lock does not wait, because another local thread may
     * hold the cluster lock. Neither does a thread that is already computing the key.
     */
    Permit enter(Bytes key) {
        if (!hasSlowLoads() || !locks.isHeldOnce(client.cacheId(), key)) {
            return () -> {};
        }
        Bytes name = lockName("turn", key);
        long came = System.nanoTime();
        long pause = FIRST_PAUSE_NANOS;
        while (client.getFromReplica(key) == null
                && System.nanoTime() - came < lockTtl.toNanos()
                && !Thread.currentThread().isInterrupted()) {
            Outcome outcome = client.tryLock(name, lockTtl.toMillis());
            if (outcome.held()) {
                return () -> client.unlock(name, outcome.afterVersion());
            }
            LockSupport.parkNanos(pause);
            pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
        }
        return () -> {};
    }
}
