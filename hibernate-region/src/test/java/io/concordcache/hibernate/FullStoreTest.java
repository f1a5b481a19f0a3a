package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static io.concordcache.raft.member.Ballast.LARGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.store.StoreFailures;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.Ballast;
import io.concordcache.raft.member.SmallStores;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.hibernate.CacheMode;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests sessions while the store has reached its budget and can evict nothing. */
@Timeout(120)
@WithoutReadTimeout
class FullStoreTest {
    private static final Fact.Id FACT = new Fact.Id("nz", 1);

    private final Databases database = new Databases();

    private SessionFactory factory;

    @Test
    void onASingleNode() throws IOException, SQLException {
        inACluster(StoreRole.SINGLE_NODE);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    void inACluster(StoreRole role) throws IOException, SQLException {
        try (SmallStores stores = new SmallStores(role)) {
            Ballast atStart = new Ballast(stores.store()).withoutReserve();
            try (SessionFactory opened = database.open(Map.of(
                    "hibernate.cache.region.factory_class", "concord",
                    "hibernate.cache.concord.store", stores.store(),
                    "hibernate.cache.concord.max-entries", "unlimited"))) {
                factory = opened;
                sql("alter table Item alter column name varchar(100000)");
                sql("alter table LooseItem alter column name varchar(100000)");
                sql("alter table Fact alter column text varchar(100000)");
                sql("insert into Item (id, name) values (1, 'old'), (2, 'old')");
                sql("insert into LooseItem (id, name) values (1, 'old')");
                assertThat(names()).containsOnly("old");
                atStart.close();
                await().until(() ->
                        stores.store().cache("hibernate:" + Fact.class.getName()) != null); // without being used
                awaitHits();
                commitsSucceedAndLeaveNothingStale(stores.store());
                awaitHits();
            }
        }
    }

    private void commitsSucceedAndLeaveNothingStale(CacheStore store) throws SQLException {
        await().until(() -> selects(factory, () -> nameOfSecond(CacheMode.NORMAL)) == 0);
        try (LogLines log = new LogLines(StoreFailures.class.getName())) {
            Ballast ballast = new Ballast(store);

            sql("update Item set name = '" + LARGE + "' where id = 2");
            assertThat(nameOfSecond(CacheMode.REFRESH)).isEqualTo(LARGE);
            assertThat(nameOfSecond(CacheMode.NORMAL)).as("after a refresh").isEqualTo(LARGE);

            factory.inTransaction(session -> {
                session.find(Item.class, 1L).name = LARGE;
                session.find(LooseItem.class, 1L).name = LARGE;
                session.persist(new Fact(FACT, LARGE));
            });
            for (int i = 0; i < 3; i++) {
                assertThat(selects(factory, () -> assertThat(names()).containsOnly(LARGE)))
                        .isEqualTo(3);
                assertThat(factory.<String>fromSession(session -> session.find(Fact.class, FACT).text))
                        .isEqualTo(LARGE);
            }
            assertThat(log.all()).hasSizeLessThan(3);
            ballast.close();
        }
    }

    private void awaitHits() {
        await().until(() -> selects(factory, this::names) == 0);
    }

    /** Covers a read-write entity, a nonstrict entity and a cached query. */
    private List<String> names() {
        return factory.fromSession(session -> List.of(
                session.find(Item.class, 1L).name,
                session.find(LooseItem.class, 1L).name,
                session.createSelectionQuery("select name from Item where id = 1", String.class)
                        .setCacheable(true)
                        .getSingleResult()));
    }

    private String nameOfSecond(CacheMode mode) {
        return factory.fromSession(
                session -> session.createSelectionQuery("select name from Item where id = 2", String.class)
                        .setCacheable(true)
                        .setCacheMode(mode)
                        .getSingleResult());
    }

    /** Runs a statement that bypasses Hibernate. */
    private void sql(String text) throws SQLException {
        try (Connection connection = DriverManager.getConnection(database.url());
                Statement statement = connection.createStatement()) {
            statement.execute(text);
        }
    }
}
