package io.concordcache.jcache;

/**
 * Load statistics of one cache instance since it was opened. Counted even while statistics are disabled.
 *
 * @param refused values that were not stored because their key was written, removed, cleared or locked meanwhile
 * @param refreshes entries that were refreshed in the background
 * @param refreshFailures refreshes in which the loader or the store failed
 */
public record LoadStatistics(long refused, long refreshes, long refreshFailures) {}
