package io.concordcache.hibernate.remedy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.metrics.MissReason;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** Runs an application's workload until the report shows the remedy that the test {@link Follows}, and again after following it. Entities are cached by default. */
abstract class RemedyFixture {
    static final int PARENTS = 40;
    static final String QUERIES = "queries";

    @MappedSuperclass
    static class Row {
        @Id
        Long id;

        Integer amount;

        /** Reads the lazy data that a page shows. */
        void show() {}
    }

    @MappedSuperclass
    static class ParentOf<C> extends Row {
        @OneToMany(mappedBy = "parent")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<C> children;

        @Override
        void show() {
            assertThat(children).isNotEmpty();
        }
    }

    @MappedSuperclass
    static class ChildOf<P> extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        P parent;
    }

    @Entity(name = "Parent")
    static class Product extends Row {}

    @Entity(name = "Parent")
    static class Cart extends ParentOf<Line> {}

    @Entity(name = "Child")
    static class Line extends ChildOf<Cart> {}

    /** Gives all sessions one tenant. */
    record Tenant(String name) implements CurrentTenantIdentifierResolver<String> {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return name;
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }

    /** What one run of a workload has added to the counts. */
    record Round(RoleUse use, long statements) {}

    final LocalStore store = new LocalStore(System::currentTimeMillis);
    final Map<String, Object> settings = new HashMap<>(Map.of(
            "hibernate.cache.concord.store",
            store,
            "hibernate.cache.default_cache_concurrency_strategy",
            "read-write",
            "jakarta.persistence.sharedCache.mode",
            "DISABLE_SELECTIVE"));
    String url = newDatabase();
    SessionFactory factory;

    private final LogLines log = new LogLines("io.concordcache");
    private Class<?>[] mapping;
    private MissReason reason;
    private Round loss;
    private boolean isFollowed;
    private int lastAmount;

    @BeforeEach
    void readReason(TestInfo test) {
        reason = test.getTestMethod()
                .map(method -> method.getAnnotation(Follows.class))
                .map(Follows::value)
                .orElse(null);
    }

    @AfterEach
    void close() {
        stop();
        store.close();
        log.close();
        assertThat(isFollowed).as("the remedy was followed").isEqualTo(loss != null);
    }

    static String newDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
    }

    /** Changes one of Concord's settings for the next start. */
    void set(String name, Object value) {
        settings.put("hibernate.cache.concord." + name, value);
    }

    void setTenant(String name) {
        settings.put("hibernate.tenant_identifier_resolver", new Tenant(name));
    }

    /** Starts with new, empty tables. The first entity is the one that the workloads read. */
    void deployEmpty(Class<?>... entities) {
        stop();
        mapping = entities;
        factory = open("create");
    }

    /** Also inserts the parents, and two children for each if there is a second entity. */
    void deploy(Class<?>... entities) {
        deployEmpty(entities);
        insert("Parent(id)", "x", 1, PARENTS);
        if (entities.length > 1) {
            insert("Child(id, parent_id)", "x, mod(x - 1, " + PARENTS + ") + 1", 1, 2 * PARENTS);
        }
    }

    /** Applies the settings, and keeps the database and the store. */
    void restart() {
        stop();
        factory = open("none");
    }

    SessionFactory open(String schemaAction) {
        settings.put("hibernate.connection.url", url);
        settings.put("hibernate.hbm2ddl.auto", schemaAction);
        return new Databases().open(settings, mapping);
    }

    void stopCaching() {
        settings.put("jakarta.persistence.sharedCache.mode", "NONE");
        restart();
    }

    void stop() {
        if (factory != null) {
            factory.close();
            factory = null;
        }
    }

    void sql(String... statements) {
        DatabaseServer.execute(url, statements);
    }

    /** Inserts a row for each number {@code x} of an inclusive range. */
    void insert(String target, String values, int from, int to) {
        sql("insert into %s select %s from generate_series(%d, %d) numbers(x)".formatted(target, values, from, to));
    }

    String entity() {
        return mapping[0].getName();
    }

    String children() {
        return entity() + ".children";
    }

    static LongStream ids() {
        return LongStream.rangeClosed(1, PARENTS);
    }

    void read() {
        factory.inTransaction(this::readIn);
    }

    void readIn(Session session) {
        ids().forEach(id -> ((Row) session.find(mapping[0], id)).show());
    }

    void readBy(LongFunction<Object> key) {
        factory.inTransaction(session -> ids().forEach(id ->
                assertThat(session.find(mapping[0], key.apply(id))).isNotNull()));
    }

    /** Runs a query for each parent's id. */
    void query(String hql, boolean isCacheable) {
        factory.inTransaction(session -> ids().forEach(id -> assertThat(session.createSelectionQuery(hql, Object.class)
                        .setParameter("id", id)
                        .setCacheRegion(QUERIES)
                        .setCacheable(isCacheable)
                        .list())
                .isNotEmpty()));
    }

    int newAmount() {
        return ++lastAmount;
    }

    /** Updates the first row. */
    void edit(Class<? extends Row> type) {
        factory.inTransaction(session -> session.find(type, 1L).amount = newAmount());
    }

    Runnable readAfter(Runnable change) {
        return () -> {
            change.run();
            read();
        };
    }

    Runnable readAfterCommit(Consumer<Session> write) {
        return readAfter(() -> factory.inTransaction(write::accept));
    }

    /** Awaits and returns a log message with all these parts. */
    String logged(String... parts) {
        return await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> log.all().stream()
                                .filter(line -> Stream.of(parts).allMatch(line::contains))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    RoleUse use(String role) {
        return CacheReport.of(factory).role(role).orElse(new RoleUse("", role, 0, Map.of(), 0, 0));
    }

    /** Warms the cache, and repeats the workload until a round passes, because eviction, polls and leases are asynchronous. */
    void awaitRound(String role, Runnable workload, Consumer<Round> check) {
        workload.run();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    RoleUse before = use(role);
                    long statements = Databases.selects(factory, workload);
                    check.accept(new Round(use(role).since(before), statements));
                });
    }

    void assertAdvised(String role, Runnable workload) {
        awaitRound(role, workload, round -> {
            assertThat(round.use.remedy()).as("%s", round).contains(reason.remedy());
            assertThat(use(role).remedy()).as("%s", use(role)).contains(reason.remedy());
            loss = round;
        });
    }

    /** Asserts that nine of ten lookups now hit, and save SQL. */
    void assertCured(String role, Runnable workload) {
        awaitRound(role, workload, round -> {
            assertThat(round.use.remedy()).as("%s", round).isEmpty();
            assertThat(round.use.misses()).doesNotContainKey(reason.label());
            assertThat(round.use.hits()).as("%s", round).isGreaterThan(9 * round.use.totalMisses());
            assertThat(round.statements).isLessThan(loss.statements);
        });
        isFollowed = true;
    }

    /** For the advice to stop caching: the misses are gone, at no cost in SQL. */
    void assertNothingLost(String role, Runnable workload) {
        awaitRound(role, workload, round -> {
            assertThat(round.use.misses()).isEmpty();
            assertThat(round.statements).isLessThanOrEqualTo(loss.statements);
        });
        isFollowed = true;
    }

    /** Asserts that each lookup misses for a reason without a remedy. */
    void assertNotAdvised(String role, MissReason expected, Runnable workload) {
        awaitRound(role, workload, round -> {
            assertThat(round.use.misses()).containsOnlyKeys(expected.label());
            assertThat(round.use.hits()).isZero();
            assertThat(use(role).remedy()).isEmpty();
        });
    }

    /** Provokes the remedy for wrong hits, and returns it. */
    String adviceAfterHiddenWrites() {
        awaitRound(
                entity(),
                readAfter(this::editBySql),
                round -> assertThat(round.use.wrongHits()).isPositive());
        return use(entity()).remedy().orElseThrow();
    }

    void editBySql() {
        sql("update Parent set amount = " + newAmount() + " where id = 1");
    }

    /** Asserts that a restarted application verifies its hits, and finds none wrong. */
    void assertHitsAreRight(Runnable workload) {
        awaitRound(entity(), workload, round -> {
            assertThat(use(entity()).verifiedHits()).isGreaterThan(3 * PARENTS);
            assertThat(use(entity()).remedy()).isEmpty();
        });
    }
}
