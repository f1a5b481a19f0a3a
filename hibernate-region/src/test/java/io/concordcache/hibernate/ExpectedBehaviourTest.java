package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import jakarta.persistence.Cacheable;
import jakarta.persistence.ColumnResult;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.SqlResultSetMapping;
import jakarta.persistence.Tuple;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.query.NativeQuery;
import org.hibernate.type.StandardBasicTypes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests behaviour that users of other caches and Hibernate's own tests expect, on a member, where writes are
 * asynchronous.
 */
@Tag("slow")
class ExpectedBehaviourTest {
    private static final int MANY = 100;

    private final Databases database = new Databases();
    private final List<SessionFactory> opened = new ArrayList<>();
    private MemberStore store;

    @Entity(name = "Product")
    @Cacheable
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @SqlResultSetMapping(
            name = "numbered",
            columns = {@ColumnResult(name = "id", type = Long.class), @ColumnResult(name = "name")})
    static class Product {
        @Id
        long id;

        String name;

        Product() {}

        Product(long id, String name) {
            this.id = id;
            this.name = name;
        }

        @Override
        public String toString() {
            return id + " " + name;
        }
    }

    @BeforeEach
    void start() {
        store = MemberStore.start(MemberSettings.memory());
    }

    @AfterEach
    void close() {
        opened.forEach(SessionFactory::close);
        store.close();
    }

