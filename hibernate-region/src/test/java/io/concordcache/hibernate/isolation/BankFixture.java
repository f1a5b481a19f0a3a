package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.raft.store.CacheStore;
import jakarta.persistence.Cacheable;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.NamedStoredProcedureQuery;
import jakarta.persistence.OneToMany;
import jakarta.persistence.StoredProcedureParameter;
import jakarta.persistence.Version;
import java.io.IOException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Immutable;
import org.hibernate.query.MutationQuery;
import org.hibernate.query.SynchronizeableQuery;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Two application nodes on one database, with two accounts of 100, and a customer with an address. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
abstract class BankFixture {
    @Entity(name = "Account")
    @NamedStoredProcedureQuery(
            name = "script",
            procedureName = "run_script",
            parameters = @StoredProcedureParameter(type = String.class))
    static class Account {
        @Id
        long id;

        int balance;

        @ManyToOne(fetch = FetchType.LAZY)
        Customer customer;
    }

    @Entity(name = "Customer")
    static class Customer {
        @Id
        long id;

        @Version
        int version;

        String name;
        /** Keeps a commit from caching the entity. */
        @Column(updatable = false)
        String origin;

        @ManyToOne(fetch = FetchType.LAZY)
        Address address;

        @OneToMany(mappedBy = "customer")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Account> accounts;
    }

    @Entity(name = "Address")
    @Cacheable(false)
    static class Address {
        @Id
        long id;

        String city;

        String getCity() {
            return city;
        }
    }

    @Entity(name = "Note")
    static class Note {
        @Id
        long id;

        @Version
        int version;

        String text;

        @ElementCollection
        @CollectionTable(name = "Tag")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> tags;
    }

    @Entity(name = "Visit")
    static class Visit {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @Version
        @Column(columnDefinition = "timestamp(2)")
        Instant version;

        int pages;

        @ManyToOne
        Note note;
    }

    @Entity(name = "Currency")
    @Immutable
    static class Currency {
        @Id
        long id;
    }

    private static final Class<?>[] ENTITIES = {
        Account.class, Customer.class, Address.class, Note.class, Currency.class, Visit.class
    };

    private Deployment deployment;
    private Map<String, Object> settings;
    String url;
    SessionFactory node;
    SessionFactory other;

    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    CacheStore wrap(CacheStore store) {
        return store;
    }

    String createDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    @BeforeAll
    void deploy() throws Exception {
        deployment = new Deployment(layout(), this::wrap);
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

    void open(Map<String, ?> extra) {
        open(createDatabase(), extra);
    }

    void open(String database, Map<String, ?> extra) {
        url = database;
        settings = new HashMap<>(
                Map.of("hibernate.connection.url", url, "jakarta.persistence.sharedCache.mode", "DISABLE_SELECTIVE"));
        settings.putAll(extra);
        List<SessionFactory> nodes = deployment.open(settings, ENTITIES);
        node = nodes.get(0);
        other = nodes.get(1);
        sql(
                "insert into Address(id, city) values (1, 'Oslo')",
                "insert into Customer(id, version, name, address_id) values (1, 0, 'Ada', 1)",
                "insert into Account(id, balance, customer_id) values (1, 100, 1), (2, 100, 1)",
                "insert into Note(id, version, text) values (1, 0, 'old')",
                "insert into Currency(id) values (1)");
    }

    SessionFactory openWithoutCache() {
        Map<String, Object> plain = new HashMap<>(settings);
        plain.put("hibernate.hbm2ddl.auto", "none");
        plain.put("hibernate.cache.use_second_level_cache", "false");
        plain.put("hibernate.cache.use_query_cache", "false");
        return new Databases().open(plain, ENTITIES);
    }

    void openWarm(Map<String, ?> extra) {
        open(extra);
        warm(node);
    }

    /** Waits until all that is cacheable is cached. */
    static void warm(SessionFactory factory) {
        await().pollDelay(Duration.ZERO).until(() -> {
            factory.inTransaction(BankFixture::readAll);
            return factory.getCache().contains(Currency.class, 1L);
        });
    }

    static void readAll(Session session) {
        assertThat(session.find(Customer.class, 1L).accounts).isNotEmpty();
        total(session);
        session.find(Note.class, 1L);
        session.find(Currency.class, 1L);
    }

    static long total(Session session) {
        return session.createSelectionQuery("select sum(balance) from Account", Long.class)
                .setCacheable(true)
                .getSingleResult();
    }

    static int balance(Session session, long id) {
        return session.find(Account.class, id).balance;
    }

    static String text(SessionFactory factory) {
        return factory.fromTransaction(session -> session.find(Note.class, 1L).text);
    }

    /** Reads the first account by id and by a cached query, on both nodes. */
    void assertBalance(int expected) {
        for (SessionFactory each : List.of(node, other, node, other)) {
            each.inTransaction(session -> {
                assertThat(balance(session, 1)).isEqualTo(expected);
                assertThat(total(session)).isEqualTo(expected + 100);
            });
        }
    }

    /** Commits version 1 of the note, and waits until it is cached. */
    void commitNewText() {
        node.inTransaction(session -> {
            Note note = session.find(Note.class, 1L);
            note.text = "new";
            note.tags.add("new");
        });
        await().pollDelay(Duration.ZERO).until(() -> selects(BankFixture::noteWithTags) == 0);
    }

    /** Returns the text by id and by a cached query, and the tags. */
    static String noteWithTags(Session session) {
        Note note = session.find(Note.class, 1L);
        return note.text + " "
                + session.createSelectionQuery("select text from Note where id = 1", String.class)
                        .setCacheable(true)
                        .getSingleResult()
                + " " + List.copyOf(note.tags);
    }

    static String queryText(Session session) {
        return session.createSelectionQuery("from Note where id = 1", Note.class)
                .getSingleResult()
                .text;
    }

    long selects(Consumer<Session> work) {
        return Databases.selects(node, () -> node.inTransaction(work::accept));
    }

    void sql(String... statements) {
        DatabaseServer.execute(url, statements);
    }

    static void jdbc(Session session, String sql) {
        session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        });
    }

    /** Declares a query space, because Hibernate would otherwise clear all regions. */
    static void nativeStatement(Session session, String sql) {
        MutationQuery query = session.createNativeMutationQuery(sql);
        ((SynchronizeableQuery) query).addSynchronizedQuerySpace("none");
        query.executeUpdate();
    }
}
