/** Backs up all caches of a store to a file, and restores them. */
@NullMarked
package io.concordcache.raft.backup;

import org.jspecify.annotations.NullMarked;
