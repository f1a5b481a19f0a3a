package io.concordcache.raft.lease;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;

/**
 * Tracks, in fixed memory, the last write of every key and whether caching it on clients pays off. Keys with colliding
 * hashes share a stripe, so a key may appear more recently written, or less worth caching, than it is. Not thread-safe.
 */
final class KeyWriteSketch {
    private static final int STRIPES = 1 << 12;
    /** After this many consecutive entries were invalidated without serving a read, caching of the key backs off. */
    private static final int BACKOFF_THRESHOLD = 2;

    private static final int MAX_UNSERVED = 7;

    private final long[] written = new long[STRIPES];
    private final byte[] unserved = new byte[STRIPES];
    private final byte[] readsToSkip = new byte[STRIPES];
    private long everything = PendingWriteIndex.NONE;

    private static int stripe(long cacheId, Bytes key) {
        int hash = key.hashCode() + Long.hashCode(cacheId * 0x9E37_79B9_7F4A_7C15L);
        return (hash ^ (hash >>> 16)) & (STRIPES - 1);
    }

    /** Records that the log entry at this index writes the key. */
    void write(long cacheId, Bytes key, long index) {
        int stripe = stripe(cacheId, key);
        written[stripe] = Math.max(written[stripe], index);
    }

    /** Records that the log entry at this index may write any key. */
    void writeAll(long index) {
        everything = Math.max(everything, index);
    }

    /** Returns an upper bound on the index of the key's last write. */
    long writtenAt(Slot key) {
        return Math.max(everything, written[stripe(key.cacheId(), key.key())]);
    }

    /** Returns whether this reader should cache the key. Each refusal counts down the backoff. */
    boolean shouldCache(Slot key) {
        int stripe = stripe(key.cacheId(), key.key());
        if (readsToSkip[stripe] == 0) {
            return true;
        }
        readsToSkip[stripe]--;
        return false;
    }

    /** Records that a write invalidated a near-cache entry, and whether that entry had served a read. */
    void recordInvalidation(Slot key, boolean served) {
        int stripe = stripe(key.cacheId(), key.key());
        int wasted = served ? 0 : Math.min(MAX_UNSERVED, unserved[stripe] + 1);
        unserved[stripe] = (byte) wasted;
        readsToSkip[stripe] = (byte) (wasted < BACKOFF_THRESHOLD ? 0 : (1 << wasted) - 1);
    }
}
