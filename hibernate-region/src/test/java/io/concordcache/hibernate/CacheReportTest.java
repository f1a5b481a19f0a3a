package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.access.DomainAccess;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.store.metrics.MissReason;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.TenantId;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** The report names the reasons for misses, also those that another instance causes. */
@Tag("slow")
class CacheReportTest {
    @Entity(name = "Invoice")
    @Cache(usage = READ_WRITE, region = "shared")
    static class Invoice {
        @Id
        long id;

        @Formula("(select max(c.amount) from Charge c where c.invoiceId = id or c.invoiceId < 0)")
        Integer largest;
    }

    @Entity(name = "Charge")
    @Cache(usage = READ_WRITE, region = "shared")
    static class Charge {
        @Id
        long id;

        long invoiceId;
        int amount;
    }

    @Entity(name = "Price")
    @Cache(usage = READ_WRITE)
    static class Price {
        @Id
        long id;

        int amount;
    }

    @Entity(name = "Cart")
    @FilterDef(name = "visible", autoEnabled = true)
    static class Cart {
        @Id
        long id;

        @OneToMany
        @Filter(name = "visible", condition = "1 = 1")
        @Cache(usage = READ_WRITE)
        List<Line> lines = new ArrayList<>();

        @ElementCollection
        @Cache(usage = READ_WRITE)
        List<String> notes = new ArrayList<>();
    }

    @Entity(name = "Line")
    @Cache(usage = READ_WRITE)
    static class Line {
        @Id
        long id;

        @TenantId
        String tenant;
    }

    private static LocalCluster cluster;
    private static ClientStore client;

    private final Databases database = new Databases();
    private final String prefix = UUID.randomUUID().toString();
    private final Deque<SessionFactory> factories = new ArrayDeque<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(3);
        client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @AfterEach
    void close() {
        factories.forEach(SessionFactory::close);
    }

    private static CacheStore member(int index) {
        return cluster.store(cluster.members().get(index).id());
    }

    private SessionFactory open(StoreRole node, Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        if (node != StoreRole.SINGLE_NODE) {
            all.put("store", node == StoreRole.CLIENT ? client : member(0));
        }
        return open(all);
    }

    private SessionFactory open(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(Map.of(
                "hibernate.cache.region.factory_class", "concord",
                "hibernate.cache.region_prefix", prefix,
                "hibernate.cache.concord.read-timeout", "10s"));
        settings.forEach((name, value) -> all.put("hibernate.cache.concord." + name, value));
        SessionFactory factory = database.open(all, Invoice.class, Charge.class, Price.class);
        if (factories.isEmpty()) {
            factory.inTransaction(session ->
                    Stream.of(new Invoice(), new Charge(), new Price()).forEach(session::persist));
        }
        factories.push(factory);
        return factory;
    }

    private static DomainAccess access(SessionFactory factory, Class<?> type) {
        return DomainAccess.of(
                factory.unwrap(SessionFactoryImplementor.class), new Role(Role.Kind.ENTITY, type.getName()));
    }

    private static RoleUse use(SessionFactory factory, Class<?> type) {
        return CacheReport.of(factory).role(type.getName()).orElseThrow();
    }

    /** Returns what one lookup adds to the report, once its load has an outcome. */
    private static RoleUse find(SessionFactory factory, Class<?> type) {
        RoleUse before = use(factory, type);
        factory.inTransaction(session -> session.find(type, 0L));
        var _ = access(factory, type).region().getElementCountInMemory();
        return use(factory, type).since(before);
    }

