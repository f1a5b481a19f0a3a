package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Outcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets the members and clients of a cluster that compute the value of the same key do so one after the other, where that is
 * worth a message: in a cache whose computations have taken long lately. Who has the turn holds a replicated lock, not of the
 * key but of a name made from it, so writes of the key go on.
 *
 * <p>The lock ends by itself after twice the operation timeout: a JVM that ends meanwhile holds up nobody for longer, and
 * what takes longer may run a second time elsewhere. Thread-safe.
 */
final class ClusterLoadLocks {
    /** Much longer than it takes to ask for the turn. */
    static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** For so long does one that took long count. */
    private static final long LATELY_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final CacheClient client;
    private final KeyLocks locks;
    private final Duration lasts;
    /** When a computation that took long has ended. */
    private final AtomicLong lastLong = new AtomicLong(System.nanoTime() - LATELY_NANOS);

    ClusterLoadLocks(CacheClient client, KeyLocks locks) {
        this.client = client;
        this.locks = locks;
        this.lasts = client.store().operationTimeout().multipliedBy(2);
    }

    /** Gives the turn back. */
    interface Pass extends AutoCloseable {
        @Override
        void close();
    }

    /** The name of a lock that stands for a key and holds up no write of it. */
    static Bytes lockName(String purpose, Bytes key) {
        return Bytes.wrap((purpose + " " + UUID.nameUUIDFromBytes(key.unwrap())).getBytes(StandardCharsets.UTF_8));
    }

    /** A computation has ended that took so long. */
    void took(long nanos) {
        if (nanos >= LONG_NANOS) {
            lastLong.set(System.nanoTime());
        }
    }

    /** Whether a computation in this cache took long lately. */
    boolean areLong() {
        return System.nanoTime() - lastLong.get() < LATELY_NANOS;
    }

    /**
     * Waits until nobody else computes the key, or there is an entry: so look whether there is one, then compute. Who goes on
     * without the turn of this JVM does not wait for that of the cluster, which a thread of this JVM may have; nor does a thread that computes the key already.
     */
    Pass enter(Bytes key) {
        if (!areLong() || !locks.isHeldOnce(client.cacheId(), key)) {
            return () -> {};
        }
        Bytes name = lockName("turn", key);
        long came = System.nanoTime();
        long pause = FIRST_PAUSE_NANOS;
        while (client.getFromReplica(key) == null
                && System.nanoTime() - came < lasts.toNanos()
                && !Thread.currentThread().isInterrupted()) {
            Outcome outcome = client.tryLock(name, lasts.toMillis());
            if (outcome.held()) {
                return () -> client.unlock(name, outcome.afterVersion());
            }
            LockSupport.parkNanos(pause);
            pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
        }
        return () -> {};
    }
}
