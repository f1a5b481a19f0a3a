package io.concordcache.jcache;

/**
 * Near-cache statistics since statistics were enabled or cleared.
 *
 * @param hits reads that reused a decoded value, after checking with the store that it was current
 * @param misses reads that had to decode a value: a new one, a changed one, or one that must not be shared
 * @param copyHits reads that a client served locally, without a message; counted since the cache was opened, even while
 *     statistics are disabled
 * @param entries the current number of near-cache entries
 */
public record NearCacheStatistics(long hits, long misses, long copyHits, long entries) {}
