package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RoleUse;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Table;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The log and the report say why a read has run SQL. All keys and values are secrets, which each test finally looks for. */
@Tag("slow")
class MissLogTest {
    private static final long ID = 770_077;
    private static final long PROJECT = 77_007_700;
    private static final String TICKET = Ticket.class.getName();
    private static final String OWN = ", written by this instance with [";
    private static final String FOREIGN = ", written by another instance";

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "CLIENT"})
    private @interface OnBothTopologies {}

    @Entity(name = "Ticket")
    @Table(name = "ticket", indexes = @Index(columnList = "project"))
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Ticket {
        @Id
        long id = ID;

        @NaturalId
        String code = "secret code";

        long project = PROJECT;
        String title = "secret";

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<String> tags = new HashSet<>(Set.of("secret"));
    }

    @Entity(name = "Note")
    static class Note {
        @Id
        long id = ID;
    }

    private static LocalCluster cluster;
    private static List<ClientStore> clients;

    private final Logger logger = Logger.getLogger("io.concordcache.hibernate.misses");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final LocalStore local = new LocalStore(System::currentTimeMillis);
    private final Databases database = new Databases();
    private final Map<String, Object> settings = new HashMap<>(Map.of(
            "hibernate.cache.region_prefix", UUID.randomUUID().toString(),
            "hibernate.use_sql_comments", "true",
            "hibernate.cache.concord.await-unlock", "true",
            "hibernate.cache.concord.read-timeout", "10s"));
    private final Deque<SessionFactory> factories = new ArrayDeque<>();
    private SessionFactory app;
    private SessionFactory other;
    private int writes;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = LocalCluster.start(1);
        ClientSettings client = ClientSettings.of("concord", cluster.members());
        clients = List.of(ClientStore.connect(client), ClientStore.connect(client));
    }

    @AfterAll
    static void stopCluster() {
        clients.forEach(ClientStore::close);
        cluster.close();
    }

    @BeforeEach
    void captureLog() {
        logger.setLevel(Level.FINE);
        logger.setFilter(line -> !lines.add(line.getMessage()));
    }

    @AfterEach
    void findNoSecret() {
        String reports = factories.stream()
                .map(CacheReport::of)
                .map(report -> report + " " + report.queries())
                .toList()
                .toString();
        factories.forEach(SessionFactory::close);
        local.close();
        logger.setLevel(null);
        logger.setFilter(null);
        assertThat(lines + reports).doesNotContainIgnoringCase("secret").doesNotContain("7007");
    }

    private void start(StoreRole node) {
        app = open(node == StoreRole.CLIENT ? clients.get(0) : local);
        app.inTransaction(session -> List.of(new Ticket(), new Note()).forEach(session::persist));
    }

    private void startTwo(StoreRole node) {
        start(node);
        other = open(node == StoreRole.CLIENT ? clients.get(1) : local);
    }

    private SessionFactory open(CacheStore store) {
        settings.put("hibernate.cache.concord.store", store);
        factories.push(database.open(settings, Ticket.class, Note.class));
        return factories.getFirst();
    }

    private List<String> linesOf(Consumer<Session> read) {
        int before = lines.size();
        app.inTransaction(read::accept);
        return List.copyOf(lines).stream().skip(before).toList();
    }

    private static void eventually(Runnable assertion) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(assertion::run);
    }

    private void warm(Consumer<Session> read) {
        eventually(() -> assertThat(Databases.selects(app, () -> app.inTransaction(read::accept)))
                .isZero());
    }

    /** Repeats the attempt, because a client may have had no lease. */
    private void assertLine(Consumer<Session> read, SessionFactory writer, Consumer<Session> write, String... parts) {
        eventually(() -> {
            warm(read);
            writer.inTransaction(write::accept);
            assertThat(linesOf(read)).singleElement().asString().containsSubsequence(parts);
        });
    }

    private static void find(Session session) {
        session.find(Ticket.class, ID);
    }

    private static void readTags(Session session) {
        assertThat(session.find(Ticket.class, ID).tags).isNotEmpty();
    }

    private static void readTitles(Session session) {
        session.createSelectionQuery(
                        "select title from Ticket where project = :project and title <> 'no secret'", String.class)
                .setParameter("project", PROJECT)
                .setCacheable(true)
                .list();
    }

    private void rename(Session session) {
        session.find(Ticket.class, ID).title = "secret " + ++writes;
    }

    private void renameAll(Session session) {
        session.createMutationQuery("update Ticket set title = 'secret " + ++writes + "'")
                .executeUpdate();
    }

    private void renameByJdbc(Session session) {
        session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate("update ticket set title = 'secret " + ++writes + "' where id = " + ID);
            }
        });
    }

    private void tag(Session session) {
        session.find(Ticket.class, ID).tags.add("secret " + ++writes);
    }

    private QueryUse query(String part) {
        return CacheReport.of(app).queries().stream()
                .filter(query -> query.sql().contains(part))
                .findFirst()
                .orElseThrow();
    }

    @OnBothTopologies
    void namesTheWriteThatHasOutdatedAQuery(StoreRole node) {
        startTwo(node);
        String miss = "Miss of [select t1_0.title from ticket t1_0 where t1_0.project=? and t1_0.title<>?]: outdated (";
        String scope = "ticket.title, in the rows with this project)";

        assertLine(MissLogTest::readTitles, app, this::rename, miss, scope, OWN + "update ticket");
        assertLine(MissLogTest::readTitles, other, this::rename, miss, scope + FOREIGN);
        assertLine(MissLogTest::readTitles, app, this::renameAll, miss, "ticket", OWN + "update ticket", "title=?]");
        assertLine(MissLogTest::readTitles, other, this::renameAll, miss, "ticket", FOREIGN);
        assertLine(
                MissLogTest::readTitles,
                app,
                this::renameByJdbc,
                miss,
                OWN + "update ticket set title = ? where id = ?]");
    }

    @OnBothTopologies
    void namesTheWriteThatHasRemovedAnEntry(StoreRole node) {
        startTwo(node);
        String entity = "Miss of " + TICKET + ": ";
        String collection = "Miss of " + TICKET + ".tags: absent";

        assertLine(MissLogTest::readTags, app, this::tag, collection, OWN + "insert ");
        assertLine(MissLogTest::readTags, other, this::tag, collection + FOREIGN);
        assertLine(MissLogTest::find, app, this::renameByJdbc, entity + "absent" + OWN + "update ticket set title = ?");
        assertLine(MissLogTest::find, other, this::renameByJdbc, entity + "absent" + FOREIGN);
        assertLine(MissLogTest::find, app, this::renameAll, entity + "cleared-bulk-statement" + OWN + "update ticket");
        assertLine(MissLogTest::find, other, this::renameAll, entity, FOREIGN);
        assertLine(
                MissLogTest::find,
                app,
                _ -> app.getCache().evict(Ticket.class, ID),
                entity + "absent, written or evicted by this instance");
    }

    @Test
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    void hasOneLineForEachSelect() {
        start(StoreRole.SINGLE_NODE);
        app.getCache().evictAllRegions();

        assertThat(linesOf(session -> session.bySimpleNaturalId(Ticket.class).load("secret code")))
                .singleElement()
                .asString()
                .startsWith("Miss of " + TICKET + "##NaturalId: ");
        assertThat(linesOf(MissLogTest::readTitles)).singleElement().asString().endsWith("]: absent");
        warm(MissLogTest::readTitles);
        assertThat(linesOf(MissLogTest::readTitles)).isEmpty();
        assertThat(linesOf(session -> session.find(Note.class, ID)))
                .containsExactly("Miss of [select n1_0.id from Note n1_0 where n1_0.id=?]: uncached-mapping ("
                        + Note.class.getName() + ")");
        assertThat(linesOf(session -> session.createNativeQuery("select 'secret', 77007 /* secret */", Object.class)
                        .list()))
                .containsExactly("Miss of [select ?, ?]: uncached-query");
        assertThat(linesOf(session -> session.createSelectionQuery("select id from Note", Long.class)
                        .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                        .list()))
                .singleElement()
                .asString()
                .endsWith("]: not-asked");
        assertThat(linesOf(session -> session.refresh(session.find(Ticket.class, ID))))
                .singleElement()
                .asString()
                .endsWith("]: not-asked (" + TICKET + ")");
    }

    @Test
    void explainsWhatIsCachedWithoutAHint() {
        settings.put("hibernate.cache.concord.automatic", "true");
        start(StoreRole.SINGLE_NODE);
        Consumer<Session> query = session ->
                session.createSelectionQuery("select id from Note", Long.class).list();
        Consumer<Session> findMissing = session -> session.find(Ticket.class, ID + 1);

        assertThat(linesOf(query)).singleElement().asString().endsWith("]: not-admitted");
        warm(query);
        assertThat(linesOf(query)).isEmpty();
        warm(findMissing);
        assertThat(linesOf(findMissing))
                .satisfiesExactly(
                        line -> assertThat(line).isEqualTo("Miss of " + TICKET + ": absent"),
                        line -> assertThat(line).endsWith("]: the query cache answers that miss"));
    }

    @Test
    void explainsAHitThatIsVerified() {
        settings.put("hibernate.cache.concord.verify", "100%");
        start(StoreRole.SINGLE_NODE);

        for (Consumer<Session> read : List.<Consumer<Session>>of(MissLogTest::find, MissLogTest::readTitles)) {
            eventually(
                    () -> assertThat(linesOf(read)).singleElement().asString().endsWith("to verify it"));
        }
    }

    @Test
    void blamesNobodyForAWriteWhileTheLogWasOff() {
        start(StoreRole.SINGLE_NODE);
        Consumer<Session> read = session -> {
            readTitles(session);
            readTags(session);
        };
        warm(read);
        logger.setLevel(Level.INFO);
        app.inTransaction(this::rename);
        app.inTransaction(this::tag);
        logger.setLevel(Level.FINE);
        assertThat(linesOf(read)).hasSize(2).noneMatch(line -> line.contains("instance"));
    }

    @OnBothTopologies
    void reportsEachQueryUntilItIsReset(StoreRole node) {
        start(node);
        warm(MissLogTest::find);
        warm(MissLogTest::readTitles);
        BaseRegion region = (BaseRegion)
                app.unwrap(SessionFactoryImplementor.class).getCache().getRegion(TICKET);
        List<RoleUse> metered = region.roleUses();

        CacheReport.reset(app);

        assertThat(region.roleUses()).isEqualTo(metered);
        assertThat(CacheReport.of(app).queries()).isEmpty();
        assertThat(CacheReport.of(app).roles()).allMatch(role -> role.hits() + role.totalMisses() == 0);
        for (int i = 0; i < 25; i++) {
            String inlined = "select id from Note where id > " + (ID + 1_000_000L * i);
            app.inTransaction(
                    session -> session.createSelectionQuery(inlined, Long.class).list());
            app.inTransaction(this::rename);
            warm(MissLogTest::readTitles);
        }
        assertThat(query("t1_0.project=?").hits()).isGreaterThanOrEqualTo(25);
        assertThat(query("t1_0.project=?").cause()).contains("outdated (ticket.title, in the rows with this project)");
        assertThat(query("Note").misses()).isEqualTo(Map.of("uncached-query", 25L));
        assertThat(CacheReport.of(app).role(TICKET).orElseThrow().hits()).isPositive();
        assertThat(CacheReport.of(app).toString()).contains("""
                        [select n1_0.id from Note n1_0 where n1_0.id>?]: hits 0, misses 25
                          most common cause: uncached-query
                          remedy:\s""", "hibernate.cache.concord.automatic=true");

        factories.pop().close();
        assertThat(lines.getLast()).contains("hits 0, misses 25");
    }
}
