/**
 * The store SPI: the interface through which JCache, Hibernate and the server use the replicated caches, with
 * administration, health, metrics and tracing. It handles bytes, never application classes.
 */
@NullMarked
package io.concordcache.raft.store;

import org.jspecify.annotations.NullMarked;
