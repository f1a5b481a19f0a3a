/**
 * The measurements that a store reports in its metrics and status. The store SPI uses them.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.store.metrics;

import org.jspecify.annotations.NullMarked;
