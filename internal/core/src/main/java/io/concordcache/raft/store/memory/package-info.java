/**
 * The limits that divide the heap between replicated data and near caches. The store SPI uses them.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.store.memory;

import org.jspecify.annotations.NullMarked;
