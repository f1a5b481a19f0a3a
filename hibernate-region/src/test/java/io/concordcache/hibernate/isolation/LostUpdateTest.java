package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Jta;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.metrics.MissReason;
import java.io.IOException;
import java.sql.Connection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.hibernate.Session;
import org.hibernate.query.MutationQuery;
import org.hibernate.query.SynchronizeableQuery;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** MariaDB's {@code innodb_snapshot_isolation} refuses a write to a row that has changed since the transaction's first read. */
@Tag("system")
class LostUpdateTest extends WalletFixture {
    private static final String REFUSAL = "Record has changed since last read";

    private DatabaseServer server;

    @BeforeAll
    void takeServer() throws IOException {
        server = SharedServers.take(Database.MARIADB);
    }

    private String createDatabase() {
        return server.createDatabase()
                + "&transactionIsolation=REPEATABLE-READ&sessionVariables=innodb_snapshot_isolation=ON";
    }

    private void openWith(Map<String, ?> extra) {
        open(createDatabase(), extra);
    }

    private void deposit() {
        other.inTransaction(session -> session.find(Wallet.class, 1L).balance += 10);
    }

    private void assertRefused(Object name, Runnable transaction) {
        assertThat(catchThrowable(transaction::run)).as("%s", name).hasStackTraceContaining(REFUSAL);
    }

    private void assertRefusedAfter(Consumer<Session> start, Read read) {
        warm(read::in);
        assertRefused(
                read,
                () -> node.inTransaction(session -> {
                    start.accept(session);
                    Wallet wallet = read.in(session);
                    deposit();
                    wallet.balance += 1;
                }));
    }

    private static int balance(Session session) {
        return session.createSelectionQuery("select balance from Wallet where id = 1", Integer.class)
                .setReadOnly(true)
                .setCacheable(true)
                .getSingleResult();
    }

    private static Ledger ledger(Session session) {
        return session.createSelectionQuery("from Ledger", Ledger.class)
                .setCacheable(true)
                .getSingleResult();
    }

    @Test
    void eachKindOfFirstReadFixesTheSnapshot() {
        openWith(Map.of());
        for (Read read : Read.values()) {
            assertRefusedAfter(session -> {}, read);
        }

        warm(session -> assertThat(session.find(Till.class, 1L).drawers).isNotEmpty());
        assertRefused(
                "values",
                () -> node.inTransaction(session -> {
                    List<Integer> drawers = session.find(Till.class, 1L).drawers;
                    int before = drawers.get(0);
                    other.inTransaction(
                            second -> second.find(Till.class, 1L).drawers.set(0, before + 10));
                    drawers.set(0, before + 1);
                }));

        warm(LostUpdateTest::ledger);
        assertRefused(
                "query of an uncached entity",
                () -> node.inTransaction(session -> {
                    Ledger ledger = ledger(session);
                    other.inTransaction(second -> second.find(Ledger.class, 1L).balance += 10);
                    ledger.balance += 1;
                }));

        warm(LostUpdateTest::balance);
        assertRefused(
                "read-only query",
                () -> node.inTransaction(session -> {
                    int before = balance(session);
                    deposit();
                    session.createMutationQuery("update Wallet set balance = ?1 where id = 1")
                            .setParameter(1, before + 1)
                            .executeUpdate();
                }));

        warm(Read.FIND::in);
        assertRefused(
                "stateless",
                () -> node.inStatelessTransaction(session -> {
                    Wallet wallet = Stateless.get(session, Wallet.class, 1L);
                    deposit();
                    wallet.balance += 1;
                    session.update(wallet);
                }));
    }

    @Test
    void aQueryThatReadsNoTableFixesNoSnapshot() {
        openWith(Map.of());
        for (String hql : List.of(
                "select 1",
                "select count(*) from Ledger where 1 = 0",
                "select count(*) > 0 from Ledger where 1 = 0",
                "select coalesce(max(balance), 0) + 1 from Ledger where 1 = 0",
                "select d.n + 1 from (select count(*) as n from Ledger where 1 = 0) d",
                "from Ledger where 1 = 0")) {
            assertRefusedAfter(
                    session -> session.createSelectionQuery(hql, Object.class).list(), Read.FIND);
        }
    }

