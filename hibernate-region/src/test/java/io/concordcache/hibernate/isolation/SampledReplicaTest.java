package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.raft.store.RoleUse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.fixture.ListedProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Below 100%, a sample gives no older answer than the hit that it replaces. The replica is a copy that never catches up. */
@Tag("each-version")
@Tag("slow")
class SampledReplicaTest extends WalletFixture {
    private static final class Router extends ListedProvider {
        private static final long serialVersionUID = 1;

        private final String primary = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        private final String replica = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        private volatile boolean usesReplica;
        private final int isolation;

        Router(int isolation) {
            this.isolation = isolation;
        }

        @Override
        protected Connection connect() throws SQLException {
            Connection connection = DriverManager.getConnection(usesReplica ? replica : primary);
            connection.setTransactionIsolation(isolation);
            return connection;
        }

        @Override
        public void closeConnection(Connection connection) throws SQLException {
            connection.close();
        }

        @Override
        public boolean supportsAggressiveRelease() {
            return false;
        }
    }

    private Router router;

    private void openWithReplica(Path directory, int isolation, Map<String, ?> extra) {
        router = new Router(isolation);
        Map<String, Object> settings = new HashMap<>(extra);
        settings.put("hibernate.connection.provider_class", router);
        settings.put(VerifiedHits.SETTING, "99.9999999%");
        open(router.primary, settings);
        Path script = directory.resolve("copy.sql");
        DatabaseServer.execute(router.primary, "script to '" + script + "'");
        DatabaseServer.execute(router.replica, "runscript from '" + script + "'");
    }

    private <T> T onReplica(Function<Session, T> read) {
        router.usesReplica = true;
        try (Session session = node.openSession()) {
            session.setDefaultReadOnly(true);
            return read.apply(session);
        } finally {
            router.usesReplica = false;
        }
    }

    /** Repeats a read on the primary until it has hits, and no misses. */
    private void warmWithSamples(Consumer<Session> read) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(2)).until(() -> {
            long verified = verified();
            long misses = misses();
            node.inTransaction(read::accept);
            return verified() > verified && misses() == misses;
        });
    }

    private long verified() {
        return VerifiedHits.of(List.of(node)).verified();
    }

    private long misses() {
        return CacheReport.of(node).roles().stream()
                .mapToLong(RoleUse::totalMisses)
                .sum();
    }

    private void deposit() {
        other.inTransaction(session -> session.find(Wallet.class, 1L).balance += 10);
    }

    @Test
    void aYoungEntryIsSampledOnlyOnThePrimary(@TempDir Path directory) {
        openWithReplica(directory, Connection.TRANSACTION_READ_COMMITTED, Map.of());
        deposit();
        other.inTransaction(session -> session.find(Till.class, 1L).drawers.set(0, 110));
        Map<String, Function<Session, Integer>> reads = new HashMap<>();
        reads.put("values", session -> session.find(Till.class, 1L).drawers.get(0));
        for (Read each : Read.values()) {
            reads.put(each.name(), session -> each.in(session).balance);
        }
        reads.values()
                .forEach(read -> warmWithSamples(
                        session -> assertThat(read.apply(session)).isNotNull()));

        Map<String, Integer> balances = new HashMap<>();
        reads.forEach((name, read) -> balances.put(name, onReplica(read)));

        assertThat(balances.values()).as("%s", balances).containsOnly(110);
    }

    /** With so short a lag, all entries are old. */
    @Test
    void anOldEntryIsSampledUnlessItsLoadReadsOtherEntries(@TempDir Path directory) {
        openWithReplica(
                directory, Connection.TRANSACTION_READ_COMMITTED, Map.of("hibernate.cache.concord.replica-lag", "1ms"));
        List<Read> indirect = List.of(Read.NATURAL_ID, Read.ASSOCIATION, Read.COLLECTION);
        indirect.forEach(read -> warmWithSamples(read::in));
        node.getCache().evict(Bank.class, 1L);
        warmWithSamples(session -> session.find(Bank.class, 1L)); // now the youngest entry
        Map<String, VerifiedHits> before = VerifiedHits.byRole(node);
        String bank = Bank.class.getName();

        await().pollInSameThread().pollInterval(Duration.ofMillis(2)).until(() -> {
            node.getCache().evict(Till.class, 1L); // advances the store's clock
            indirect.forEach(read -> onReplica(read::in));
            return !VerifiedHits.byRole(node).get(bank).equals(before.get(bank));
        });

        Map<String, VerifiedHits> after = VerifiedHits.byRole(node);
        assertThat(List.of(Wallet.class.getName() + "##NaturalId", Holder.class.getName(), bank + ".wallets"))
                .allSatisfy(role -> assertThat(after).containsEntry(role, before.get(role)));
    }

    /** The setting allows hits that are newer than the snapshot. */
    @Test
    void aSampleDoesNotReadOtherEntriesFromASnapshot(@TempDir Path directory) {
        openWithReplica(
                directory,
                Connection.TRANSACTION_REPEATABLE_READ,
                Map.of("hibernate.cache.concord.isolation", "ignore"));
        warmWithSamples(Read.ASSOCIATION::in);

        node.inTransaction(session -> {
            session.createSelectionQuery("select sum(balance) from Wallet", Long.class)
                    .getSingleResult();
            deposit();
            assertThat(Read.ASSOCIATION.in(session).balance).isEqualTo(110);
        });
    }
}
