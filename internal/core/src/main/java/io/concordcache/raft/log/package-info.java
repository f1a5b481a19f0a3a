/**
 * Runtime support: the shared logger, and helpers for daemon threads and failed futures.
 *
 * <p>Depends on no other package of Concord, and may be used by all. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.log;

import org.jspecify.annotations.NullMarked;
