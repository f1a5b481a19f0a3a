package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.Garbage;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A store that stays open keeps nothing of a closed session factory in the heap. */
@Timeout(120)
@WithoutReadTimeout
class ClosedFactoriesTest {
    private static final String PREFIX = "hibernate.cache.concord.";
    private static final List<Map<String, String>> FEATURES = List.of(
            Map.of(PREFIX + "on-unavailable", "outbox", PREFIX + "standing-locks", "true"),
            Map.of(PREFIX + "on-unavailable", "outbox", PREFIX + "outbox-lease", "true", PREFIX + "verify", "50%"));

    /** Stands for the application's objects, which a session factory refers to. */
    private static final class Inspector implements StatementInspector {
        @Override
        public String inspect(String sql) {
            return sql;
        }
    }

    private final Garbage garbage = new Garbage();

    @Test
    @Tag("each-version")
    void aFactoryWithAQueryCacheIsCollected() {
        try (CacheStore store = MemberStore.start(MemberSettings.memory())) {
            useAndClose(store, Map.of());
            garbage.assertCollected();
        }
    }

    @Test
    @Tag("long")
    void factoriesWithEachFeatureAreCollectedOnEachKindOfNode() throws IOException {
        try (CacheStore single = MemberStore.start(MemberSettings.memory());
                LocalCluster cluster = LocalCluster.start(LocalCluster.freeMembers("m1"));
                CacheStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            for (CacheStore store : List.of(single, cluster.store("m1"), client)) {
                FEATURES.forEach(feature -> useAndClose(store, feature));
            }
            garbage.assertCollected();
        }
    }

    @Test
    @Tag("system")
    void aFactoryThatWatchesPlainSqlIsCollected() throws IOException {
        String url = SharedServers.takePostgresql().createDatabase();
        try (CacheStore store = MemberStore.start(MemberSettings.memory())) {
            useAndClose(store, Map.of("hibernate.connection.url", url, PREFIX + "sql-changes", "all"));
            garbage.assertCollected();
        }
    }

    @Test
    void theFactoryThatHasOpenedTheStoreIsCollected() {
        try (SessionFactory second = replaceFirstFactory("concord:local?cluster.name=closed-factories")) {
            garbage.assertCollected();
            second.inTransaction(session -> session.persist(new Item(1, "tea")));
            read(second);
        }
    }

    private SessionFactory replaceFirstFactory(String uri) {
        Map<String, String> settings = Map.of(PREFIX + "uri", uri);
        try (SessionFactory first = garbage.watch("the first factory", new Databases().open(settings, Item.class))) {
            first.inTransaction(session -> session.persist(new Item(1, "tea")));
            read(first);
            return new Databases().open(settings, Item.class);
        }
    }

    @Test
    void aFactoryThatFailsAfterOpeningItsRegionsIsCollected() {
        try (CacheStore store = MemberStore.start(MemberSettings.memory())) {
            assertThatThrownBy(() ->
                            open(store, Map.of(PREFIX + "on-unavailable", "outbox", "hibernate.hbm2ddl.auto", "none")))
                    .hasStackTraceContaining("needs its table");
            garbage.assertCollected();
        }
    }

    /** A background task may open a region while its factory closes. */
    @Test
    void aRegionThatOpensAfterItsDestructionPublishesNoCounts() {
        try (CacheStore store = MemberStore.start(MemberSettings.memory())) {
            registerAfterClose(store);
            garbage.assertCollected();
        }
    }

    private void registerAfterClose(CacheStore store) {
        BaseRegion region;
        try (SessionFactory factory = open(store, Map.of())) {
            region = (BaseRegion)
                    factory.unwrap(SessionFactoryImplementor.class).getCache().getRegion(Item.class.getName());
        }
        region.counters().register(store, region.cacheName(), garbage.watch("the region", region)::roleUses);
    }

    private SessionFactory open(CacheStore store, Map<String, String> feature) {
        Map<String, Object> settings = new HashMap<>(feature);
        settings.put(PREFIX + "store", store);
        settings.put("hibernate.cache.region_prefix", UUID.randomUUID().toString());
        settings.put(
                "hibernate.session_factory.statement_inspector",
                garbage.watch("the application of " + feature + " on " + store, new Inspector()));
        return new Databases().open(settings, Item.class, Order.class);
    }

    private void useAndClose(CacheStore store, Map<String, String> feature) {
        try (SessionFactory factory =
                garbage.watch("the factory of " + feature + " on " + store, open(store, feature))) {
            garbage.watch(
                    "the connection of " + feature + " on " + store,
                    ConcordRegionFactory.of(factory.unwrap(SessionFactoryImplementor.class))
                            .connection());
            factory.inTransaction(session -> session.persist(new Item(1, "tea")));
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Databases.selects(factory, () -> read(factory)) == 0);
            for (long id = 1; id <= 20; id++) {
                Order order = new Order(id, "order " + id);
                factory.inTransaction(session -> session.persist(order));
            }
            factory.inStatelessTransaction(session -> session.update(new Item(1, "milk")));
        }
    }

    /** Hibernate keeps a query region with the name of an entity region apart from the others. */
    private static void read(SessionFactory factory) {
        factory.inSession(session -> {
            assertThat(session.find(Item.class, 1L).name).isEqualTo("tea");
            for (String region : List.of("names", Item.class.getName())) {
                assertThat(session.createSelectionQuery("select name from Item", String.class)
                                .setCacheable(true)
                                .setCacheRegion(region)
                                .list())
                        .containsExactly("tea");
            }
        });
    }
}
