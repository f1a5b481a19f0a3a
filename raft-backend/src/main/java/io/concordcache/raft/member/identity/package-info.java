/** A member's identity on disk, the cluster id, and its known peers. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.member.identity;

import org.jspecify.annotations.NullMarked;
