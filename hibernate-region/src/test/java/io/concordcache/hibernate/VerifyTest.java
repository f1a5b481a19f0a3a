package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CacheStoreMode;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityGraph;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.MapKeyColumn;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.cache.CacheException;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which differences between hits and the database are reported, and which are not. */
@Tag("slow")
class VerifyTest {
    private static final String PREFIX = "hibernate.cache.concord.";

    private final LocalStore local = new LocalStore(System::currentTimeMillis);
    private final AtomicReference<Runnable> beforeSql = new AtomicReference<>();
    private Databases database;
    private CacheStore store;
    private SessionFactory factory;

    static final class Secret {
        String text = "secret";

        @Override
        public boolean equals(Object other) {
            return other instanceof Secret that && text.equals(that.text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    /** Never writes a value in the same way twice, like encryption. */
    static final class Salting implements AttributeConverter<Secret, String> {
        @Override
        public String convertToDatabaseColumn(Secret value) {
            return UUID.randomUUID() + ":" + value.text;
        }

        @Override
        public Secret convertToEntityAttribute(String column) {
            Secret value = new Secret();
            value.text = column.substring(column.indexOf(':') + 1);
            return value;
        }
    }

    @Entity(name = "Vault")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Vault {
        @Id
        long id = 1;

        @Convert(converter = Salting.class)
        Secret secret = new Secret();

        @ElementCollection
        @MapKeyColumn(name = "door")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Map<String, Integer> codes = new HashMap<>(Map.of("front", 1, "back", 2));

        @ElementCollection
        @OrderColumn(name = "place")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> steps = new ArrayList<>(List.of("left", "right"));

        @OneToMany
        @JoinColumn(name = "vault")
        @OrderBy("name")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Item> items = new ArrayList<>();
    }

    private void open(CacheStore on, Map<String, ?> more) {
        if (factory != null) {
            factory.close();
        }
        store = on;
        database = new Databases();
        Map<String, Object> settings = new HashMap<>(Map.of(
                "hibernate.cache.region.factory_class",
                "concord",
                "hibernate.cache.region_prefix",
                UUID.randomUUID().toString(),
                PREFIX + "store",
                on,
                PREFIX + "read-timeout",
                "10s",
                PREFIX + "verify",
                "100%"));
        settings.put("hibernate.session_factory.statement_inspector", (StatementInspector) sql -> {
            Optional.ofNullable(beforeSql.getAndSet(null)).ifPresent(Runnable::run);
            return sql;
        });
        settings.putAll(more);
        factory = database.open(settings, Item.class, VersionedItem.class, Order.class, Vault.class);
        factory.inTransaction(session -> {
            Order order = new Order(1, "A-1");
            order.notes.addAll(List.of("first", "second"));
            List.of(
                            order,
                            new Order(2, "A-2"),
                            new Item(1, "tea"),
                            new Item(2, "rice"),
                            new VersionedItem(1, "tea"),
                            new Vault())
                    .forEach(session::persist);
        });
    }

    @AfterEach
    void close() {
        if (factory != null) {
            factory.close();
        }
        local.close();
    }

    private void sql(String sql) {
        try (Connection connection = DriverManager.getConnection(database.url());
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private long count(ToLongFunction<RoleUse> figure) {
        return RoleUses.of(store).now().stream().mapToLong(figure).sum();
    }

    private String read(Function<Session, ?> read) {
        return factory.fromTransaction(session -> String.valueOf(read.apply(session)));
    }

    /** Repeats a read until it has no miss. */
    private void warm(Function<Session, ?> read) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            long misses = count(RoleUse::totalMisses);
            read(read);
            return count(RoleUse::totalMisses) == misses;
        });
    }

    private void assertFoundOnce(Function<Session, ?> read, String change, String answer) {
        long wrong = count(RoleUse::wrongHits);
        long verified = count(RoleUse::verifiedHits);
        warm(read);
        assertThat(count(RoleUse::verifiedHits)).as(change).isGreaterThan(verified);
        assertThat(count(RoleUse::wrongHits)).as(change).isEqualTo(wrong);
        sql(change);
        for (int i = 0; i < 3; i++) {
            assertThat(read(read)).as(change).isEqualTo(answer);
            assertThat(count(RoleUse::wrongHits)).as(change).isEqualTo(wrong + 1);
        }
    }

    private static String name(Session session) {
        Item item = session.find(Item.class, 1L);
        return item == null ? null : item.name;
    }

    private static List<String> notes(Session session) {
        return session.find(Order.class, 1L).notes.stream().sorted().toList();
    }

    @SuppressWarnings("deprecation") // the replacement from Hibernate 7.3 is not in 6.6
    private static Long byNumber(Session session) {
        Order order = session.bySimpleNaturalId(Order.class).load("A-1");
        return order == null ? null : order.id;
    }

    private static Function<Session, ?> query(String hql) {
        return session -> session.createSelectionQuery(hql, Object.class)
                .setCacheable(true)
                .list();
    }

    private void assertEachKindIsFound(CacheStore on, Map<String, ?> settings) {
        open(on, settings);
        assertFoundOnce(VerifyTest::name, "update Item set name = 'mate' where id = 1", "mate");
        assertFoundOnce(VerifyTest::name, "delete from Item where id = 1", "null");
        assertFoundOnce(
                session -> session.find(VersionedItem.class, 1L).name,
                "update VersionedItem set name = 'mate', version = 1",
                "mate");
        assertFoundOnce(
                session -> session.createSelectionQuery("from VersionedItem", VersionedItem.class)
                        .setCacheable(true)
                        .list()
                        .get(0)
                        .name,
                "update VersionedItem set name = null, version = 2",
                "null");
        assertFoundOnce(VerifyTest::notes, "update Order_notes set notes = 'first'", "[first, first]");
        assertFoundOnce(VerifyTest::notes, "delete from Order_notes", "[]");
        factory.getCache().evict(Order.class, 2L);
        assertFoundOnce(
                VerifyTest::byNumber,
                "update purchase set number = 'A-0' where id = 1; update purchase set number = 'A-1' where id = 2",
                "2");
        assertFoundOnce(VerifyTest::byNumber, "delete from purchase where id = 2", "null");
        assertFoundOnce(
                query("select name from Item"), "insert into Item (id, name) values (3, 'rice')", "[rice, rice]");
        assertFoundOnce(query("select name from Item order by id limit 1"), "update Item set name = 'oil'", "[oil]");
        assertFoundOnce(
                session -> session.createNativeQuery("select name from Item", String.class)
                        .setCacheable(true)
                        .list(),
                "delete from Item",
                "[]");
        factory.close();
    }

    @Test
    void eachKindOfWrongHitIsFoundOnASingleNodeAMemberAndAClient() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(3);
                CacheStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
                CacheStore single = MemberStore.start(MemberSettings.memory())) {
            for (CacheStore each : List.of(single, cluster.follower(), client)) {
                assertEachKindIsFound(each, Map.of());
            }
        }
    }

