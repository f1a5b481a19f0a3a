/**
 * Changes the definitions of caches that are in use, through the store SPI.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.store.definition;

import org.jspecify.annotations.NullMarked;
