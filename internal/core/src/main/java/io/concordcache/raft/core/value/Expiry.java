package io.concordcache.raft.core.value;

/**
 * Specifies how a mutation sets an entry's expiry time.
 *
 * @param millis a TTL in milliseconds from the operation's timestamp (0 expires the entry immediately), {@link #NEVER},
 *     or the negative code of {@link #BY_RULE} or {@link #UNCHANGED}
 */
public record Expiry(long millis) {
    /** The expiry time of an entry that never expires. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Uses the cache's {@link ExpiryRule} for this kind of operation. */
    public static final Expiry BY_RULE = new Expiry(-2);
    /** Keeps the current expiry time; a new entry never expires. */
    public static final Expiry UNCHANGED = new Expiry(-1);
    /** The entry does not expire. */
    public static final Expiry ETERNAL = new Expiry(NEVER);

    public Expiry {
        if (millis < -2) {
            throw new IllegalArgumentException("a time to live must not be negative: " + millis + " ms");
        }
    }

    /**
     * Returns a TTL in milliseconds from the operation's timestamp.
     *
     * @throws IllegalArgumentException if {@code millis} is negative
     */
    public static Expiry after(long millis) {
        if (millis < 0) {
            throw new IllegalArgumentException("a time to live must not be negative: " + millis + " ms");
        }
        return new Expiry(millis);
    }

    /** Returns the new expiry time of an entry whose current one is {@code current}. */
    public long deadline(long nowMillis, long current) {
        if (equals(UNCHANGED)) {
            return current;
        }
        return millis >= NEVER - nowMillis ? NEVER : nowMillis + millis;
    }
}
