package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Bytes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the contended keys of one cache: those whose replicated lock this JVM recently had to acquire. It only affects
 * performance, so keys may displace each other. Times are {@link System#nanoTime()} values. Thread-safe.
 */
final class ContentionTracker {
    /** How long a key is considered contended after it was locked. */
    static final long CONTENDED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final int SLOTS = 32;
    /** Bounds retained memory: a slot keeps its value until it is overwritten. */
    private static final int LARGEST_VALUE_BYTES = 4 << 10;

    private static final int MIN_WRITES = 8;
    /** A higher limit raises throughput, and also the latency in the JVMs that are not winning. */
    private static final int MAX_WRITES = 128;

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * A recently locked key.
     *
     * @param writes how many writes other JVMs may perform before this one locks the key again
     * @param own the value that this JVM stored last, or null if unknown
     */
    private record Contended(
            Bytes key,
            long lockedNanos,
            int writes,
            @Nullable EntrySnapshot own) {}

    private final AtomicReferenceArray<@Nullable Contended> slots = new AtomicReferenceArray<>(SLOTS);
    /** The moving average of the write latency. Lost updates are harmless. */
    private volatile long averageWriteNanos = TimeUnit.MILLISECONDS.toNanos(1);

    private static int slot(Bytes key) {
        return Math.floorMod(key.hashCode(), SLOTS);
    }

    private @Nullable Contended find(Bytes key, long now) {
        Contended found = slots.get(slot(key));
        return found != null && now - found.lockedNanos < CONTENDED_NANOS && found.key.equals(key) ? found : null;
    }

    boolean isContended(Bytes key, long now) {
        return find(key, now) != null;
    }

    private int writes(Bytes key, long now) {
        Contended found = find(key, now);
        return found == null ? MIN_WRITES : found.writes;
    }

    /** Returns how long to back off: briefly after a chance collision, longer under sustained contention. */
    long pauseNanos(Bytes key, long now) {
        return Math.min(LONGEST_PAUSE_NANOS, writes(key, now) * averageWriteNanos);
    }

    /** Records that this JVM acquired the lock of the key. */
    void locked(Bytes key, long now) {
        slots.set(slot(key), new Contended(key, now, Math.min(MAX_WRITES, 2 * writes(key, now)), null));
    }

    /** Records that this JVM stored a value with a write sent at {@code sentNanos}. */
    void stored(Bytes key, EntrySnapshot value, long sentNanos, long now) {
        long before = averageWriteNanos;
        averageWriteNanos = before + (now - sentNanos - before) / 16;
        Contended found = find(key, now);
        while (found != null && (found.own == null || found.own.version() < value.version())) {
            EntrySnapshot own = value.value().length() <= LARGEST_VALUE_BYTES ? value : null;
            if (slots.compareAndSet(slot(key), found, new Contended(key, found.lockedNanos, found.writes, own))) {
                return;
            }
            found = find(key, now);
        }
    }

    /**
     * Returns the likely value of a contended key, the one this JVM stored last; null for other keys.
     *
     * @param newest the last stored value known to the caller, or null
     */
    @Nullable
    EntrySnapshot guess(Bytes key, @Nullable EntrySnapshot newest, long now) {
        Contended found = find(key, now);
        if (found == null) {
            return null;
        }
        return newest == null ? found.own : newest;
    }

    /** Stops guessing the value of this key. */
    void forget(Bytes key, long now) {
        Contended found = find(key, now);
        if (found != null) {
            slots.compareAndSet(slot(key), found, null);
        }
    }
}
