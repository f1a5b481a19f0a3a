package io.concordcache.raft.access;

import io.concordcache.raft.tls.Peer;
import org.jspecify.annotations.Nullable;

/**
 * The credentials of a caller.
 *
 * @param peer the identity from its certificate
 * @param token the token that it presented, or null
 */
public record CallerIdentity(Peer peer, @Nullable Token token) {
    /** Whether the caller presented neither a certificate nor a token. */
    boolean isUnknown() {
        return token == null && peer.equals(Peer.NOBODY);
    }
}