    @Test
    @Tag("each-version")
    void otherLoadersAndLayoutsHideNothing() {
        assertEachKindIsFound(
                local,
                Map.of(
                        "hibernate.default_batch_fetch_size", "8",
                        "hibernate.cache.use_minimal_puts", "true",
                        "hibernate.cache.use_structured_entries", "true"));
    }

    @Test
    void mapsListsGraphsAndMultipleIdsAreCompared() {
        open(local, Map.of());
        assertFoundOnce(
                session -> session.find(Vault.class, 1L).codes.get("back"),
                "update Vault_codes set codes = 3 - codes",
                "1");
        assertFoundOnce(
                session -> session.find(Vault.class, 1L).steps.get(0),
                "update Vault_steps set place = 1 - place",
                "right");
        assertFoundOnce(
                session -> {
                    EntityGraph<Order> graph = session.createEntityGraph(Order.class);
                    graph.addAttributeNodes("notes");
                    Order order = session.find(Order.class, 1L, Map.of("jakarta.persistence.loadgraph", graph));
                    return order.number + " " + Hibernate.isInitialized(order.notes);
                },
                "update purchase set number = 'B' where id = 1",
                "B true");
        assertFoundOnce(VerifyTest::secondOfTwo, "update Item set name = 'oil' where id = 2", "oil");
    }

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no findMultiple
    private static String secondOfTwo(Session session) {
        return session.byMultipleIds(Item.class)
                .with(CacheMode.NORMAL)
                .multiLoad(1L, 2L)
                .get(1)
                .name;
    }

    @Test
    void theLogNamesRolesAndAttributesAtABoundedRate() {
        open(local, Map.of());
        try (LogLines log = new LogLines("io.concordcache.hibernate.verify")) {
            assertFoundOnce(VerifyTest::name, "update Item set name = 'mate'", "mate");
            assertFoundOnce(VerifyTest::name, "update Item set name = 'oil'", "oil");
            assertFoundOnce(query("select id from Item where name = 'oil'"), "delete from Item", "[]");
            assertThat(log.all()).hasSize(2);
            assertThat(String.join("\n", log.all()))
                    .contains(Item.class.getName() + ": these attributes differ: name.", "a query on [Item]")
                    .doesNotContain("tea", "mate", "oil", "1");
        }
    }