    private SessionFactory open(Databases of, Map<String, ?> more, Class<?>... entities) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.cache.region.factory_class", "concord");
        SessionFactory factory = of.open(settings, entities);
        opened.add(factory);
        return factory;
    }

    private SessionFactory open() {
        return open(database, Map.of("hibernate.cache.concord.store", store), Product.class, Item.class, Order.class);
    }

    private static void persist(SessionFactory factory, int count) {
        factory.inTransaction(session -> {
            for (long id = 1; id <= count; id++) {
                session.persist(new Product(id, "tea"));
            }
        });
    }

    private static String name(SessionFactory factory, long id) {
        return factory.fromSession(session -> session.find(Product.class, id).name);
    }

    @Test
    void factoriesWithoutAUriShareNothing() {
        SessionFactory shop = open(new Databases(), Map.of(), Product.class);
        SessionFactory stock = open(new Databases(), Map.of(), Product.class);
        shop.inTransaction(session -> session.persist(new Product(1, "of shop")));
        stock.inSession(session -> assertThat(session.find(Product.class, 1L)).isNull());
        stock.inTransaction(session -> session.persist(new Product(1, "of stock")));
        for (int round = 0; round < 2; round++) {
            assertThat(name(shop, 1)).isEqualTo("of shop");
            assertThat(name(stock, 1)).isEqualTo("of stock");
        }
        assertThat(selects(shop, () -> name(shop, 1))).isZero();
    }

    /** A variant of a native query for products. */
    private record Native(String name, Function<Session, NativeQuery<?>> make) {
        private static final String ALL = "select id, name from Product order by id";

        List<String> list(SessionFactory factory) {
            return factory.fromSession(session ->
                    make.apply(session).addSynchronizedEntityClass(Product.class).setCacheable(true).list().stream()
                            .map(Native::text)
                            .toList());
        }

        private static String text(Object row) {
            Object shown = row instanceof Tuple tuple ? tuple.toArray() : row;
            return shown instanceof Object[] parts ? parts[0] + " " + parts[1] : shown.toString();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Native> natives() {
        return Stream.of(
                new Native("entity", session -> session.createNativeQuery(Native.ALL, Product.class)),
                new Native(
                        "scalar",
                        session -> session.createNativeQuery(
                                "select id || ' ' || name from Product order by id", String.class)),
                new Native("array", session -> session.createNativeQuery(Native.ALL, Object[].class)),
                new Native(
                        "addScalar",
                        session -> session.createNativeQuery(Native.ALL, Object[].class)
                                .addScalar("id", StandardBasicTypes.LONG)
                                .addScalar("name", StandardBasicTypes.STRING)),
                new Native("mapping", session -> session.createNativeQuery(Native.ALL, "numbered", Object[].class)),
                new Native("tuple", session -> session.createNativeQuery(Native.ALL, Tuple.class)));
    }

    @ParameterizedTest
    @MethodSource("natives")
    void resultsOfNativeQueriesAreCachedUntilTheirTableChanges(Native query) {
        SessionFactory a = open();
        SessionFactory b = open();
        persist(a, 2);
        await().until(() -> selects(a, () -> assertThat(query.list(a)).containsExactly("1 tea", "2 tea")) == 0);
        assertThat(selects(b, () -> assertThat(query.list(b)).containsExactly("1 tea", "2 tea")))
                .isZero();
        b.inTransaction(session -> session.find(Product.class, 2L).name = "milk");
        assertThat(query.list(a)).containsExactly("1 tea", "2 milk");
        assertThat(query.list(b)).containsExactly("1 tea", "2 milk");
    }

    @Test
    void queriesDoNotPutCachedEntitiesAgain() {
        SessionFactory factory = open();
        persist(factory, MANY);
        long before = store.metrics().commit().commands();
        for (int i = 0; i < 10; i++) {
            factory.inSession(session -> assertThat(session.createSelectionQuery("from Product", Product.class)
                            .list())
                    .hasSize(MANY));
        }
        assertThat(store.metrics().commit().commands() - before).isLessThan(MANY);
    }

    @Test
    void refreshModeOverwritesCachedEntities() {
        SessionFactory factory = open();
        persist(factory, 1);
        assertRefreshOverwrites(factory);
    }

    private static void assertRefreshOverwrites(SessionFactory factory) {
        factory.inTransaction(session -> Databases.updateUnseen(session, "update Product set name = 'outside'"));
        assertThat(name(factory, 1)).isEqualTo("tea");
        factory.inSession(session -> {
            session.setCacheMode(CacheMode.REFRESH);
            assertThat(session.createSelectionQuery("from Product", Product.class)
                            .list())
                    .hasSize(1);
        });
        assertThat(name(factory, 1)).isEqualTo("outside");
    }

    @Test
    void aJustLoadedEntityIsAHit() {
        SessionFactory factory = open();
        persist(factory, MANY);
        factory.getCache().evictAllRegions();
        for (long each = 1; each <= MANY; each++) {
            long id = each;
            assertThat(selects(factory, () -> name(factory, id))).isEqualTo(1);
            assertThat(selects(factory, () -> name(factory, id)))
                    .as("second read of %s", id)
                    .isZero();
        }
    }

    /** A store that delays the puts of loaded values. */
    private static final class DelayedPutStore extends ForwardingStore {
        private static final Executor LATER = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

        DelayedPutStore(CacheStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<List<Outcome>> submit(Command command) {
            return command instanceof LoadCommand.PutFromLoad
                    ? CompletableFuture.runAsync(() -> {}, LATER).thenCompose(now -> super.submit(command))
                    : super.submit(command);
        }
    }

    @Test
    void aReadWaitsForAnInFlightPut() {
        SessionFactory factory =
                open(database, Map.of("hibernate.cache.concord.store", new DelayedPutStore(store)), Product.class);
        persist(factory, 1);
        factory.getCache().evictAllRegions();
        assertThat(selects(factory, () -> name(factory, 1))).isEqualTo(1);
        assertThat(selects(factory, () -> name(factory, 1))).isZero();
        assertRefreshOverwrites(factory);
    }

    @Test
    void anIdOfAnyNumericTypeFindsTheEntry() {
        SessionFactory factory = open();
        persist(factory, 2);
        factory.inTransaction(session -> {
            Order order = new Order(1, "A-1");
            order.notes.add("first");
            session.persist(order);
        });
        factory.inSession(
                session -> assertThat(session.find(Order.class, 1L).notes).hasSize(1));
        assertThat(factory.getCache().contains(Product.class, 1)).isTrue();
        factory.getCache().evict(Product.class, 1);
        assertThat(factory.getCache().contains(Product.class, 1L)).isFalse();
        assertThat(factory.getCache().contains(Product.class, 2L)).isTrue();
        String notes = Order.class.getName() + ".notes";
        await().until(() -> factory.getCache().containsCollection(notes, 1L));
        factory.getCache().evictCollectionData(notes, 1);
        assertThat(factory.getCache().containsCollection(notes, 1L)).isFalse();
    }

    @Test
    void removingAReferenceDoesNotLoadTheEntity() {
        SessionFactory factory = open();
        persist(factory, 2);
        assertThat(selects(
                        factory,
                        () -> factory.inTransaction(
                                session -> session.remove(session.getReference(Product.class, 1L)))))
                .as("only the delete statement")
                .isEqualTo(1);
        factory.inSession(session -> assertThat(session.find(Product.class, 1L)).isNull());
        assertThat(name(factory, 2)).isEqualTo("tea");
    }

    @Test
    void insertThenRefreshCachesTheDatabaseState() {
        SessionFactory factory = open();
        factory.inTransaction(session -> {
            Product product = new Product(1, "tea");
            session.persist(product);
            session.flush();
            // Simulates a trigger, which neither Hibernate nor the cache sees.
            try (Statement statement = DriverConnections.of(
                            ConnectionObserver.connectionOf((SharedSessionContractImplementor) session))
                    .createStatement()) {
                statement.executeUpdate("update Product set name = 'green tea' where id = 1");
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
            session.refresh(product);
            session.persist(new Product(2, "coffee"));
            session.flush();
            session.refresh(session.find(Product.class, 2L));
            session.find(Product.class, 2L).name = "mocha";
        });
        assertThat(selects(factory, () -> {
                    assertThat(name(factory, 1)).isEqualTo("green tea");
                    assertThat(name(factory, 2)).isEqualTo("mocha");
                }))
                .as("both are hits")
                .isZero();
    }
}
