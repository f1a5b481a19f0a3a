/**
 * A member's port, which links share with gRPC: accepts connections, and serves calls and streams. Also the gRPC streams of releases up to 0.3.0.
 *
 * <p>Internal.
 */
@NullMarked
package io.concordcache.raft.ratis.link;

import org.jspecify.annotations.NullMarked;
