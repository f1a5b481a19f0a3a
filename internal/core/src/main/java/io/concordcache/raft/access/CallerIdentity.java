package io.concordcache.raft.access;

import io.concordcache.raft.tls.PeerCertificate;
import org.jspecify.annotations.Nullable;

/**
 * The credentials of a caller.
 *
 * @param peer the identity from its certificate
 * @param token the token that it presented, or null
 */
public record CallerIdentity(PeerCertificate peer, @Nullable Token token) {
    /** Whether the caller presented neither a certificate nor a token. */
    boolean isAnonymous() {
        return token == null && peer.equals(PeerCertificate.NOBODY);
    }
}
