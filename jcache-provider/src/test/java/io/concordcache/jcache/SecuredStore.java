package io.concordcache.jcache;

import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.shard.ShardAdmin;
import io.concordcache.raft.shard.ShardCoordinator;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import javax.cache.CacheManager;

/** A store on loopback ports with access control, and a cache manager for each role. Caches named {@code JSON-*} use that format. */
final class SecuredStore implements AutoCloseable {
    enum Topology {
        SINGLE,
        CLUSTER,
        SHARDS
    }

    enum Role {
        MEMBER,
        CLIENT,
        /** A client that has only the read role. */
        READER
    }

    private static final TestCa AUTHORITY = new TestCa("authority");
    private static final String FORMATS = "&caches.JSON-*.marshaller=json";

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final Map<Role, CacheManager> managers = new EnumMap<>(Role.class);
    private final List<Runnable> stops = new ArrayList<>();
    private final Path directory;
    private final String clientUri;

    /** Another node, which has all roles. */
    final ConcordCacheManager peer;

    SecuredStore(Topology topology, Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        Path access = Files.write(
                directory.resolve("access"),
                List.of(
                        "certificate 127.0.0.1 read,write,admin *",
                        "certificate peer read,write,admin *",
                        "certificate client read,write *",
                        "certificate reader read *"));
        TlsSettings tls = AUTHORITY.write(directory.resolve("server"), AUTHORITY.issue("server", "127.0.0.1"));
        if (topology == Topology.SHARDS) {
            SecuritySettings security = SecuritySettings.of(tls).withAccess(access);
            LocalCluster home = startShard("home", security);
            Member member = home.members().get(0);
            stops.add(0, ShardCoordinator.start(home.store(member.id()), home.settings(member, false))::close);
            clientUri = "concord://" + member.address() + "?caches.default.partitioned=true";
            peer = connect("peer");
            shards().add("data", startShard("data", security).members());
            awaitBalanced();
        } else {
            List<String> addresses = FreePorts.addresses(topology == Topology.CLUSTER ? 3 : 1);
            List<CacheManager> members = LocalCluster.openMembers(
                    addresses, "access.file=" + access + settings(tls), uri -> provider.getCacheManager(uri, null));
            managers.put(Role.MEMBER, members.get(members.size() - 1));
            clientUri = "concord://" + String.join(",", addresses) + "?caches.default.partitioned=false";
            peer = connect("peer");
        }
        managers.put(Role.CLIENT, connect("client"));
        managers.put(Role.READER, connect("reader"));
    }

    private LocalCluster startShard(String id, SecuritySettings security) throws IOException {
        LocalCluster shard = LocalCluster.start(LocalCluster.freeMembers(id), settings -> settings.with(security));
        stops.add(shard::close);
        return shard;
    }

    private ShardAdmin shards() {
        return new ShardAdmin((RoutingStore) peer.store());
    }

    void awaitBalanced() {
        await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> shards().view(Duration.ofSeconds(2)),
                        view -> view.topology().isSettled() && view.isBalanced());
    }

    private static String settings(TlsSettings tls) {
        return FORMATS + "&operation-timeout=15s&tls.enabled=true&tls.certificate=" + tls.certificate() + "&tls.key="
                + tls.key() + "&tls.trust=" + tls.trust();
    }

    private ConcordCacheManager connect(String who) throws IOException {
        TlsSettings tls = AUTHORITY.write(directory.resolve(who), AUTHORITY.issue(who));
        return provider.getCacheManager(URI.create(clientUri + settings(tls)), null)
                .unwrap(ConcordCacheManager.class);
    }

    CacheManager manager(Role role) {
        return managers.get(role);
    }

    @Override
    public void close() {
        provider.close();
        stops.forEach(Runnable::run);
    }
}
