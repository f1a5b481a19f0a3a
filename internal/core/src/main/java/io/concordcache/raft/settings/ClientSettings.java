package io.concordcache.raft.settings;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.TlsSettings;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a client of a remote cluster.
 *
 * @param clusterName must match that of the members
 * @param servers at least one member; the others are discovered
 * @param tls null for none
 * @param token presented to the members for authorization; null for none. Requires TLS, or it could be intercepted
 * @param operationTimeout how long a call may wait
 * @param limits the size limits
 * @param readLease the maximum duration of a lease, under which the client serves linearizable reads from its near
 *     cache; zero to send every such read to a member
 * @param startWithoutServers whether the client starts although no server responds, and connects later
 * @param readLeaseKeepAlive how long the lease is renewed after the last read; zero if only reads renew it
 */
public record ClientSettings(
        String clusterName,
        List<Member> servers,
        @Nullable TlsSettings tls,
        @Nullable Secret token,
        Duration operationTimeout,
        SizeLimits limits,
        Duration readLease,
        boolean startWithoutServers,
        Duration readLeaseKeepAlive)
        implements StoreSettings {

    public ClientSettings {
        servers = List.copyOf(servers);
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("no server is configured; specify at least one host:port");
        }
        if (token != null && tls == null) {
            throw new IllegalArgumentException("a token needs tls.enabled: without TLS it could be intercepted");
        }
    }

    /** Creates settings with the default keep-alive of the read lease. */
    public ClientSettings(
            String clusterName,
            List<Member> servers,
            @Nullable TlsSettings tls,
            @Nullable Secret token,
            Duration operationTimeout,
            SizeLimits limits,
            Duration readLease,
            boolean startWithoutServers) {
        this(
                clusterName,
                servers,
                tls,
                token,
                operationTimeout,
                limits,
                readLease,
                startWithoutServers,
                MemberSettings.DEFAULT_READ_LEASE_KEEP_ALIVE);
    }

    /** Creates settings for a client that needs its servers to start. */
    public ClientSettings(
            String clusterName,
            List<Member> servers,
            @Nullable TlsSettings tls,
            @Nullable Secret token,
            Duration operationTimeout,
            SizeLimits limits,
            Duration readLease) {
        this(clusterName, servers, tls, token, operationTimeout, limits, readLease, false);
    }

    /** Creates settings with the default read lease. */
    public ClientSettings(
            String clusterName,
            List<Member> servers,
            @Nullable TlsSettings tls,
            @Nullable Secret token,
            Duration operationTimeout,
            SizeLimits limits) {
        this(clusterName, servers, tls, token, operationTimeout, limits, MemberSettings.DEFAULT_READ_LEASE);
    }

    /** Returns a copy with TLS. */
    public ClientSettings with(TlsSettings how) {
        return new ClientSettings(
                clusterName,
                servers,
                how,
                token,
                operationTimeout,
                limits,
                readLease,
                startWithoutServers,
                readLeaseKeepAlive);
    }

    /** Returns a copy with a token. */
    public ClientSettings with(Secret shown) {
        return new ClientSettings(
                clusterName,
                servers,
                tls,
                shown,
                operationTimeout,
                limits,
                readLease,
                startWithoutServers,
                readLeaseKeepAlive);
    }

    /** Returns settings with default limits and timeouts. */
    public static ClientSettings of(String clusterName, List<Member> servers) {
        return new ClientSettings(
                clusterName, servers, null, null, MemberSettings.DEFAULT_OPERATION_TIMEOUT, SizeLimits.DEFAULT);
    }
}
