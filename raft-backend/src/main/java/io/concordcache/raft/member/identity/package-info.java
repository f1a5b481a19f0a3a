/** A member's identity on disk, the cluster id, and the peers that it knows. Internal. */
@NullMarked
package io.concordcache.raft.member.identity;

import org.jspecify.annotations.NullMarked;
