package io.concordcache.hibernate.remedy;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.SqlChanges;
import io.concordcache.raft.store.metrics.MissReason;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the remedies for row-level security and for changes by plain SQL. */
@Tag("system")
class PostgresqlRemediesIT extends RemedyFixture {
    @BeforeEach
    void createDatabase() throws IOException {
        url = SharedServers.takePostgresql().createDatabase();
    }

    @Test
    @Follows(MissReason.BYPASSED_VISIBILITY)
    void ignoreRowLevelSecurityOrNameTheTenant() {
        deploy(Product.class);
        sql(
                "alter table Parent enable row level security, force row level security",
                "create policy positive on Parent using (id > 0)");
        restart();
        assertAdvised(entity(), this::read);
        logged("CurrentTenantIdentifierResolver", "row-level-security=ignore");

        set("row-level-security", "ignore");
        restart();
        assertCured(entity(), this::read);

        set("row-level-security", "respect");
        setTenant("a");
        restart();
        assertCured(entity(), this::read);
    }

    private void watchChanges() {
        set("sql-changes", "all");
        set("max-staleness", "1m");
    }

    private void awaitChanges() {
        SqlChanges.of(factory).awaitVisible();
    }

    @Test
    @Follows(MissReason.BYPASSED_SQL_CHANGES)
    void installTheTriggers() {
        deploy(Product.class);
        watchChanges();
        restart();
        assertAdvised(entity(), this::read);
        logged("concord_change", "create");

        sql(SqlChanges.of(factory).installScript());
        awaitChanges();
        assertCured(entity(), this::read);
    }

    @Test
    void readsWhileTheApplicationHoldsTheConnectionGetNoAdvice() {
        watchChanges();
        deploy(Product.class);
        awaitChanges();
        assertNotAdvised(
                entity(),
                MissReason.BYPASSED_OWN_WRITE,
                () -> factory.inTransaction(session -> session.doWork(connection -> readIn(session))));

        String hql = "select amount from Parent where id = :id";
        query(hql, true);
        assertNotAdvised(
                QUERIES,
                MissReason.BYPASSED_OWN_WRITE,
                () -> factory.inTransaction(session ->
                        session.doWork(connection -> ids().forEach(id -> session.createSelectionQuery(hql, Object.class)
                                .setParameter("id", id)
                                .setCacheRegion(QUERIES)
                                .setCacheable(true)
                                .list()))));
    }

    @Test
    @Follows(MissReason.CLEARED_PLAIN_SQL)
    void doNotCacheATableThatIsOftenReloaded() {
        watchChanges();
        deploy(Product.class);
        assertAdvised(entity(), readAfter(() -> {
            reload();
            awaitChanges();
        }));

        stopCaching();
        assertNothingLost(entity(), readAfter(this::reload));
    }

    private void reload() {
        sql("truncate Parent");
        insert("Parent(id)", "x", 1, PARENTS);
    }

    @Test
    void watchTheTablesThatPlainSqlChanges() {
        set("verify", "100%");
        deploy(Product.class);
        assertThat(adviceAfterHiddenWrites()).contains("sql-changes");

        watchChanges();
        deploy(Product.class);
        assertHitsAreRight(readAfter(() -> {
            editBySql();
            awaitChanges();
        }));
    }
}
