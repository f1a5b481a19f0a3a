package io.concordcache.hibernate;

import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.hibernate.SessionFactory;

/** The store and the releases of two application nodes, numbered 0 and 1. */
public final class Deployment implements AutoCloseable {
    public enum Layout {
        SINGLE_NODE(null, FeatureLevel.LATEST),
        CLIENTS(null, FeatureLevel.LATEST),
        /** Clients of three shards. */
        SHARDS(null, FeatureLevel.LATEST),
        /** Node 1 runs the previous release. */
        MIXED_RELEASES("", FeatureLevel.LATEST),
        /** Node 1 runs the release before that. */
        BESIDE_0_6_0("0.6.0", FeatureLevel.LATEST),
        /** Node 1 runs the first release with write checks and version floors. */
        BESIDE_0_5_0("0.5.0", FeatureLevel.LATEST),
        /** Node 1 runs the last release without write checks and version floors. */
        BESIDE_0_4_0("0.4.0", FeatureLevel.LATEST),
        /** The same before the upgrade of the servers is finalized. */
        BESIDE_0_4_0_AT_LEVEL_3("0.4.0", 3);

        /** The release of node 1: null for this one, empty for the previous one. */
        private final String release;

        private final int level;

        Layout(String release, int level) {
            this.release = release;
            this.level = level;
        }

        public boolean isMixed() {
            return release != null;
        }

        public boolean isBeside040() {
            return "0.4.0".equals(release);
        }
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
        int level = layout.level;
        previous = layout.isMixed() ? new PreviousRelease(layout.release) : null;
        shards = layout == Layout.SHARDS ? ShardedCluster.start("second", "third") : null;
        if (shards != null) {
            cluster = null;
            stores.addAll(List.of(shards.connect(), shards.connect()));
        } else if (layout == Layout.SINGLE_NODE) {
            cluster = null;
            stores.add(MemberStore.start(MemberSettings.memory()));
        } else {
            cluster = LocalCluster.start(
                    LocalCluster.freeMembers("m1"),
                    settings -> RecordCopier.with(settings, Map.of("featureLevel", level)));
            for (int node = 0; node < (previous == null ? 2 : 1); node++) {
                stores.add(ClientStore.connect(ClientSettings.of("concord", cluster.members())));
            }
        }
        await().until(() -> stores.stream().allMatch(store -> store.shardState().level() == level));
    }

    /** Sets {@code await-unlock=true} on node 0. */
    public Deployment withAwaitedUnlocks() {
        awaitsUnlocks = true;
        return this;
    }

    /** Opens the session factories of both nodes, with regions of their own, and creates the tables. */
    public List<SessionFactory> open(Map<String, ?> settings, Class<?>... entities) {
        String prefix = UUID.randomUUID().toString();
        List<SessionFactory> nodes = new ArrayList<>();
        for (int node = 0; node < 2; node++) {
            Map<String, Object> own = new HashMap<>(settings);
            own.put("hibernate.cache.region_prefix", prefix);
            own.put("hibernate.hbm2ddl.auto", node == 0 ? "create-only" : "none");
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
