/**
 * The transport between members and clients: sockets, calls over them, and TLS for gRPC. Internal: not part of the
 * public API.
 */
@NullMarked
package io.concordcache.raft.ratis.link;

import org.jspecify.annotations.NullMarked;