    @Test
    void aTestSuiteGetsAnException() {
        open(local, Map.of(PREFIX + "on-wrong-hit", "throw"));
        for (Function<Session, ?> read :
                List.<Function<Session, ?>>of(VerifyTest::name, query("select name from Item"))) {
            warm(read);
            sql("update Item set name = name || '!'");
            assertThatThrownBy(() -> read(read))
                    .isInstanceOf(CacheException.class)
                    .hasMessageContaining("Wrong cache hit");
            assertThat(read(read)).contains("tea!");
        }
    }

    @Test
    void aCommitBetweenTheSampleAndItsStatementIsNoDifference() {
        open(local, Map.of(PREFIX + "on-wrong-hit", "throw"));
        assertRace(VerifyTest::name, session -> session.find(Item.class, 1L).name = "mate", "mate");
        assertRace(VerifyTest::name, session -> session.remove(session.find(Item.class, 1L)), "null");
        assertRace(VerifyTest::byNumber, session -> session.find(Order.class, 1L).number = "B", "null");
        assertRace(query("select count(*) from Item"), session -> session.persist(new Item(3, "oil")), "[2]");
    }

    private void assertRace(Function<Session, ?> read, Consumer<Session> write, String answer) {
        warm(read);
        beforeSql.set(() -> factory.inTransaction(write));
        assertThat(read(read)).isEqualTo(answer);
    }

    @Test
    void anOlderSnapshotIsNoDifference() {
        open(local, Map.of(PREFIX + "isolation", "ignore", "hibernate.connection.isolation", "REPEATABLE_READ"));
        factory.inTransaction(session -> {
            session.find(Item.class, 2L);
            factory.inTransaction(other -> other.find(Item.class, 1L).name = "mate");
            assertThat(name(session)).isEqualTo("tea");
        });
        assertThat(count(RoleUse::wrongHits)).isZero();
        assertThat(CacheReport.of(factory).toString()).contains("unverified hits: snapshot 1");
    }

    @Test
    void aTestFailsIfItsHitWouldIgnoreItsOwnChangeByJdbc() {
        for (Function<Session, ?> read :
                List.<Function<Session, ?>>of(VerifyTest::name, query("select name from Item"))) {
            open(local, Map.of(PREFIX + "on-wrong-hit", "throw"));
            warm(read);
            assertThat(read(afterJdbc("update VersionedItem set name = 'own'", read)))
                    .contains("tea");
            assertThatThrownBy(() -> read(afterJdbc("update Item set name = 'own'", read)))
                    .isInstanceOf(CacheException.class)
                    .hasMessageContaining("This transaction has used JDBC");
            assertThat(read(read)).as("after the rollback").contains("tea");
        }
    }

    @Test
    void aTestThatUsesJdbcMayEvictOrWriteThroughHibernate() {
        open(local, Map.of(PREFIX + "on-wrong-hit", "throw"));
        assertThat(read(afterJdbc("update Item set name = 'own' where id = 1", session -> {
                    factory.getCache().evict(Item.class, 1L);
                    session.find(Item.class, 2L).name = "oil";
                    session.flush();
                    session.clear();
                    return name(session) + " " + session.find(Item.class, 2L).name;
                })))
                .isEqualTo("own oil");
    }

    /** Writes in the session's transaction, but through the driver's connection, which the cache does not observe. */
    private static Function<Session, ?> afterJdbc(String sql, Function<Session, ?> read) {
        return session -> {
            session.doWork(connection -> {
                try (Statement statement = connection
                        .unwrap(DriverConnections.Observed.class)
                        .observedConnection()
                        .createStatement()) {
                    statement.execute(sql);
                }
            });
            return read.apply(session);
        };
    }