    private static void eventually(Runnable assertion) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(assertion::run);
    }

    private static void warm(SessionFactory factory, Class<?> type) {
        eventually(() -> assertThat(find(factory, type).hits()).isOne());
    }

    /** Repeats the attempt, because a client may have had no lease, or the periodic report of the counts may have intervened. */
    private static void assertMiss(SessionFactory factory, Class<?> type, Runnable cause, String reason) {
        eventually(() -> {
            warm(factory, type);
            cause.run();
            assertThat(find(factory, type).misses()).isEqualTo(Map.of(reason, 1L));
        });
    }

    private static void charge(SessionFactory factory) {
        factory.inTransaction(session -> session.find(Charge.class, 0L).amount++);
    }

    private static void raisePrices(SessionFactory factory) {
        factory.inTransaction(session -> session.createMutationQuery("update Price set amount = amount + 1")
                .executeUpdate());
    }

    @ParameterizedTest
    @BasicRoles
    void tellsClearsLocksAndEvictionsApart(StoreRole node) {
        SessionFactory app = open(node, Map.of());
        CacheStore elsewhere = node == StoreRole.SINGLE_NODE
                ? access(app, Price.class).region().context().store().store()
                : member(1);
        SessionFactory other = open(Map.of("store", elsewhere));

        assertMiss(other, Invoice.class, () -> app.getCache().evict(Invoice.class), "cleared");
        assertMiss(app, Invoice.class, () -> charge(app), "cleared-subquery");
        assertMiss(app, Invoice.class, () -> charge(other), "cleared-subquery");
        assertMiss(app, Price.class, () -> raisePrices(other), "cleared");
        assertMiss(app, Price.class, () -> raisePrices(app), "cleared-bulk-statement");
        assertMiss(app, Price.class, () -> app.getCache().evict(Price.class, 0L), "absent");

        LockId lock = new LockId(1, node.ordinal());
        List<Long> prices = List.of(access(app, Price.class).region().cacheId());
        var _ = elsewhere.execute(new SoftLockCommand.SoftLock(lock, 60_000, List.of(), prices, List.of(), List.of()));
        eventually(() -> assertThat(find(app, Price.class).misses()).isEqualTo(Map.of("locked", 1L)));
    }

    @ParameterizedTest
    @BasicRoles
    void namesAHiddenWriterAndAMappingThatClears(StoreRole node) {
        SessionFactory app = open(node, Map.of("verify", "100%"));
        for (int i = 0; i < 20; i++) {
            assertMiss(app, Invoice.class, () -> charge(app), "cleared-subquery");
        }
        warm(app, Price.class);
        try (SessionFactory hidden = database.open(
                Map.of("hibernate.cache.use_second_level_cache", "false", "hibernate.cache.use_query_cache", "false"),
                Price.class)) {
            raisePrices(hidden);
        }
        find(app, Price.class);

        eventually(() -> assertThat(CacheReport.of(app).toString())
                .containsSubsequence(
                        "Price:",
                        "wrong 1",
                        "plain SQL",
                        "Invoice:",
                        "clears: subquery",
                        MissReason.CLEARED_SUBQUERY.remedy()));
    }

    @Test
    void namesBypassesOtherMappingsOutdatedQueriesAndOutages() {
        try (OutageStore store = new OutageStore(new LocalStore(System::currentTimeMillis))) {
            SessionFactory app = open(Map.of("store", store));
            warm(app, Price.class);
            assertThat(find(open(Map.of("store", store, "invalidate-only", "true")), Price.class)
                            .misses())
                    .containsOnlyKeys("bypassed-invalidate-only");
            assertThat(find(open(Map.of("store", store, "namespace", "next")), Price.class)
                            .misses())
                    .containsOnlyKeys("other-mapping");

            for (int i = 0; i < 2; i++) {
                app.inTransaction(session -> {
                    var query = session.createSelectionQuery("select amount from Price", Integer.class)
                            .setCacheable(true)
                            .setCacheRegion("amounts");
                    query.list();
                    session.find(Price.class, 0L).amount++;
                });
            }
            assertThat(CacheReport.of(app).role("amounts").orElseThrow().misses())
                    .isEqualTo(Map.of("absent", 1L, "outdated", 1L));

            store.startOutage();
            assertThat(find(app, Price.class).misses()).containsOnlyKeys("store-unavailable");
            store.endOutage();

            List<RoleUse> totals = RoleUses.of(store).now();
            close();
            assertThat(RoleUses.of(store).now()).isNotEmpty().isEqualTo(totals);
            assertThatIllegalStateException().isThrownBy(() -> CacheReport.of(app));
        }
    }

    private static void read(SessionFactory factory, long id) {
        factory.inTransaction(session -> session.find(Price.class, id));
    }

    @ParameterizedTest
    @BasicRoles
    void evictionsExplainOnlyTheMissesOfEvictedEntries(StoreRole node) {
        SessionFactory app = open(node, Map.of("max-entries", "20"));
        app.inTransaction(session -> session.createNativeMutationQuery(
                        "insert into Price (id, amount) select x, 0 from system_range(1, 100)")
                .executeUpdate());
        BaseRegion region = access(app, Price.class).region();
        for (long id = 1; id <= 100; id++) {
            read(app, id); // a first load
            read(app, -1); // no such row
            app.getCache().evict(Price.class, 0L);
            find(app, Price.class);
        }
        eventually(() -> assertThat(region.getElementCountInMemory()).isLessThanOrEqualTo(20));
        assertThat(use(app, Price.class).totalMisses()).isGreaterThanOrEqualTo(300);
        assertThat(use(app, Price.class).misses()).doesNotContainKey("evicted");
        assertThat(use(app, Price.class).remedy()).isEmpty();

        await().pollInSameThread().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            LongStream.rangeClosed(1, 100).forEach(id -> read(app, id));
            assertThat(use(app, Price.class).remedy()).contains(MissReason.EVICTED.remedy());
        });
    }

    @Test
    void unusedRolesShareALine() {
        open(Map.of()); // inserts the rows
        SessionFactory app = open(Map.of());
        warm(app, Price.class);

        assertThat(CacheReport.of(app).toString().lines().filter(line -> !line.startsWith(" ")))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith(Price.class.getName() + ": hits 1,"),
                        line -> assertThat(line)
                                .isEqualTo(
                                        "Not looked up so far: default-query-results-region, %s, %s",
                                        Charge.class.getName(), Invoice.class.getName()));
        assertThat(CacheReport.of(app).roles()).hasSize(4);
    }

    @Test
    @Tag("each-version")
    void aCollectionThatHibernateNeverAsksForSaysSo() {
        SessionFactory app =
                database.open(Map.of("hibernate.cache.region.factory_class", "concord"), Cart.class, Line.class);
        factories.push(app);
        String lines = Cart.class.getName() + ".lines";
        assertThat(CacheReport.of(app).toString().lines())
                .contains("Hibernate never asks for these, because of @TenantId or an auto-enabled filter: " + lines);

        try (Session session = app.withOptions().tenantIdentifier((Object) "a").openSession()) {
            session.beginTransaction();
            session.createNativeMutationQuery("insert into Cart (id) values (1)")
                    .executeUpdate();
            session.getTransaction().commit();
            Cart cart = session.find(Cart.class, 1L);
            assertThat(cart.lines).isEmpty();
            assertThat(cart.notes).isEmpty();
        }

        CacheReport report = CacheReport.of(app);
        assertThat(report.role(lines).orElseThrow().misses()).isEqualTo(Map.of("bypassed-auto-filter", 1L));
        assertThat(report.toString()).startsWith(lines).containsOnlyOnce("remedy: Hibernate never asks");
    }

    @ParameterizedTest
    @BasicRoles
    void aQueryResultCanExpireBeforeItsFirstHit(StoreRole node) {
        SessionFactory app = open(node, Map.of("amounts.time-to-live", "1ms"));
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    app.inTransaction(session -> session.createSelectionQuery("select amount from Price", Integer.class)
                            .setCacheable(true)
                            .setCacheRegion("amounts")
                            .list());
                    assertThat(CacheReport.of(app).role("amounts").orElseThrow().remedy())
                            .contains(MissReason.EXPIRED.remedy());
                });
    }

    @Test
    @Tag("each-version")
    @SuppressWarnings("deprecation") // the replacement from Hibernate 7.3 is not in 6.6
    void onlyLookupsByNaturalIdCountForThatRole() {
        SessionFactory app =
                database.open(Map.of("hibernate.cache.region.factory_class", "concord"), Order.class, Item.class);
        factories.push(app);
        app.inTransaction(session -> session.persist(new Order(1, "A-1")));
        app.getCache().evictAllRegions();
        for (int i = 0; i < 3; i++) {
            app.inTransaction(session -> session.find(Order.class, 1L));
            app.inTransaction(session -> session.createSelectionQuery("from " + Order.class.getName(), Order.class)
                    .list());
        }
        app.inTransaction(session -> session.bySimpleNaturalId(Order.class).load("A-1"));

        RoleUse use =
                CacheReport.of(app).role(Order.class.getName() + "##NaturalId").orElseThrow();
        assertThat(use.hits() + use.totalMisses()).isOne();
    }
}