    @Test
    void aVersionDoesNotProtectWhatIsExcludedFromIt() {
        openWith(Map.of());
        node.inTransaction(session -> session.persist(new Counter()));
        warm(session -> session.find(Counter.class, 0L));

        assertRefused(
                "excluded",
                () -> node.inTransaction(session -> {
                    Counter counter = session.find(Counter.class, 0L);
                    other.inTransaction(second -> second.find(Counter.class, 0L).visits += 10);
                    counter.visits += 1;
                }));
    }

    @Test
    void onlyTheFirstReadMissesAndTheReportSaysWhy() {
        openWith(Map.of());
        Consumer<Session> page = session -> {
            balance(session);
            EnumSet.complementOf(EnumSet.of(Read.MULTI_LOAD)).forEach(read -> read.in(session));
        };
        warm(page);
        assertThat(selects(page)).as("a page that begins with a cached result").isZero();

        for (Read read : EnumSet.complementOf(EnumSet.of(Read.QUERY))) {
            warm(read::in);
            Map<String, RoleUse> before = uses();
            assertThat(selects(session -> {
                        read.in(session);
                        page.accept(session);
                    }))
                    .as("%s", read)
                    .isOne();
            assertThat(uses().values().stream()
                            .flatMap(use -> use.since(before.getOrDefault(use.role(), use)).misses().keySet().stream()))
                    .as("%s", read)
                    .containsOnly(MissReason.BYPASSED_ISOLATION.label());
        }
    }

    private Map<String, RoleUse> uses() {
        return CacheReport.of(node).roles().stream().collect(Collectors.toMap(RoleUse::role, use -> use));
    }

    @Test
    void aVersionDoesNotProtectAgainstSqlThatKeepsIt() {
        openWith(Map.of());
        warm(session -> session.find(Holder.class, 1L));

        assertRefused(
                "versioned",
                () -> node.inTransaction(session -> {
                    Holder holder = session.find(Holder.class, 1L);
                    other.inTransaction(
                            second -> second.createNativeMutationQuery("update Holder set spare_id = 1 where id = 1")
                                    .executeUpdate());
                    holder.main = null;
                }));
    }

    @Test
    void immutableEntitiesKeepTheirHits() {
        openWith(Map.of());
        Consumer<Session> read = session -> session.find(Till.class, 1L);
        warm(read);
        warm(Read.FIND::in);

        assertThat(selects(read)).isZero();
        assertRefusedAfter(read, Read.FIND);
    }

    @Test
    void theTransactionsOwnLevelCounts() {
        openWith(Map.of("hibernate.connection.isolation", Connection.TRANSACTION_READ_COMMITTED));
        warm(Read.FIND::in);
        assertThat(selects(Read.FIND::in)).isZero();

        assertRefusedAfter(
                session -> {
                    MutationQuery set =
                            session.createNativeMutationQuery("set transaction isolation level repeatable read");
                    ((SynchronizeableQuery) set).addSynchronizedQuerySpace("none");
                    set.executeUpdate();
                },
                Read.FIND);
    }

    @Test
    void aJtaTransactionFixesItsSnapshot() {
        String url = createDatabase();
        open(
                url,
                Map.of(
                        "hibernate.transaction.coordinator_class", "jta",
                        "hibernate.transaction.jta.platform", "JBossTS",
                        "hibernate.connection.provider_class", new Jta.Connections(url)));
        warm(Read.FIND::in);

        assertRefused(
                "JTA",
                () -> node.inTransaction(session -> {
                    Wallet wallet = Read.FIND.in(session);
                    CompletableFuture.runAsync(this::deposit).join();
                    wallet.balance += 1;
                    session.flush();
                }));
    }

    @Test
    void theSettingRestoresAllHits() {
        openWith(Map.of("hibernate.cache.concord.isolation", "ignore"));
        warm(Read.FIND::in);

        assertThat(selects(Read.FIND::in)).isZero();
    }
}
