package io.concordcache.benchmarks.ordinary;

/**
 * One transaction of the shop.
 *
 * @param choice a non-negative number that selects a child or a new value
 */
record Request(Action action, long customer, long product, long category, int choice) {}
