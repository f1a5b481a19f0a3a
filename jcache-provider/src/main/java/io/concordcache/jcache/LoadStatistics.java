package io.concordcache.jcache;

/**
 * What became of the loads through one cache object since it was opened, whether statistics are enabled or not.
 *
 * @param refused values that were not stored because their key was written, removed, cleared or locked meanwhile
 * @param refreshes entries that were refreshed in the background
 * @param refreshFailures refreshes in which the loader or the store failed
 */
public record LoadStatistics(long refused, long refreshes, long refreshFailures) {}
