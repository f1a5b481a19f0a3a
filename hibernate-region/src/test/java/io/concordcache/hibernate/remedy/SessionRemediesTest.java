package io.concordcache.hibernate.remedy;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.metrics.MissReason;
import jakarta.persistence.Entity;
import jakarta.persistence.OneToMany;
import java.time.LocalDateTime;
import java.util.List;
import java.util.TimeZone;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the remedies for the ways in which sessions read and write. */
@Tag("slow")
class SessionRemediesTest extends RemedyFixture {
    private static final String BY_ID = "select amount from Parent where id = :id";

    /** A miss becomes {@code locked} only if its load is refused before the next report. Counting the entries waits for the loads. */
    private Runnable awaitingLoads(Runnable workload) {
        return () -> {
            workload.run();
            factory.getStatistics().getDomainDataRegionStatistics(entity()).getElementCountInMemory();
        };
    }

    @Test
    @Follows(MissReason.LOCKED)
    void doNotCacheContendedRows() {
        Runnable workload = () -> factory.inTransaction(reader -> {
            factory.inTransaction(writer -> writer.createSelectionQuery("from Parent", Product.class)
                    .list()
                    .forEach(each -> each.amount = newAmount()));
            readIn(reader);
        });
        settings.put("hibernate.cache.default_cache_concurrency_strategy", "nonstrict-read-write");
        deploy(Product.class);
        assertAdvised(entity(), awaitingLoads(workload));

        stopCaching();
        assertNothingLost(entity(), workload);
    }

    @Test
    void loadsWithinTheLagOfAReplicaAreNotContended() {
        deploy(Product.class);
        String replica = url;
        url = newDatabase();
        JdbcDataSource router = new JdbcDataSource();
        router.setURL(url);
        settings.put("hibernate.connection.datasource", router);
        set("replica-lag", "1h");
        settings.put("hibernate.cache.region_prefix", "routed");
        deploy(Product.class);
        factory.inTransaction(session -> session.createSelectionQuery("select id from Parent", Long.class)
                .list());

        router.setURL(replica);
        assertNotAdvised(
                entity(),
                MissReason.ABSENT,
                awaitingLoads(() -> factory.inTransaction(session -> {
                    session.setDefaultReadOnly(true);
                    readIn(session);
                })));
    }

    @Test
    @Follows(MissReason.OUTDATED)
    void doNotCacheQueriesOnABusyTable() {
        deploy(Product.class);
        Runnable editAll = () -> factory.inTransaction(session ->
                ids().forEach(id -> session.find(Product.class, id).amount = newAmount()));
        assertAdvised(QUERIES, () -> {
            editAll.run();
            query(BY_ID, true);
        });
        assertNothingLost(QUERIES, () -> {
            editAll.run();
            query(BY_ID, false);
        });
    }

    @Test
    @Follows(MissReason.BYPASSED_EXCLUDED_TABLE)
    void doNotCacheQueriesOnAnExcludedTable() {
        set("query-excluded-tables", "Parent");
        deploy(Product.class);
        assertAdvised(QUERIES, () -> query(BY_ID, true));
        assertNothingLost(QUERIES, () -> query(BY_ID, false));
    }

    @Test
    @Follows(MissReason.BYPASSED_ISOLATION)
    void useReadCommitted() {
        settings.put("hibernate.connection.isolation", "SERIALIZABLE");
        deploy(Product.class);
        assertAdvised(entity(), this::read);

        settings.put("hibernate.connection.isolation", "READ_COMMITTED");
        restart();
        assertCured(entity(), this::read);
    }

    @Entity(name = "Parent")
    static class Meeting extends Row {
        LocalDateTime begins;
    }

    @Test
    @Follows(MissReason.BYPASSED_SESSION)
    void useTheTimeZoneOfTheFactory() {
        deploy(Meeting.class);
        assertAdvised(entity(), () -> {
            try (Session session = factory.withOptions()
                    .jdbcTimeZone(TimeZone.getTimeZone("GMT+01:23"))
                    .openSession()) {
                readIn(session);
            }
        });
        assertCured(entity(), this::read);
    }

    @Entity(name = "Parent")
    @FilterDef(name = "open", defaultCondition = "amount is null", applyToLoadByKey = true)
    @Filter(name = "open")
    static class Project extends Row {
        @OneToMany(mappedBy = "parent")
        @Filter(name = "open")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Task> children;

        @Override
        void show() {
            assertThat(children).isNotEmpty();
        }
    }

    @Entity(name = "Child")
    static class Task extends ChildOf<Project> {}

    @Test
    @Follows(MissReason.BYPASSED_FILTER)
    void doNotEnableANeedlessFilter() {
        deploy(Project.class, Task.class);
        for (String role : List.of(entity(), children())) {
            assertAdvised(
                    role,
                    () -> factory.inTransaction(session -> {
                        session.enableFilter("open");
                        readIn(session);
                    }));
            assertCured(role, this::read);
        }
    }

    @Test
    void evictAfterPlainSql() {
        set("verify", "100%");
        deploy(Product.class);
        assertThat(adviceAfterHiddenWrites()).contains("evict");

        restart();
        assertHitsAreRight(readAfter(() -> {
            editBySql();
            factory.getCache().evict(Product.class, 1L);
        }));
    }
}
