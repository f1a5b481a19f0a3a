package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** A database of shelves, books and reviews for the tests of a class, which read on one node and write on another. */
@WithoutReadTimeout
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LibraryFixture {
    String url;
    String adminUrl;
    CacheStore store;
    SessionFactory reader;
    SessionFactory writer;
    private final List<SessionFactory> factories = new ArrayList<>();
    private LogLines log;

    /** Null unless the store is a client. */
    private LocalCluster servers;

    /** Returns null for an embedded one. */
    abstract Database database();

    /** H2's own query cache misses changes behind a view of a view. */
    String embeddedUrl() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;QUERY_CACHE_SIZE=0";
    }

    boolean isClient() {
        return false;
    }

    private CacheStore openStore() throws IOException, InterruptedException {
        if (!isClient()) {
            return MemberStore.start(MemberSettings.memory());
        }
        servers = LocalCluster.start(LocalCluster.freeMembers("m1"), settings -> settings);
        return ClientStore.connect(ClientSettings.of("concord", servers.members()));
    }

    @BeforeAll
    void createTables() throws IOException, InterruptedException {
        if (database() == null) {
            url = embeddedUrl();
            adminUrl = url;
        } else {
            DatabaseServer server = SharedServers.take(database());
            url = server.createDatabase();
            adminUrl = server.adminUrl(url);
        }
        store = openStore();
        sql(
                "create table shelf (id bigint primary key, name varchar(9))",
                "create table book (id bigint primary key, title varchar(9), price int, shelf bigint,"
                        + " foreign key (shelf) references shelf (id) on delete cascade)",
                "create table review (id bigint primary key, book bigint, foreign key (book) references book (id) on delete cascade)",
                "create table visitor (id bigint primary key, visits int)");
    }

    @AfterAll
    void closeStore() throws IOException {
        store.close();
        if (servers != null) {
            servers.close();
        }
    }

    @BeforeEach
    void fillTables() {
        sql(
                "delete from shelf",
                "delete from visitor",
                "insert into shelf values (1, 'top')",
                "insert into book values (1, 'a', 1, 1), (2, 'b', 2, 1)",
                "insert into review values (1, 1)",
                "insert into visitor values (1, 0)");
        log = new LogLines("io.concordcache");
    }

    @AfterEach
    void closeFactories() {
        log.close();
        factories.forEach(SessionFactory::close);
        factories.clear();
    }

    void sql(String... statements) {
        DatabaseServer.execute(url, statements);
    }

    /** Returns what the test has logged so far with this text. */
    List<String> logged(String text) {
        return log.all().stream().filter(line -> line.contains(text)).toList();
    }

    /** Opens a session factory that the caller closes. Those with the same prefix share their regions. */
    SessionFactory newFactory(String prefix, Map<String, ?> more, Class<?>... entities) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "hibernate.connection.url", url,
                "hibernate.hbm2ddl.auto", "none",
                "hibernate.cache.region_prefix", prefix,
                "hibernate.cache.concord.store", store));
        settings.putAll(more);
        return new Databases().open(settings, entities);
    }

    /** Opens one node, which reads and writes, for this test. */
    void open(Map<String, ?> settings, Class<?>... entities) {
        reader = newFactory(UUID.randomUUID().toString(), settings, entities);
        writer = reader;
        factories.add(reader);
    }

    /** Opens two nodes for this test. */
    void openBoth(Map<String, ?> ofWriter, Class<?>... entities) {
        String prefix = UUID.randomUUID().toString();
        reader = newFactory(prefix, Map.of(), entities);
        factories.add(reader);
        writer = newFactory(prefix, ofWriter, entities);
        factories.add(writer);
    }

    void write(Consumer<Session> work) {
        writer.inTransaction(work::accept);
    }

    /** Asserts that each read has this result, until one needs no SQL. */
    void assertCaches(Function<Session, ?> read, Object expected) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> selects(read, expected) == 0);
    }

    void assertHit(Function<Session, ?> read, Object expected) {
        assertThat(selects(read, expected)).as("selects").isZero();
    }

    private long selects(Function<Session, ?> read, Object expected) {
        return Databases.selects(
                reader,
                () -> assertThat(String.valueOf(reader.<Object>fromTransaction(read::apply)))
                        .isEqualTo(String.valueOf(expected)));
    }

    static <T> Function<Session, Object> find(Class<T> type, long id, Function<T, ?> attribute) {
        return session -> {
            T found = session.find(type, id);
            return found == null ? null : attribute.apply(found);
        };
    }

    static Function<Session, Object> query(String hql) {
        return session -> session.createSelectionQuery(hql, Object.class)
                .setCacheable(true)
                .getSingleResultOrNull();
    }
}
