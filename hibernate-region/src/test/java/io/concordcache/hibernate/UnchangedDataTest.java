package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.hibernate.LockMode;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that changes no cached data succeeds in an outage, and causes no puts or misses. */
@WithoutReadTimeout
@Tag("slow")
class UnchangedDataTest {
    private final OutageStore store = new OutageStore(new LocalStore(System::currentTimeMillis));
    private final Databases database = new Databases();

    @ParameterizedTest
    @ValueSource(strings = {"fail", "outbox", "degrade"})
    void refreshesAndPessimisticLocksSucceedInAnOutage(String policy) {
        try (SessionFactory factory = database.open(Map.of(
                "hibernate.cache.concord.store",
                store,
                "hibernate.cache.concord.on-unavailable",
                policy,
                "hibernate.cache.concord.time-to-live",
                "1h"))) {
            factory.inTransaction(session -> session.persist(new Item(1, "old")));
            factory.inTransaction(session ->
                    session.doWork(connection -> connection.createStatement().execute("update Item set name = 'new'")));
            store.startOutage();

            factory.inTransaction(session -> session.refresh(session.find(Item.class, 1L)));
            factory.inSession(session -> session.refresh(session.find(Item.class, 1L)));
            factory.inStatelessTransaction(session -> session.refresh(Stateless.get(session, Item.class, 1L)));
            factory.inTransaction(session -> session.lock(session.find(Item.class, 1L), LockMode.PESSIMISTIC_WRITE));
            factory.inTransaction(session -> session.createNativeQuery(
                            "/* update check */ select id from Item for\n update nowait", Long.class)
                    .list());
            factory.inTransaction(session ->
                    session.find(Item.class, 1L, jakarta.persistence.LockModeType.PESSIMISTIC_WRITE, Map.of()));

            store.endOutage();
            await().until(() -> selects(
                            factory,
                            () -> factory.inSession(session -> assertThat(session.find(Item.class, 1L).name)
                                    .isEqualTo("new")))
                    == 0);
        }
    }

    @Test
    void writesToAnExcludedTableDoNotNeedTheStore() {
        try (SessionFactory factory = database.open(
                Map.of(
                        "hibernate.cache.concord.store",
                        store,
                        "hibernate.cache.concord.query-excluded-tables",
                        "Meeting"),
                Item.class,
                EncodingsTest.Meeting.class)) {
            for (int i = 0; i < 3; i++) {
                assertThat(query(factory, "from Meeting")).isEmpty();
            }
            store.startOutage();

            factory.inTransaction(session -> session.persist(new EncodingsTest.Meeting()));

            assertThatThrownBy(() -> factory.inTransaction(session -> session.persist(new Item(1, "one"))))
                    .hasStackTraceContaining("must be rolled back");
            store.endOutage();
            await().until(() -> selects(factory, () -> query(factory, "from Item")) == 0);
            assertThat(query(factory, "from Meeting")).hasSize(1);
        }
    }

    private static List<?> query(SessionFactory factory, String hql) {
        return factory.fromSession(session -> session.createSelectionQuery(hql, Object.class)
                .setCacheable(true)
                .list());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unwrittenTablesCostOneMissAndACommittedEntityIsNotPutAgain(boolean isClient) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1);
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
                SessionFactory factory = database.open(
                        Map.of("hibernate.cache.concord.store", isClient ? client : cluster.store("m1")))) {
            String fiveTables = "select a.id from Item a, VersionedItem b, LooseItem c, Order d, Fact e";
            assertThat(selects(factory, () -> IntStream.range(0, 12).forEach(i -> query(factory, fiveTables))))
                    .isOne();

            factory.inTransaction(session -> session.persist(new Item(1, "one")));
            assertThat(query(factory, "from Item")).hasSize(1);
            assertThat(factory.getStatistics().getSecondLevelCachePutCount()).isOne();
        }
    }
}
