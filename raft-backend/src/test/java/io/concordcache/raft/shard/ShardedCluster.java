package io.concordcache.raft.shard;

import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A cluster of shards in this JVM, each a Raft group on loopback ports. The members of the home shard run coordinators. */
public final class ShardedCluster implements AutoCloseable {
    private final int membersEach;
    private final UnaryOperator<MemberSettings> adapt;
    private final Map<String, LocalCluster> groups = new LinkedHashMap<>();
    private final List<ShardCoordinator> coordinators = new ArrayList<>();
    private final List<RoutingStore> clients = new ArrayList<>();
    private final List<RoutingStore> routers = new ArrayList<>();
    private final ShardAdmin admin;

    /** Starts the home shard. */
    public ShardedCluster(int membersEach, UnaryOperator<MemberSettings> adapt) throws IOException {
        this.membersEach = membersEach;
        this.adapt = adapt;
        LocalCluster home = startGroup("home");
        for (Member member : home.members()) {
            RoutingStore router =
                    new RoutingStore(home.store(member.id()), ShardClients.connectorOf(home.settings(member, false)));
            routers.add(router);
            home.store(member.id()).onShardChange(new ShardAdmin(router));
            coordinators.add(ShardCoordinator.start(home.store(member.id()), home.settings(member, false)));
        }
        admin = new ShardAdmin(connect());
    }

    /** Starts a balanced cluster of the home shard and the named ones, with one member each. */
    public static ShardedCluster start(String... shards) throws IOException {
        ShardedCluster cluster = new ShardedCluster(1, settings -> settings);
        for (String shard : shards) {
            cluster.add(shard);
            cluster.awaitBalanced();
        }
        return cluster;
    }

    /** Starts a Raft group without adding it. */
    public LocalCluster startGroup(String name) throws IOException {
        String[] ids =
                IntStream.rangeClosed(1, membersEach).mapToObj(i -> name + i).toArray(String[]::new);
        LocalCluster group = LocalCluster.start(LocalCluster.freeMembers(ids), adapt);
        groups.put(name, group);
        return group;
    }

    /** Starts a Raft group and begins to add it. */
    public void add(String name) throws IOException {
        admin.add(name, startGroup(name).members());
    }

    public LocalCluster group(String name) {
        return groups.get(name);
    }

    public ShardAdmin admin() {
        return admin;
    }

    public ClusterView view() {
        return admin.view(Duration.ofSeconds(2));
    }

    public ClientSettings clientSettings() {
        return ClientSettings.of(
                MemberSettings.DEFAULT_CLUSTER_NAME, group("home").members());
    }

    /** Connects a client, which is closed with the cluster. */
    public RoutingStore connect() {
        RoutingStore client = ShardClients.connect(clientSettings());
        clients.add(client);
        return client;
    }

    public void awaitBalanced() {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(50))
                .until(this::view, view -> view.topology().isSettled() && view.isBalanced());
    }

    @Override
    public void close() {
        clients.forEach(RoutingStore::close);
        coordinators.forEach(ShardCoordinator::close);
        routers.forEach(router -> router.directory().close());
        groups.values().parallelStream().forEach(LocalCluster::close);
    }
}
