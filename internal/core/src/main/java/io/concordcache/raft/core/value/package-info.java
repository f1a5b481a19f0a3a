/**
 * The immutable values that commands, outcomes and the cache state consist of. Like all of the core, they use only
 * {@code java.base}.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.core.value;

import org.jspecify.annotations.NullMarked;
