package io.concordcache.raft.lease;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Slot;

/**
 * What a member remembers of all keys, held or not, in fixed memory: keys whose hash codes meet share it. So a key may
 * seem to be written later, or to be less worth a copy, than it is. Not thread-safe.
 */
final class KeyWriteSketch {
    private static final int STRIPES = 1 << 12;
    /** So many copies in a row may go without having been served before reads are passed over. */
    private static final int PATIENCE = 2;

    private static final int MOST_UNSERVED = 7;

    private final long[] written = new long[STRIPES];
    private final byte[] unserved = new byte[STRIPES];
    private final byte[] passOver = new byte[STRIPES];
    private long everything = PendingWriteIndex.NONE;

    private static int stripe(long cacheId, Bytes key) {
        int hash = key.hashCode() + Long.hashCode(cacheId * 0x9E37_79B9_7F4A_7C15L);
        return (hash ^ (hash >>> 16)) & (STRIPES - 1);
    }

    /** An entry of the log touches the key. */
    void write(long cacheId, Bytes key, long index) {
        int stripe = stripe(cacheId, key);
        written[stripe] = Math.max(written[stripe], index);
    }

    /** An entry of the log may touch any key. */
    void writeAll(long index) {
        everything = Math.max(everything, index);
    }

    /** No entry of the log behind this index touches the key. */
    long writtenAt(Slot key) {
        return Math.max(everything, written[stripe(key.cacheId(), key.key())]);
    }

    /** Whether to give this reader a copy. Each that gets none brings the next copy nearer. */
    boolean isWorthACopy(Slot key) {
        int stripe = stripe(key.cacheId(), key.key());
        if (passOver[stripe] == 0) {
            return true;
        }
        passOver[stripe]--;
        return false;
    }

    /** A copy was dropped because the key was written. */
    void dropped(Slot key, boolean served) {
        int stripe = stripe(key.cacheId(), key.key());
        int inVain = served ? 0 : Math.min(MOST_UNSERVED, unserved[stripe] + 1);
        unserved[stripe] = (byte) inVain;
        passOver[stripe] = (byte) (inVain < PATIENCE ? 0 : (1 << inVain) - 1);
    }
}
