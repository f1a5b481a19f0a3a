package io.concordcache.hibernate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests session factories of one JVM that have a store each, as the application contexts of a test run do. */
@Tag("slow")
class PrivateStoresTest extends ShopFixture {
    private final List<SessionFactory> opened = new ArrayList<>();

    @BeforeEach
    void createDatabase() {
        url = newH2Url();
        createTables();
    }

    @AfterEach
    void close() {
        opened.forEach(SessionFactory::close);
    }

    private SessionFactory open(Map<String, ?> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.connection.url", url);
        settings.put("hibernate.hbm2ddl.auto", "none");
        settings.put("hibernate.cache.region.factory_class", "concord");
        opened.add(new Databases().open(settings, ENTITIES));
        return opened.getLast();
    }

    private void openBoth(Map<String, ?> settings) {
        writer = open(Map.of(JdbcObserver.PROPERTY, observer));
        reader = open(settings);
        restock();
    }

    private void raiseByHibernate() {
        writer.inTransaction(session -> session.find(Product.class, 1L).price++);
    }

    @Test
    void writesOfOneInvalidateTheOther() throws Exception {
        openBoth(Map.of());

        raiseByHibernate();
        assertNoNodeIsStale();

        writer.inTransaction(session -> session.find(Product.class, 2L).shelf = session.find(Shelf.class, 1L));
        assertNoNodeIsStale();

        jdbc(connection -> execute(connection, RAISE, 1L));
        assertNoNodeIsStale();

        reader.inTransaction(session -> session.remove(session.find(Product.class, 1L)));
        assertNoNodeIsStale();
    }

    @Test
    void factoriesOnOneStoreLockAWriteOnce() {
        Map<String, String> shared = Map.of("hibernate.cache.concord.uri", "concord:local");
        writer = open(shared);
        reader = open(shared);
        restock();

        raiseByHibernate();

        assertThat(isHit(reader, session -> session.find(Product.class, 1L))).isTrue();
        assertThat(price(reader)).isEqualTo(11);
    }

    @Test
    void aWriteToAnotherDatabaseEvictsNothing() throws Exception {
        reader = open(Map.of());
        writer = reader;
        restock();
        url = newH2Url();
        createTables();

        try (Connection other = observer.observe(DriverManager.getConnection(url))) {
            execute(other, "delete from Product");
        }

        assertThat(isHit(reader, ShopFixture::view)).isTrue();
    }

    @Test
    void aClosedFactoryIsNotRetained() {
        openBoth(Map.of());
        raiseByHibernate();
        WeakReference<SessionFactory> closed = new WeakReference<>(reader);
        opened.removeLast().close();
        reader = null;

        raiseByHibernate();

        eventually().until(() -> {
            System.gc();
            return closed.get() == null;
        });
    }
}
