package io.concordcache.benchmarks.shards;

import io.concordcache.benchmarks.shards.ServerLauncher.Server;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.ShardAdmin;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;

/** A cluster with one server per shard, and a JCache client that has an ordinary and a partitioned cache. */
final class Deployment implements AutoCloseable {
    private static final String PROVIDER = "io.concordcache.jcache.ConcordCachingProvider";
    private static final String SETTINGS =
            "?caches.default.max-entries=unlimited&caches.default.max-bytes=unlimited&caches.partitioned.partitioned=true";
    private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REBALANCE_TIMEOUT = Duration.ofMinutes(10);

    private final List<Server> servers;
    private final RoutingStore adminClient;
    private final ShardAdmin admin;
    private final CacheManager manager;
    private final Cache<String, String> ordinary;
    private final Cache<String, String> partitioned;

    /** Joins the servers into a cluster. The first is the home shard. Does not wait for the new cache's slots to be spread. */
    Deployment(List<Server> shards) throws IOException, InterruptedException {
        servers = new ArrayList<>(shards.subList(0, 1));
        Server home = shards.get(0);
        home.awaitReady();
        adminClient =
                ShardClients.connect(ClientSettings.of(MemberSettings.DEFAULT_CLUSTER_NAME, List.of(home.member())));
        admin = new ShardAdmin(adminClient);
        for (Server shard : shards.subList(1, shards.size())) {
            add(shard);
            awaitBalanced();
        }
        URI uri = URI.create("concord://" + home.member().address() + SETTINGS);
        manager = Caching.getCachingProvider(PROVIDER).getCacheManager(uri, null);
        MutableConfiguration<String, String> types =
                new MutableConfiguration<String, String>().setTypes(String.class, String.class);
        ordinary = manager.createCache("ordinary", types);
        partitioned = manager.createCache("partitioned", types);
    }

    Cache<String, String> ordinary() {
        return ordinary;
    }

    Cache<String, String> partitioned() {
        return partitioned;
    }

    /** Begins to add a shard. */
    void add(Server shard) throws IOException, InterruptedException {
        shard.awaitReady();
        admin.add(shard.member().id(), List.of(shard.member()));
        servers.add(shard);
    }

    void awaitBalanced() throws IOException, InterruptedException {
        long began = System.nanoTime();
        for (ClusterView view = view(); !view.topology().isSettled() || !view.isBalanced(); view = view()) {
            if (System.nanoTime() - began > REBALANCE_TIMEOUT.toNanos()) {
                throw new IOException(
                        "the shards were not balanced within " + REBALANCE_TIMEOUT.toMinutes() + " minutes");
            }
            Thread.sleep(200);
        }
    }

    ClusterView view() {
        return admin.view(VIEW_TIMEOUT);
    }

    /** Returns the id of the partitioned cache's partitions. */
    static long partitionId(ClusterView view) {
        return view.caches().get(0).info().id();
    }

    /** Returns the number of entries of the partitioned cache on each shard, in the order in which the shards were added. */
    static long[] entries(ClusterView view) {
        return view.topology().shards().stream()
                .map(shard -> Objects.requireNonNull(view.states().get(shard.id()), "a shard did not respond"))
                .mapToLong(state ->
                        Objects.requireNonNull(state.find(partitionId(view))).entries())
                .toArray();
    }

    /** Returns the CPU time of each server so far. */
    long[] cpuNanos() {
        return servers.stream().mapToLong(Server::cpuNanos).toArray();
    }

    void clear() {
        ordinary.clear();
        partitioned.clear();
    }

    @Override
    public void close() {
        manager.close();
        adminClient.close();
    }
}
