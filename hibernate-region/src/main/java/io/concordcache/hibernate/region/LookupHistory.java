package io.concordcache.hibernate.region;

/**
 * Moving averages of one kind of remote lookup, which decide whether the next one is worth waiting for (ADR 43).
 *
 * @param hitShare the share of lookups that have found an entry
 * @param roundTripNanos 0 until it is measured
 * @param statementNanos the duration of the statement that follows a miss; 0 until it is measured
 */
record LookupHistory(double hitShare, double roundTripNanos, double statementNanos) {
    /** Sessions wait until misses have shown that it does not pay. */
    static final LookupHistory INITIAL = new LookupHistory(1, 0, 0);

    /** The weight of the newest measurement. It exceeds {@link #MIN_SHARE}, so that one hit makes sessions wait again. */
    private static final double WEIGHT = 1.0 / 8;

    /** From this share on, sessions wait however fast the statement is, because a hit also takes load off the database. */
    private static final double MIN_SHARE = 0.1;

    /** After a clear, three misses show that no other node is filling the region. */
    private static final double MAX_SHARE_AFTER_CLEAR = 0.14;

    /** About one in this many lookups is awaited if there is no other way to measure them. */
    private static final int PROBE_INTERVAL = 8;

    boolean isWorthWaiting() {
        return hitShare >= MIN_SHARE || hitShare * statementNanos > roundTripNanos;
    }

    LookupHistory afterLookup(boolean isHit, long nanos) {
        double share = hitShare + WEIGHT * ((isHit ? 1 : 0) - hitShare);
        return new LookupHistory(share, average(roundTripNanos, nanos), statementNanos);
    }

    /** Follows a lookup that was neither awaited nor measured, as without a near cache. */
    LookupHistory afterOmittedLookup() {
        double share = Math.min(1, hitShare + MIN_SHARE * WEIGHT / PROBE_INTERVAL);
        return new LookupHistory(share, roundTripNanos, statementNanos);
    }

    /** Follows a clear by this client. One at startup, before any lookup, says nothing about the instances that start with it. */
    LookupHistory afterClear() {
        return roundTripNanos == 0
                ? this
                : new LookupHistory(Math.min(hitShare, MAX_SHARE_AFTER_CLEAR), roundTripNanos, statementNanos);
    }

    LookupHistory afterStatement(long nanos) {
        return new LookupHistory(hitShare, roundTripNanos, average(statementNanos, nanos));
    }

    private static double average(double mean, long nanos) {
        return mean == 0 ? nanos : mean + WEIGHT * (nanos - mean);
    }
}
