package io.concordcache.transactions.differential;

/**
 * What an instance runs.
 *
 * @param resultVersion the version of the result class, 1 or 2
 * @param hasTransactionsOutside whether the transaction advice encloses the caching advice, if the framework offers that choice
 */
public record Release(int resultVersion, boolean hasTransactionsOutside) {}
