package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.store.StoreFailures;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.settings.StoreSettings;
import io.concordcache.raft.store.CacheStore;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests values and keys that exceed the limits of a single-node store. */
class TooLargeTest {
    private static final String STORE = "concord:local?cluster.name=too-large&limits.value=1KB&limits.key=200";
    private static final String LONG = "x".repeat(250);

    private final Databases database = new Databases();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Logger logger = Logger.getLogger(StoreFailures.class.getName());
    private SessionFactory a;

    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            if (record.getLevel().intValue() >= Level.WARNING.intValue()) {
                warnings.add(new java.util.logging.SimpleFormatter().formatMessage(record));
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void open() {
        logger.addHandler(handler);
        a = database.open(
                Map.of("hibernate.cache.region.factory_class", "concord", "hibernate.cache.concord.uri", STORE));
    }

    @AfterEach
    void close() {
        a.close();
        logger.removeHandler(handler);
    }

    private String name(long id) {
        return a.fromSession(session -> session.find(Item.class, id).name);
    }

    @Test
    void aLargeValueIsNotCachedAndIsLoggedOncePerRegion() {
        String large = "y".repeat(255);
        a.inTransaction(session -> session.createNativeMutationQuery("alter table Item alter column name varchar(2000)")
                .executeUpdate());
        a.inTransaction(session -> {
            session.persist(new Item(1, large.repeat(6)));
            session.persist(new Item(2, "small"));
        });
        assertThat(selects(a, () -> assertThat(name(2)).isEqualTo("small"))).isZero();
        assertThat(selects(a, () -> assertThat(name(1)).startsWith("yyy"))).isEqualTo(1);
        assertThat(selects(a, () -> assertThat(name(1)).startsWith("yyy"))).isEqualTo(1);
        assertThat(warnings).singleElement().asString().contains(Item.class.getName(), "1024", "limits.value");
    }

    @Test
    void theLengthOfItsSqlDoesNotKeepAQueryOutOfTheCache() {
        a.inTransaction(session -> session.persist(new Item(1, LONG + "1")));
        Function<String, List<Long>> ids = name -> a.fromSession(
                session -> session.createSelectionQuery("select id from Item where name = '" + name + "'", Long.class)
                        .setCacheable(true)
                        .list());
        assertThat(ids.apply(LONG + "1")).containsExactly(1L);
        assertThat(ids.apply(LONG + "2")).isEmpty();
        assertThat(selects(a, () -> assertThat(ids.apply(LONG + "1")).containsExactly(1L)))
                .isZero();
        assertThat(selects(a, () -> assertThat(ids.apply(LONG + "2")).isEmpty()))
                .isZero();
    }

    /** A key that is too large cannot be locked, but the transaction must still commit. */
    @Test
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    void aKeyThatIsTooLargeLocksItsRegion() {
        a.inTransaction(session -> {
            session.persist(new Order(1, LONG));
            session.persist(new Order(2, "short"));
        });
        for (String number : List.of(LONG, "short")) {
            assertThat(a.<Long>fromSession(
                            session -> session.bySimpleNaturalId(Order.class).load(number).id))
                    .isEqualTo(number.equals(LONG) ? 1 : 2);
        }
        a.inTransaction(session -> session.find(Order.class, 2L).number = LONG + "2");
        a.inSession(session -> {
            assertThat(session.bySimpleNaturalId(Order.class).load("short")).isNull();
            assertThat(session.bySimpleNaturalId(Order.class).load(LONG + "2").id)
                    .isEqualTo(2);
        });
    }

    @Test
    void aKeyThatIsTooLargeLocksItsRegionAfterThatWasDestroyed() {
        a.inTransaction(session -> session.persist(new Order(1, "short")));
        URI uri = URI.create(STORE);
        StoreSettings settings = SettingsLoader.ofThisProcess()
                .load(uri, getClass().getClassLoader(), null)
                .node();
        try (NodeRegistry.Node node = NodeRegistry.open(uri, settings)) {
            CacheStore store = node.store();
            assertThat(store.caches()).isNotEmpty();
            a.inTransaction(session -> {
                session.find(Order.class, 1L).number = LONG;
                store.caches().forEach(region -> store.execute(new ControlCommand.DestroyCache(region.id())));
            });
        }
        assertThat(a.<String>fromSession(session -> session.find(Order.class, 1L).number))
                .isEqualTo(LONG);
    }
}
