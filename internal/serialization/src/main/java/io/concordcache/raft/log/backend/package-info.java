/** Chooses between SLF4J and {@code java.util.logging}. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.log.backend;

import org.jspecify.annotations.NullMarked;
