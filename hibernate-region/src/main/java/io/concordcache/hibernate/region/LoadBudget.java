package io.concordcache.hibernate.region;

import io.concordcache.raft.core.value.Bytes;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which loads of one statement go to one region. All do, until the statement has loaded more keys than the region holds, or had
 * far more on its last run. It then only fills the free room, and loads the keys that the region has, because their entries may be stale.
 * Not thread-safe.
 */
final class LoadBudget {
    /** The finding that a statement exceeds these bounds with entries of this mean size, which is 0 if it is unknown. */
    record Overflow(RegionBounds bounds, long entryBytes) {}

    /** Other threads also miss a key now and then that has just been skipped. */
    private static final int MIN_READ_BACK = 10;

    private static final int SKIPS_PER_READ_BACK = 20;

    private RegionBounds bounds;
    private @Nullable Overflow lastRun;

    /** The keys that the region has or is about to get. Null until the statement is limited. */
    private @Nullable Set<Bytes> held;

    /** The hash codes of the loaded keys, until they are {@linkplain #isFarTooLarge far too many}. A cursor may load a key many times. */
    private final Set<Integer> distinct = new HashSet<>();

    private long loads;
    private long sent;
    private long sentBytes;
    private long skipped;

    LoadBudget(RegionBounds bounds, @Nullable Overflow lastRun) {
        this.bounds = bounds;
        this.lastRun = lastRun != null && lastRun.bounds.equals(bounds) ? lastRun : null;
    }

    /** Counts a load, and returns its number, from 1. */
    long count(Bytes key) {
        if (!bounds.isUnbounded() && !isFarTooLarge()) {
            distinct.add(key.hashCode());
        }
        return ++loads;
    }

    private boolean isTooLarge() {
        return distinct.size() > capacity();
    }

    /** A read that the region almost holds may be a warm-up, and must be able to displace entries that nobody reads. */
    private boolean isFarTooLarge() {
        return distinct.size() - capacity() > capacity() / 2;
    }

    /** Returns whether the statement is too large, but cannot skip a load before {@link #onContents}. */
    boolean needsContents() {
        return held == null && (lastRun != null || isTooLarge());
    }

    /** Receives the region's current bounds and keys, and takes over the set. */
    void onContents(RegionBounds current, Set<Bytes> keys) {
        boolean isUnchanged = current.equals(bounds);
        bounds = current;
        if (isUnchanged || isTooLarge()) {
            held = keys;
        } else {
            lastRun = null;
        }
    }

    /** Receives bounds that may have been altered. Those of a limited statement stay as they are. */
    void onBounds(RegionBounds current) {
        if (held == null && lastRun == null) {
            bounds = current;
        }
    }

    /** Returns whether a load may be skipped. */
    boolean excludes(Bytes key) {
        return held != null && held.size() >= capacity() && !held.contains(key);
    }

    void onSkipped() {
        skipped++;
    }

    /** Returns whether so many skipped keys were missed right afterwards that the application must be reading them back. */
    boolean isReadBack(long missedKeys) {
        return missedKeys >= MIN_READ_BACK && missedKeys >= skipped / SKIPS_PER_READ_BACK;
    }

    void onSent(Bytes key, Bytes value) {
        sent++;
        sentBytes += key.length() + value.length();
        if (held != null) {
            held.add(key);
        }
    }

    /** Returns null unless this run has proved to be too large. */
    @Nullable
    Overflow overflow() {
        return skipped > 0 && isFarTooLarge() ? new Overflow(bounds, entryBytes()) : null;
    }

    private long capacity() {
        return bounds.capacity(entryBytes());
    }

    private long entryBytes() {
        if (lastRun != null && lastRun.entryBytes > 0) {
            return lastRun.entryBytes;
        }
        return sent == 0 ? 0 : sentBytes / sent;
    }
}
