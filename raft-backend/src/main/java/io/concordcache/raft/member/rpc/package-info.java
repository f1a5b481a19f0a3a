/** Authorizes and answers the requests of peers and clients. Internal. */
@NullMarked
package io.concordcache.raft.member.rpc;

import org.jspecify.annotations.NullMarked;
