package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;

/** A value is served only for the database that it was read from. */
class DatabaseIdentityTest {
    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final Databases database = new Databases();

    private SessionFactory open(Databases on, Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.cache.concord.store", store);
        return on.open(settings, Item.class);
    }

    private static List<String> names(SessionFactory factory) {
        return factory.fromSession(session -> {
            Item item = session.find(Item.class, 1L);
            return List.of(
                    item == null ? "none" : item.name,
                    session.createSelectionQuery("select name from Item", String.class)
                            .setCacheable(true)
                            .list()
                            .toString());
        });
    }

    @Test
    void twoDatabasesOnOneRegionKeepTheirRowsAndWarn() {
        try (LogLines log = new LogLines("io.concordcache");
                SessionFactory one = open(database, Map.of());
                SessionFactory other = open(new Databases(), Map.of())) {
            other.inTransaction(session -> session.persist(new Item(1, "other")));
            one.inTransaction(session -> session.persist(new Item(1, "one")));

            other.inTransaction(session -> session.find(Item.class, 1L).color = Item.Color.GREEN);

            assertThat(names(one)).containsExactly("one", "[one]");
            assertThat(names(other)).containsExactly("other", "[other]");
            assertThat(log.all()).anyMatch(line -> line.contains("compete for region " + Item.class.getName()));
        }
    }

    @Test
    void theSettingReplacesTheReportedIdentity() {
        try (SessionFactory one = open(database, Map.of("hibernate.cache.concord.database", "shop"));
                SessionFactory same = open(new Databases(), Map.of("hibernate.cache.concord.database", "shop"));
                SessionFactory other = open(database, Map.of("hibernate.cache.concord.database", "copy"))) {
            one.inTransaction(session -> session.persist(new Item(1, "one")));

            assertThat(same.getCache().contains(Item.class, 1L)).isTrue();
            assertThat(other.getCache().contains(Item.class, 1L)).isFalse();
        }
    }

    @Test
    void schemaCreationClearsTheRegions() {
        for (int start = 0; start < 2; start++) {
            try (SessionFactory factory = open(database, Map.of("hibernate.hbm2ddl.auto", "create-drop"))) {
                assertThat(names(factory)).containsExactly("none", "[]");
                factory.inTransaction(session -> session.persist(new Item(1, "one")));
                assertThat(names(factory)).containsExactly("one", "[one]");
            }
        }
    }

    @Test
    void withoutMetadataAccessAtStartupTheCacheStartsLater() {
        try (SessionFactory factory = open(
                database,
                Map.of(
                        "hibernate.boot.allow_jdbc_metadata_access",
                        "false",
                        "hibernate.dialect",
                        "org.hibernate.dialect.H2Dialect"))) {
            factory.inTransaction(session -> session.persist(new Item(1, "one")));

            await().until(() -> selects(factory, () -> names(factory)) == 0);
        }
    }
}
