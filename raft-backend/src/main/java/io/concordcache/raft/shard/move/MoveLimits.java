package io.concordcache.raft.shard.move;

/**
 * The size of one move.
 *
 * @param maxBytes the size of its entries, unless a single slot is larger
 * @param freezeMillis how long its slots may refuse writes; the move fails if copying takes longer
 * @param fastestMillis the shortest round that moved slots, an estimate of the cost that does not depend on the size; 0 if unknown
 */
public record MoveLimits(long maxBytes, long freezeMillis, long fastestMillis) {
    private static final long MIN_BYTES = 64 << 10;
    private static final long MAX_BYTES = 4 << 20;
    private static final long MIN_FREEZE_MILLIS = 2_000;
    private static final long MAX_FREEZE_MILLIS = 60_000;

    /** The duration of a round that the size adapts to. */
    private static final long TARGET_MILLIS = 200;

    /** The same, if a slow disk or network makes even small moves take long, so that shrinking them would gain nothing. */
    private static final long MAX_TARGET_MILLIS = 600;

    /** The limits of a coordinator's first move. */
    public static final MoveLimits INITIAL = new MoveLimits(256 << 10, MIN_FREEZE_MILLIS);

    public MoveLimits(long maxBytes, long freezeMillis) {
        this(maxBytes, freezeMillis, 0);
    }

    /** Returns the limits for the first move to a new shard, whose servers have not yet compiled the code of a move. */
    public MoveLimits forNewShard() {
        return new MoveLimits(MIN_BYTES, freezeMillis, fastestMillis);
    }

    /** Returns the limits for the next move, after a round that took this long. The timeout grows only for a slot that needs it. */
    public MoveLimits after(long millis, boolean moved) {
        long fastest = moved && (fastestMillis == 0 || millis < fastestMillis) ? Math.max(1, millis) : fastestMillis;
        long target = Math.max(TARGET_MILLIS, Math.min(MAX_TARGET_MILLIS, 2 * fastest));
        long bytes = millis > target ? maxBytes / 2 : moved ? maxBytes + maxBytes / 4 : maxBytes;
        boolean hasTimedOut = !moved && millis >= freezeMillis && maxBytes == MIN_BYTES;
        long freeze = hasTimedOut ? 2 * freezeMillis : moved ? 2 * millis : freezeMillis;
        return new MoveLimits(
                Math.max(MIN_BYTES, Math.min(MAX_BYTES, bytes)),
                Math.max(MIN_FREEZE_MILLIS, Math.min(MAX_FREEZE_MILLIS, freeze)),
                fastest);
    }
}
