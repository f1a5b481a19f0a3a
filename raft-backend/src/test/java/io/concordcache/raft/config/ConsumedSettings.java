package io.concordcache.raft.config;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.tls.TlsSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The values that a process reads from its loaded settings, and no others. Written from the code that reads them, without a look
 * at {@link Setting#roles}, so that the two check each other. The JCache provider's {@code SettingEffectsTest} observes many of
 * them on running nodes.
 */
public final class ConsumedSettings {
    static final String CACHE = "orders";

    private final NodeRole role;
    private final List<@Nullable Object> values = new ArrayList<>();

    private ConsumedSettings(NodeRole role) {
        this.role = role;
    }

    /**
     * The values that an application reads in {@code NodeRegistry}, {@code CacheComponents}, {@code MarshallerSelector} and the cache
     * manager.
     */
    public static ConsumedSettings of(ConcordSettings settings) {
        ConsumedSettings consumed = new ConsumedSettings(NodeRole.ofApplication(settings.node()));
        CacheSettings cache = settings.cacheSettings(CACHE);
        if (settings.node() instanceof ClientSettings client) {
            consumed.add(client.clusterName(), client.servers(), client.token(), client.operationTimeout());
            consumed.add(
                    client.limits(), client.readLease(), client.readLeaseKeepAlive(), client.startWithoutServers());
            consumed.addIdentity(client.tls());
            consumed.add(cache.near().maxStaleness()); // MemberStore.reader keeps no near-cache entries
        } else {
            consumed.addMember((MemberSettings) settings.node());
        }
        if (consumed.role != NodeRole.SINGLE_NODE) {
            consumed.add(cache.readLevel()); // the only replica is never behind
        }
        consumed.add(settings.filterMode(), settings.serializationAllow(), settings.maxDepth());
        consumed.addDefinition(CacheResolver.specifiedBy(DefinitionSource.APPLICATION, settings, CACHE));
        consumed.add(cache.statistics(), cache.management(), cache.near().entries(), cache.refreshAfter());
        consumed.add(
                cache.marshaller(), cache.compression(), settings.isDeclared(CACHE), settings.isDiscoverable(CACHE));
        consumed.add(settings.applicationOf(CACHE));
        if (cache.compression() != Compression.OFF) {
            consumed.add(cache.compressionThreshold());
        }
        return consumed;
    }

    /** The values that {@code ServerCommand} and {@code ServerRuntime} read. */
    static ConsumedSettings of(ServerSettings settings) {
        ConsumedSettings consumed = new ConsumedSettings(NodeRole.SERVER);
        consumed.addMember(settings.member());
        consumed.addDefinition(settings.definition(CACHE));
        consumed.add(settings.admin(), settings.shardName(), settings.shardHome());
        if (settings.admin() != null && settings.member().security().tls() != null) {
            consumed.add(settings.adminRequiresCertificate());
        }
        return consumed;
    }

    /** A process that has not started, because it waits for DNS to list more members. */
    static ConsumedSettings waitingForDns(NodeRole role) {
        return new ConsumedSettings(role == NodeRole.SERVER ? role : NodeRole.MEMBER);
    }

    /** Without a cluster, {@code MemberComponents} opens no port, TLS or access file, grants no leases and has no links. */
    private void addMember(MemberSettings member) {
        add(member.clusterName(), member.durability(), member.directory(), member.operationTimeout());
        add(member.snapshots(), member.limits(), member.featureLevel());
        add(member.security().limits().caches());
        ClusterSettings cluster = member.cluster();
        if (cluster == null) {
            return;
        }
        add(
                member.address(),
                member.readLease(),
                member.readLeaseKeepAlive(),
                member.linkCompression(),
                member.security());
        add(cluster.self(), cluster.members(), cluster.joining(), cluster.voters(), cluster.lostMajority());
        if (cluster.hasDynamicMembership() || cluster.startsEmpty()) {
            add(cluster.away()); // VoterPolicy, BootstrapPolicy
        }
    }

    private void addIdentity(@Nullable TlsSettings tls) {
        if (tls != null) {
            add(tls.certificate(), tls.key(), tls.keystore(), tls.trust());
            add(tls.keystorePasswordFile(), tls.keystorePassword());
        }
    }

    /** Without the origins, which differ by source. */
    private void addDefinition(CacheDefinition definition) {
        add(definition.expiry(), definition.maxEntries(), definition.maxBytes(), definition.isPartitioned());
    }

    private void add(@Nullable Object... read) {
        values.addAll(Arrays.asList(read));
    }

    NodeRole role() {
        return role;
    }

    boolean isSameAs(ConsumedSettings other) {
        return role == other.role && values.equals(other.values);
    }
}
