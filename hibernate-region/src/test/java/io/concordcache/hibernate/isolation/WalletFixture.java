package io.concordcache.hibernate.isolation;

import static org.awaitility.Awaitility.await;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import jakarta.persistence.Cacheable;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.OptimisticLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Two application nodes, and a wallet with a balance of 100 that each kind of cached read can reach. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
abstract class WalletFixture {
    @Entity(name = "Wallet")
    @NaturalIdCache
    static class Wallet {
        @Id
        long id;

        @NaturalId
        String code;

        int balance;
    }

    @Entity(name = "Holder")
    static class Holder {
        @Id
        long id;

        @Version
        int version;

        @ManyToOne
        Wallet main;

        @ManyToOne
        Wallet spare;
    }

    @Entity(name = "Bank")
    static class Bank {
        @Id
        long id;

        @Version
        int version;

        @OneToMany
        @JoinColumn(name = "bank_id")
        @Cache(usage = READ_WRITE)
        List<Wallet> wallets;
    }

    @Entity(name = "Till")
    @Immutable
    static class Till {
        @Id
        long id;

        @ElementCollection
        @CollectionTable(name = "Drawer", joinColumns = @JoinColumn(name = "till_id"))
        @OrderColumn(name = "place")
        @Column(name = "balance")
        @Cache(usage = READ_WRITE)
        List<Integer> drawers;
    }

    @Entity(name = "Counter")
    static class Counter {
        @Id
        long id;

        @Version
        int version;

        @OptimisticLock(excluded = true)
        int visits;
    }

    @Entity(name = "Ledger")
    @Cacheable(false)
    static class Ledger {
        @Id
        long id;

        int balance;
    }

    /** The ways to read the wallet. */
    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternatives
    enum Read {
        FIND(session -> session.find(Wallet.class, 1L)),
        NATURAL_ID(session -> session.bySimpleNaturalId(Wallet.class).load("a")),
        MULTI_LOAD(session -> session.byMultipleIds(Wallet.class)
                .with(CacheMode.NORMAL)
                .multiLoad(1L, 2L)
                .get(0)),
        QUERY(session -> session.createSelectionQuery("from Wallet where id = 1", Wallet.class)
                .setCacheable(true)
                .getSingleResult()),
        ASSOCIATION(session -> session.find(Holder.class, 1L).main),
        COLLECTION(session -> session.find(Bank.class, 1L).wallets.stream()
                .filter(wallet -> wallet.id == 1)
                .findAny()
                .orElseThrow());

        private final Function<Session, Wallet> read;

        Read(Function<Session, Wallet> read) {
            this.read = read;
        }

        Wallet in(Session session) {
            return read.apply(session);
        }
    }

    private Deployment deployment;
    SessionFactory node;
    SessionFactory other;

    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    @BeforeAll
    void deploy() throws Exception {
        deployment = new Deployment(layout());
    }

    @AfterAll
    void undeploy() throws IOException {
        deployment.close();
    }

    @AfterEach
    void close() {
        node.close();
        other.close();
    }

    void open(String url, Map<String, ?> extra) {
        Map<String, Object> settings = new HashMap<>(
                Map.of("hibernate.connection.url", url, "jakarta.persistence.sharedCache.mode", "DISABLE_SELECTIVE"));
        settings.putAll(extra);
        List<SessionFactory> nodes = deployment.open(
                settings, Wallet.class, Holder.class, Bank.class, Till.class, Counter.class, Ledger.class);
        node = nodes.get(0);
        other = nodes.get(1);
        DatabaseServer.execute(
                url,
                "insert into Bank(id, version) values (1, 0)",
                "insert into Wallet(id, code, balance, bank_id) values (1, 'a', 100, 1), (2, 'b', 100, 1)",
                "insert into Holder(id, version, main_id, spare_id) values (1, 0, 1, 2)",
                "insert into Till(id) values (1)",
                "insert into Drawer(till_id, place, balance) values (1, 0, 100)",
                "insert into Ledger(id, balance) values (1, 100)");
    }

    /** Repeats a read without a transaction until the cache answers it. */
    void warm(Consumer<Session> read) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> Databases.selects(node, () -> node.inSession(read::accept)) == 0);
    }

    long selects(Consumer<Session> work) {
        return Databases.selects(node, () -> node.inTransaction(work::accept));
    }
}
