/** Authorizes and handles the requests of peers and clients. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.member.rpc;

import org.jspecify.annotations.NullMarked;
