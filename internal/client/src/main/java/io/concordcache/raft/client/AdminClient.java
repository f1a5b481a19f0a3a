package io.concordcache.raft.client;

import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.RelayRoutes;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.CatalogRequest;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An administrative connection to one server. Unlike {@link ClientStore} it needs no quorum, and it talks only to a
 * configured server, not to other members that this server knows.
 */
public final class AdminClient implements AutoCloseable {
    private final ClientSettings settings;
    private final @Nullable Tls tls;
    private final MemberChannels channels;
    private final Member member;
    private final ServerPool server;
    private final Duration operationTimeout;
    private final ClientAdmin admin;

    /**
     * Connects to the server that {@link ServerSelector} chooses.
     *
     * @throws StartException if no server responds within the operation timeout, or all reject this client
     */
    public static AdminClient connect(ClientSettings settings) {

        return new AdminClient(settings, null);
    }

    /**
     * Connects to a server of an added shard with the same credentials, through this client's server if necessary. Close it no later than
     * this client.
     *
     * @throws StartException as {@link #connect}
     */
    public AdminClient connectShard(List<Member> shardServers) {
        return new AdminClient(
                new ClientSettings(
                        settings.clusterName(),
                        shardServers,
                        settings.tls(),
                        settings.token(),
                        operationTimeout,
                        settings.limits()),
                channels.relayThrough(server::byPreference));
    }

    private AdminClient(ClientSettings settings, @Nullable RelayRoutes relays) {
        this.settings = settings;
        TlsSettings secured = settings.tls();
        tls = secured == null || relays != null ? null : Tls.open(secured);
        channels = relays != null
                ? new MemberChannels(relays, Traces.found())
                : new MemberChannels(
                        settings.clusterName(), LinkCompression.OFF, tls, settings.token(), Traces.found());
        try {
            member = new ServerSelector(settings, channels).select();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        server = new ServerPool(List.of(member), channels, () -> {});
        operationTimeout = settings.operationTimeout();
        admin = new ClientAdmin(server, channels, operationTimeout);
    }

    /** Returns the server, with the id that it reports and its configured address. */
    public Member member() {
        return member;
    }

    /** Describes what {@link ClusterAdmin#recover} would do, or throws its refusal. */
    public String previewRecovery() {
        return admin.preview(new AdminRequest.PreviewRecovery());
    }

    /** Describes what {@link ClusterAdmin#removeMember} would do, or throws its refusal. */
    public String previewRemoval(String id) {
        return admin.preview(new AdminRequest.PreviewRemoval(id));
    }

    /** Returns the cluster administration, as seen from that server. */
    public ClusterAdmin admin() {
        return admin;
    }

    /** Returns the shard state of that server's Raft group. Needs a quorum. */
    public ShardState shardState() {
        return RemoteShardReader.asShard(server.send(new CatalogRequest.Shard(), operationTimeout))
                .state();
    }

    @Override
    public void close() {
        channels.close();
        if (tls != null) {
            tls.close();
        }
    }
}
