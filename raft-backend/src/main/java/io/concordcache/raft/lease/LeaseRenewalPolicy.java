package io.concordcache.raft.lease;

/**
 * Decides when a member renews its read lease. Writes wait for lease holders, so a member without reads requests no
 * lease, a lagging member backs off, and a member that receives no log entries hardly renews at all. Times are
 * nanoseconds of one monotonic clock. Thread-safe.
 */
public final class LeaseRenewalPolicy {
    /** Renewals per lease period. */
    private static final int RENEWALS = 3;

    /** The longest backoff, in renewal periods. */
    private static final int MAX_BACKOFF = 32;

    private final long period;
    private int backoff;
    private long backoffUntil;
    private long appliedWhenAsked = Long.MIN_VALUE;
    private long askedAt;
    private boolean isRead;
    private long readAt;

    /** Creates a policy for leases of this duration. */
    public LeaseRenewalPolicy(long leaseNanos, long now) {
        this.period = leaseNanos / RENEWALS;
        this.backoffUntil = now;
    }

    /** Returns the interval at which to check whether a renewal is due, in nanoseconds. */
    public long period() {
        return period;
    }

    /** Records reads that a lease could serve. */
    public synchronized void recordRead(long now) {
        isRead = true;
        readAt = now;
    }

    /** Returns whether a lease is useful, that is, whether there were reads within the last lease period. */
    public synchronized boolean isWanted(long now) {
        return isRead && now - readAt < RENEWALS * period;
    }

    /**
     * Returns whether a wanted lease should be renewed now.
     *
     * @param applied the last applied index. If it is unchanged since the last request, that request was lost, or this
     *     member can send but receives no entries
     */
    public synchronized boolean isDue(long applied, long now) {
        boolean receivesEntries = applied != appliedWhenAsked || now - askedAt >= MAX_BACKOFF * period;
        return receivesEntries && now - backoffUntil >= 0;
    }

    /** Records a lease request. */
    public synchronized void recordRequest(long applied, long now) {
        appliedWhenAsked = applied;
        askedAt = now;
    }

    /** Records that no lease can be requested now. */
    public synchronized void postpone(long now) {
        backoffUntil = now + period;
    }

    /**
     * Records the result of a request. A member that gets its lease late would only delay writes, so it backs off
     * exponentially.
     */
    public synchronized void recordResponse(boolean inTime, long now) {
        backoff = inTime ? 0 : Math.min(MAX_BACKOFF, Math.max(1, 2 * backoff));
        backoffUntil = now + backoff * period;
    }
}
