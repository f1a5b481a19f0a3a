package io.concordcache.hibernate;

import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.hibernate.SessionFactory;

/** The store and the releases of two application nodes, numbered 0 and 1. */
public final class Deployment implements AutoCloseable {
    public enum Layout {
        SINGLE_NODE,
        CLIENTS,
        /** Clients of three shards. */
        SHARDS,
        /** Node 1 runs the previous release. */
        MIXED_RELEASES
    }

    private final List<CacheStore> stores = new ArrayList<>();
    private final UnaryOperator<CacheStore> wrapper;

    /** Null on a single node and with shards. */
    private final LocalCluster cluster;

    /** Null without shards. */
    private final ShardedCluster shards;

    /** Null unless the releases are mixed. */
    private final PreviousRelease previous;

    private boolean awaitsUnlocks;

    public Deployment(Layout layout) throws IOException, InterruptedException {
        this(layout, UnaryOperator.identity());
    }

    /** @param wrapper wraps the stores of this release */
    public Deployment(Layout layout, UnaryOperator<CacheStore> wrapper) throws IOException, InterruptedException {
        this.wrapper = wrapper;
        previous = layout == Layout.MIXED_RELEASES ? new PreviousRelease() : null;
        shards = layout == Layout.SHARDS ? ShardedCluster.start("second", "third") : null;
        if (shards != null) {
            cluster = null;
            stores.addAll(List.of(shards.connect(), shards.connect()));
        } else if (layout == Layout.SINGLE_NODE) {
            cluster = null;
            stores.add(MemberStore.start(MemberSettings.memory()));
        } else {
            cluster = previous == null ? LocalCluster.start(1) : LocalCluster.startUnfinalized(1);
            for (int node = 0; node < (previous == null ? 2 : 1); node++) {
                stores.add(ClientStore.connect(ClientSettings.of("concord", cluster.members())));
            }
        }
        int level = previous == null ? FeatureLevel.LATEST : FeatureLevel.MINIMUM;
        await().until(() -> stores.stream().allMatch(store -> store.shardState().level() == level));
    }

    /** Returns the store of a node, which may have any number. */
    public CacheStore store(int node) {
        return stores.get(node % stores.size());
    }

    /** Sets {@code await-unlock=true} on node 0. */
    public Deployment withAwaitedUnlocks() {
        awaitsUnlocks = true;
        return this;
    }

    /** Opens the session factories of both nodes, with regions of their own, and creates the tables. */
    public List<SessionFactory> open(Map<String, ?> settings, Class<?>... entities) {
        return open(node -> settings, entities);
    }

    /** The same with settings for each node. */
    public List<SessionFactory> open(IntFunction<Map<String, ?>> settings, Class<?>... entities) {
        String prefix = UUID.randomUUID().toString();
        List<SessionFactory> nodes = new ArrayList<>();
        for (int node = 0; node < 2; node++) {
            Map<String, Object> own = new HashMap<>(settings.apply(node));
            own.put("hibernate.cache.region_prefix", prefix);
            own.putIfAbsent("hibernate.hbm2ddl.auto", node == 0 ? "create-only" : "none");
            if (node == 0 && awaitsUnlocks) {
                own.put("hibernate.cache.concord.await-unlock", "true");
            }
            if (node == 1 && previous != null) {
                nodes.add(previous.open(cluster, own, entities));
            } else {
                own.put("hibernate.cache.concord.store", wrapper.apply(stores.get(node % stores.size())));
                nodes.add(new Databases().open(own, entities));
            }
        }
        return nodes;
    }

    @Override
    public void close() throws IOException {
        try (previous;
                cluster;
                shards) {
            stores.forEach(CacheStore::close);
        }
    }
}
