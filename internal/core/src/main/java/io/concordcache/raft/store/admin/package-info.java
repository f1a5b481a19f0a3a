/**
 * What operators learn about the members of a cluster and ask of its shards, beyond the public status.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.store.admin;

import org.jspecify.annotations.NullMarked;
