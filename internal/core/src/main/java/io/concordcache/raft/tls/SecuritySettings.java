package io.concordcache.raft.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The security settings of a member's port.
 *
 * @param tls null for none
 * @param plaintextAllowed whether the member may listen without TLS on an address that other machines can reach
 * @param accessFile the permissions of clients; null to allow everything. Requires TLS, without which clients cannot
 *     authenticate
 * @param limits resource limits for clients
 */
public record SecuritySettings(
        @Nullable TlsSettings tls,
        boolean plaintextAllowed,
        @Nullable Path accessFile,
        Limits limits) {
    /** Implemented by the {@code ClusterAdmin} of a member that has a port. */
    public interface Source {
        SecuritySettings security();
    }

    /** No TLS, and therefore loopback addresses only. */
    public static final SecuritySettings LOOPBACK = new SecuritySettings(null, false, null, Limits.DEFAULT);

    /** No TLS, on any address. */
    public static final SecuritySettings PLAINTEXT = new SecuritySettings(null, true, null, Limits.DEFAULT);

    public SecuritySettings {
        if (accessFile != null && tls == null) {
            throw new IllegalArgumentException(
                    "access.file needs tls.enabled: without TLS clients cannot authenticate");
        }
    }

    /**
     * Resource limits for clients.
     *
     * @param connections the maximum number of open connections to the port (default 10,000)
     * @param connectionsPerAddress the maximum from one address (default 1,000)
     * @param caches the maximum number of caches (default 10,000)
     */
    public record Limits(int connections, int connectionsPerAddress, int caches) {
        public static final Limits DEFAULT = new Limits(10_000, 1_000, 10_000);

        public Limits {
            if (connections < 1 || connectionsPerAddress < 1 || caches < 1) {
                throw new IllegalArgumentException("limits must be positive: " + connections + " connections, "
                        + connectionsPerAddress + " per address, " + caches + " caches");
            }
        }
    }

    public static SecuritySettings of(TlsSettings tls) {
        return new SecuritySettings(tls, false, null, Limits.DEFAULT);
    }

    /** Returns a copy with this access file. */
    public SecuritySettings withAccess(Path file) {
        return new SecuritySettings(tls, plaintextAllowed, file, limits);
    }

    /** Returns a copy with these limits. */
    public SecuritySettings with(Limits other) {
        return new SecuritySettings(tls, plaintextAllowed, accessFile, other);
    }
}
