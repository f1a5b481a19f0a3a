/**
 * The logic that the JCache and Hibernate adapters share in their use of the store SPI.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.store.adapter;

import org.jspecify.annotations.NullMarked;
