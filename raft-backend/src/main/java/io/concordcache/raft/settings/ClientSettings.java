package io.concordcache.raft.settings;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.TlsSettings;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a client of a cluster whose members run elsewhere.
 *
 * @param clusterName must be that of the members
 * @param servers some members, at least one; the others are learnt from them
 * @param tls null for none
 * @param token shown to the members, which know what its holder may do; null for none. Only with TLS: else it could be read
 *     on its way
 * @param operationTimeout how long a call may wait
 * @param limits what is refused by its size
 * @param readLease how long it may count on one permission of a member to answer linearizable reads from its own copies; zero
 *     to ask a member for each read
 * @param startWithoutServers whether the client starts although no server answers, and connects later
 */
public record ClientSettings(
        String clusterName,
        List<Member> servers,
        @Nullable TlsSettings tls,
        @Nullable Secret token,
        Duration operationTimeout,
        SizeLimits limits,
        Duration readLease,
        boolean startWithoutServers)
        implements StoreSettings {

    public ClientSettings {
        servers = List.copyOf(servers);
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("no server is named; write at least one host:port");
        }
        if (token != null && tls == null) {
            throw new IllegalArgumentException("a token needs tls.enabled: without TLS it could be read on its way");
        }
    }

    /** Of a client that needs its servers to start. */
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

    /** With the usual read lease. */
    public ClientSettings(
            String clusterName,
            List<Member> servers,
            @Nullable TlsSettings tls,
            @Nullable Secret token,
            Duration operationTimeout,
            SizeLimits limits) {
        this(clusterName, servers, tls, token, operationTimeout, limits, MemberSettings.DEFAULT_READ_LEASE);
    }

    /** The same client with TLS. */
    public ClientSettings with(TlsSettings how) {
        return new ClientSettings(
                clusterName, servers, how, token, operationTimeout, limits, readLease, startWithoutServers);
    }

    /** The same client with a token. */
    public ClientSettings with(Secret shown) {
        return new ClientSettings(
                clusterName, servers, tls, shown, operationTimeout, limits, readLease, startWithoutServers);
    }

    /** Default limits. */
    public static ClientSettings of(String clusterName, List<Member> servers) {
        return new ClientSettings(
                clusterName, servers, null, null, MemberSettings.DEFAULT_OPERATION_TIMEOUT, SizeLimits.DEFAULT);
    }
}
