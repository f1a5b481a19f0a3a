/**
 * A member's port, which links share with gRPC: accepts connections, and serves calls and streams.
 *
 * <p>Internal.
 */
@NullMarked
package io.concordcache.raft.ratis.link;

import org.jspecify.annotations.NullMarked;
