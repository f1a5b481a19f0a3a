package io.concordcache.jcache.operation;

import io.concordcache.jcache.operation.OptimisticUpdater.Seen;
import io.concordcache.raft.core.Bytes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one cache at which this JVM takes turns with others: it has had to take their lock a moment ago. Only speed depends on what
 * is known here, so keys may displace each other. Times are those of {@link System#nanoTime()}. Thread-safe.
 */
final class Contention {
    /** For so long after its lock was taken a key counts as contended. */
    static final long CONTENDED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final int SLOTS = 32;
    /** A slot keeps its value until another takes its place. */
    private static final int LARGEST_VALUE_BYTES = 4 << 10;

    private static final int FEWEST_WRITES = 8;
    /** More of them let more through, and make those wait longer whose JVM is not the one that wins. */
    private static final int MOST_WRITES = 128;

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * A key whose lock was taken.
     *
     * @param writes how many others may make before it is taken again
     * @param own what this JVM has stored last, null if that is not known
     */
    private record Contended(
            Bytes key,
            long lockedNanos,
            int writes,
            @Nullable Seen own) {}

    private final AtomicReferenceArray<@Nullable Contended> slots = new AtomicReferenceArray<>(SLOTS);
    /** How long a write takes lately; threads may overwrite what others have learnt. */
    private volatile long usualNanos = TimeUnit.MILLISECONDS.toNanos(1);

    private static int slot(Bytes key) {
        return Math.floorMod(key.hashCode(), SLOTS);
    }

    private @Nullable Contended find(Bytes key, long now) {
        Contended found = slots.get(slot(key));
        return found != null && now - found.lockedNanos < CONTENDED_NANOS && found.key.equals(key) ? found : null;
    }

    boolean has(Bytes key, long now) {
        return find(key, now) != null;
    }

    private int writes(Bytes key, long now) {
        Contended found = find(key, now);
        return found == null ? FEWEST_WRITES : found.writes;
    }

    /** For how long to leave the key to others: briefly after a collision by chance, longer while they go on. */
    long pauseNanos(Bytes key, long now) {
        return Math.min(LONGEST_PAUSE_NANOS, writes(key, now) * usualNanos);
    }

    /** This JVM has taken the lock of the key. */
    void locked(Bytes key, long now) {
        slots.set(slot(key), new Contended(key, now, Math.min(MOST_WRITES, 2 * writes(key, now)), null));
    }

    /** This JVM has stored a value, by a write that it sent at that time. */
    void stored(Bytes key, Seen value, long sentNanos, long now) {
        long before = usualNanos;
        usualNanos = before + (now - sentNanos - before) / 16;
        Contended found = find(key, now);
        while (found != null && (found.own == null || found.own.version() < value.version())) {
            Seen own = value.value().length() <= LARGEST_VALUE_BYTES ? value : null;
            if (slots.compareAndSet(slot(key), found, new Contended(key, found.lockedNanos, found.writes, own))) {
                return;
            }
            found = find(key, now);
        }
    }

    /**
     * What a contended key most likely has, since this JVM has stored it; null for other keys.
     *
     * @param newest what the caller knows to be stored last, null for nothing
     */
    @Nullable
    Seen guess(Bytes key, @Nullable Seen newest, long now) {
        Contended found = find(key, now);
        if (found == null) {
            return null;
        }
        return newest == null ? found.own : newest;
    }

    /** Guesses are of no more use for this key. */
    void forget(Bytes key, long now) {
        Contended found = find(key, now);
        if (found != null) {
            slots.compareAndSet(slot(key), found, null);
        }
    }
}
