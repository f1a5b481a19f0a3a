/**
 * Connections to members on plain sockets: frames, calls and streams (ADR 11). Clients and members share them; they use neither Ratis nor gRPC.
 *
 * <p>Internal.
 */
@NullMarked
package io.concordcache.raft.link;

import org.jspecify.annotations.NullMarked;