    @Test
    void aSuitePassesOnlyWithVerifiedHitsAndNoWrongOne() {
        open(local, Map.of(PREFIX + "verify", "off"));
        warm(VerifyTest::name);
        assertThatThrownBy(CacheReport.of(factory)::requireVerified).hasMessageContaining("verify=100%");

        open(local, Map.of());
        assertThatThrownBy(CacheReport.of(factory)::requireVerified).hasMessageContaining("0 of 0 hits");
        factory.inTransaction(session -> {
            session.persist(new VersionedItem(2, "oil"));
            session.flush();
            name(session);
        });
        assertThatThrownBy(CacheReport.of(factory)::requireVerified)
                .hasMessageContainingAll("0 of 1 hits", "own-write 1", "never verified: " + Item.class.getName());

        warm(VerifyTest::name);
        CacheReport report = CacheReport.of(factory);
        report.requireVerified();
        report.requireVerified(Item.class.getName());
        assertThatThrownBy(() -> report.requireVerified(Order.class.getName())).hasMessageContaining("No hit of");
        assertThatThrownBy(() -> report.requireVerified("Item")).hasMessageContaining("not among the cached roles");

        assertFoundOnce(VerifyTest::name, "update Item set name = 'mate'", "mate");
        assertThatThrownBy(CacheReport.of(factory)::requireVerified).hasMessageContaining("and 1 differed");
    }

    @Test
    void whatCannotBeComparedComesFromTheDatabaseAndIsNamed() {
        open(local, Map.of());
        assertThat(read(afterJdbc("update Item set name = 'own'", VerifyTest::name)))
                .isEqualTo("own");
        factory.inTransaction(session -> {
            session.setProperty("jakarta.persistence.cache.storeMode", CacheStoreMode.BYPASS);
            assertThat(name(session)).isEqualTo("own");
        });
        Function<Session, ?> arbitrary = query("select name from Item order by color limit 1");
        warm(arbitrary);
        String before = read(arbitrary);
        sql("update Item set name = name || '!'");
        assertThat(read(arbitrary)).isNotEqualTo(before);

        CacheReport report = CacheReport.of(factory);
        assertThat(report.wrongHits()).isZero();
        assertThat(report.unverifiedHits(report.role(Item.class.getName()).orElseThrow()))
                .isEqualTo(Map.of("own-write", 1L, "cache-mode", 1L));
        try (LogLines log = new LogLines(SessionFactoryCache.class.getName())) {
            factory.close();
            assertThat(String.join("\n", log.all())).contains("Trial: 0 of", "varying-result 3");
        }
    }

    @Test
    void anotherOrderIsNoDifference() {
        open(local, Map.of(PREFIX + "on-wrong-hit", "throw"));
        Function<Session, ?> tied = query("select name from Item order by color");
        warm(VerifyTest::notes);
        warm(tied);
        sql(
                "update Order_notes set notes = case notes when 'first' then 'second' else 'first' end; update Item set id = 3 - id");
        assertThat(read(VerifyTest::notes)).isEqualTo("[first, second]");
        assertThat(read(tied)).isEqualTo("[rice, tea]");
    }

    @Test
    void joinedElementsAreComparedAndSoIsTheirOrderUnlessTheyAreTied() {
        open(local, Map.of());
        sql("update Item set vault = 1");
        Function<Session, ?> first =
                session -> session.find(Vault.class, 1L).items.get(0).id;
        warm(first);
        assertThat(read(first)).isEqualTo("2");
        sql("update Item set name = 'tea'");
        assertThat(read(first)).isEqualTo("1");
        assertThat(wrongRoles()).containsExactly(Item.class.getName());
        factory.getCache().evictCollectionData();
        warm(first);
        sql("update Item set name = 'oil' where id = 2");
        assertThat(read(first)).isEqualTo("2");
        assertThat(wrongRoles()).contains(Vault.class.getName() + ".items");
    }

    private List<String> wrongRoles() {
        return RoleUses.of(store).now().stream()
                .filter(use -> use.wrongHits() > 0)
                .map(RoleUse::role)
                .toList();
    }

    @Test
    void aShareOfHitsReadsTheDatabase() {
        open(local, Map.of(PREFIX + "verify", "25%"));
        long selects = Databases.selects(factory, () -> IntStream.range(0, 400).forEach(i -> read(VerifyTest::name)));
        assertThat(selects).isBetween(40L, 170L).isEqualTo(count(RoleUse::verifiedHits));
        assertThat(count(RoleUse::hits)).isEqualTo(400);
    }

    @Test
    void aShareNeedsItsUnit() {
        for (String share : List.of("1", "0.1", "101%", "-1%", "NaN%", "true", "")) {
            assertThatThrownBy(() -> RegionSettings.of(Map.of(PREFIX + "verify", share)))
                    .hasMessageContaining("such as 0.1%");
        }
        assertThat(RegionSettings.of(Map.of(PREFIX + "verify", "0.1%")).verify().share())
                .isEqualTo(0.001);
        assertThat(RegionSettings.of(Map.of(PREFIX + "verify", "off")).verify().isEnabled())
                .isFalse();
    }
}
