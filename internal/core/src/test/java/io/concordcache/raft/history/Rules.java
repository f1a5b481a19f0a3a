package io.concordcache.raft.history;

/**
 * The tolerances and limits of a check.
 *
 * @param clockBound how much earlier or later than its TTL an entry may expire
 * @param evicts whether entries may be evicted at any time
 * @param copyAge the staleness bound of near-cache reads
 * @param budget the maximum number of configurations to explore per key
 */
public record Rules(long clockBound, boolean evicts, long copyAge, int budget) {
    public static final Rules STRICT = new Rules(0, false, 0, 1_000_000);
}
