package io.concordcache.hibernate.roundtrip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RegionCounters;
import io.concordcache.hibernate.roundtrip.Library.Author;
import io.concordcache.hibernate.roundtrip.Library.Book;
import io.concordcache.hibernate.roundtrip.Library.Card;
import io.concordcache.hibernate.roundtrip.Library.Note;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts a client's requests, and compares the SQL statements of each role with those of the same application without a cache. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@WithoutReadTimeout
class RoundTripsTest {
    private static final List<Integer> SIZES = List.of(100, 1_000);

    /** Bounds a client's requests, including those that put and revalidate its loads in the background. */
    private static final int MAX_REQUESTS = 40;

    /** @param waits awaited round trips; one that serves several regions counts for each */
    private record Cost(long statements, long waits, long requests) {}

    private final Databases database = new Databases();
    private LocalCluster cluster;
    private ClientStore store;
    private SessionFactory uncached;
    private SessionFactory single;
    private SessionFactory member;
    private SessionFactory client;
    private SessionFactory withoutNearCache;

    @BeforeAll
    void start() throws IOException {
        uncached = database.open(
                Map.of("hibernate.cache.use_second_level_cache", "false", "hibernate.cache.use_query_cache", "false"),
                Library.ENTITIES);
        SIZES.forEach(size -> uncached.inTransaction(session -> Library.addShelf(session, size)));
        cluster = LocalCluster.start(3);
        store = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
        single = open(Map.of());
        member = open(Map.of("store", cluster.store(cluster.members().get(0).id())));
        client = open(Map.of("store", store));
        withoutNearCache = open(Map.of("store", store, "near-cache-max-entries", "0"));
    }

    private SessionFactory open(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(
                Map.of("hibernate.cache.region.factory_class", "concord", "hibernate.jdbc.batch_size", "1000"));
        settings.forEach((name, value) -> all.put("hibernate.cache.concord." + name, value));
        return database.open(all, Library.ENTITIES);
    }

    @AfterAll
    void stop() {
        List.of(withoutNearCache, client, member, single, uncached).forEach(SessionFactory::close);
        store.close();
        cluster.close();
    }

    private long requests(String... types) {
        Map<String, Long> sent = store.counters().requests();
        return Stream.of(types).mapToLong(type -> sent.getOrDefault(type, 0L)).sum();
    }

    static long waits(SessionFactory factory) {
        CacheImplementor cache = factory.unwrap(SessionFactoryImplementor.class).getCache();
        return cache.getCacheRegionNames().stream()
                .mapToLong(
                        name -> ((BaseRegion) cache.getRegion(name)).counters().waits())
                .sum();
    }

    private Cost total(SessionFactory factory) {
        return new Cost(
                factory.getStatistics().getPrepareStatementCount(),
                factory == uncached ? 0 : waits(factory),
                requests("Read", "ConditionalRead", "Append", "AppendAndRead", "Forward"));
    }

    private Cost cost(SessionFactory factory, Runnable work) {
        Cost before = total(factory);
        work.run();
        awaitLoads(factory);
        Cost after = total(factory);
        return new Cost(
                after.statements - before.statements, after.waits - before.waits, after.requests - before.requests);
    }

    /** Counting the entries of a region waits for its loads. */
    static void awaitLoads(SessionFactory factory) {
        var statistics = factory.getStatistics();
        for (String region : statistics.getSecondLevelCacheRegionNames()) {
            statistics.getCacheRegionStatistics(region).getElementCountInMemory();
        }
    }

    private Cost read(SessionFactory factory, Page page, int size) {
        return cost(
                factory,
                () -> factory.inTransaction(
                        session -> assertThat(page.read.apply(session, size)).isEqualTo(size)));
    }

    /** Repeats a scenario, because a lease that lapses on a busy machine adds round trips. */
    static void eventually(ThrowingRunnable scenario) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(scenario);
    }

    private static void assertAtMost(String state, Cost cost, long statements, long waits) {
        assertThat(cost.statements).as("statements, %s", state).isLessThanOrEqualTo(statements);
        assertThat(cost.waits).as("round trips, %s", state).isLessThanOrEqualTo(waits);
        assertThat(cost.requests).as("requests, %s", state).isLessThanOrEqualTo(MAX_REQUESTS);
    }

    @Test
    void aJdbcWriteTakesNoMoreRequestsThanHibernatesAndAnUnmappedOneNone() {
        jdbc("create table Visit (id bigint)");
        eventually(() -> {
            Cost ofHibernate = cost(
                    client,
                    () -> client.inTransaction(
                            session -> session.find(Book.class, Library.ids(100).getFirst()).title += "s"));
            Cost ofJdbc = cost(
                    client,
                    () -> jdbc("update Book set title = 'title' where id = "
                            + Library.ids(100).getFirst()));
            assertThat(ofJdbc.waits).isPositive().isLessThanOrEqualTo(ofHibernate.waits);
            assertThat(ofJdbc.requests).isLessThanOrEqualTo(ofHibernate.requests);
            assertThat(cost(client, () -> jdbc("insert into Visit values (1)")).requests)
                    .isZero();
        });
    }

    private void jdbc(String sql) {
        client.inTransaction(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }));
    }

    private static void evictElements(SessionFactory factory) {
        factory.getCache().evictEntityData(Book.class);
        factory.getCache().evictEntityData(Author.class);
        factory.getCache().evictCollectionData(Library.Journal.class.getName() + ".topics");
    }

    private void cacheOnTheMember(Page page, int size) {
        client.getCache().evictAllRegions();
        eventually(() -> assertThat(read(member, page, size).statements).isLessThanOrEqualTo(page.statementsWhenWarm));
    }

    private void checkOnTheClient(Page page, int size) {
        long statements = read(uncached, page, size).statements;
        eventually(() -> {
            client.getCache().evictAllRegions();
            assertAtMost("cold", read(client, page, size), statements, Math.max(2, statements));
            assertAtMost("read again", read(client, page, size), page.statementsWhenWarm, 0);
        });
        eventually(() -> {
            cacheOnTheMember(page, size);
            assertAtMost("cached by another node", read(client, page, size), page.statementsWhenWarm, page.maxWaits);
        });
        eventually(() -> {
            evictElements(client);
            assertAtMost("elements evicted", read(client, page, size), statements, 2);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aHundredEntitiesCostAClientFewRoundTrips(Page page) {
        checkOnTheClient(page, 100);
    }

    List<Page> sampledPages() {
        return SampleSize.select(Page.values());
    }

    @Tag("sampled")
    @ParameterizedTest
    @MethodSource("sampledPages")
    void aThousandEntitiesCostNoMore(Page page) {
        checkOnTheClient(page, 1_000);
    }

    @ParameterizedTest
    @EnumSource
    void aHitNeverCostsMoreSqlThanNoCache(Page page) {
        long statements = read(uncached, page, 100).statements;
        for (SessionFactory factory : List.of(single, member, withoutNearCache)) {
            assertAtMost("any state", read(factory, page, 100), statements, 10);
            assertAtMost(
                    "read again",
                    read(factory, page, 100),
                    factory == single ? page.statementsWhenWarm : statements,
                    10);
            for (long id : List.of(110L, 120L)) {
                factory.getCache().evict(Book.class, id);
                factory.getCache().evict(Author.class, id + 1);
            }
            assertAtMost("some elements evicted", read(factory, page, 100), statements, 10);
            evictElements(factory);
            assertAtMost("all elements evicted", read(factory, page, 100), statements, 10);
        }
    }

    @Test
    void aCollectionWithOneAbsentElementLoadsOnlyThat() {
        read(single, Page.COLLECTION, 100);
        single.getCache().evict(Book.class, 150L);
        long loaded = single.getStatistics().getEntityLoadCount();

        assertThat(read(single, Page.COLLECTION, 100).statements).isOne();
        assertThat(single.getStatistics().getEntityLoadCount() - loaded).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000})
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    void insertsAndDeletesWaitForALockAndAnUnlock(int size) {
        Cost insert = cost(
                client,
                () -> client.inTransaction(
                        session -> Library.ids(size).forEach(id -> session.persist(Library.card(-id)))));
        Cost delete = cost(
                client,
                () -> client.inTransaction(session -> session.createSelectionQuery("from Card where id < 0", Card.class)
                        .list()
                        .forEach(session::remove)));

        int regions = 3; // entities, natural ids and timestamps
        assertAtMost("insert", insert, 1, 2 * regions + 1);
        assertThat(delete.waits).isLessThanOrEqualTo(2 * (regions + 1));
        assertThat(delete.requests)
                .isLessThan(2L * size); // evictions in the background, in as few requests as time allows
        member.inTransaction(
                session -> assertThat(session.bySimpleNaturalId(Card.class).getReference("code-" + size))
                        .isNull());
    }

    @Test
    void aResultAndItsGuardsShareALogEntry() {
        AtomicLong id = new AtomicLong(10_000);
        eventually(() -> {
            long before = requests("Append", "AppendAndRead");
            assertThat(cost(client, Lookup.QUERY, id.incrementAndGet()).statements)
                    .isOne();
            assertThat(requests("Append", "AppendAndRead") - before).isOne();
        });
    }

    @Test
    void theLoadsOfAStatementShareALogEntry() {
        eventually(() -> {
            client.getCache().evictAllRegions();
            long before = requests("Append", "AppendAndRead");
            read(client, Page.FIND_MULTIPLE, 100);
            assertThat(requests("Append", "AppendAndRead") - before).isOne();
        });
    }

    @Test
    void proxiesThatAreInitializedInALoopArePrefetched() {
        eventually(() -> {
            cacheOnTheMember(Page.FIND_MULTIPLE, 100);
            assertAtMost(
                    "cached by another node",
                    cost(
                            client,
                            () -> client.inTransaction(session ->
                                    Page.initialize(Page.query(session, Note.class, 100), note -> note.book))),
                    1,
                    2);
        });
    }

    /** Reads that differ in their key, which is between 100 and 199. */
    enum Lookup {
        ENTITY((session, id) -> session.find(Book.class, id)),
        BATCH((session, id) -> Page.findMultiple(session, Book.class, List.of(id, id + 900))),
        COLLECTION((session, id) ->
                Hibernate.initialize(session.createSelectionQuery("from Book where id = " + id, Book.class)
                        .getSingleResult()
                        .languages)),
        QUERY((session, id) -> session.createSelectionQuery("select title from Book where id = :id", String.class)
                .setParameter("id", id)
                .setCacheable(true)
                .list());

        private final BiConsumer<Session, Long> read;

        Lookup(BiConsumer<Session, Long> read) {
            this.read = read;
        }
    }

    private static void readEach(SessionFactory factory, Lookup lookup, long from, long to) {
        LongStream.range(from, to).forEach(id -> factory.inTransaction(session -> lookup.read.accept(session, id)));
    }

    private Cost cost(SessionFactory factory, Lookup lookup, long id) {
        return cost(factory, () -> factory.inTransaction(session -> lookup.read.accept(session, id)));
    }

    @ParameterizedTest
    @EnumSource
    void aClientStopsWaitingForMissesAndWaitsAgainOnceItHasPassedUpAHit(Lookup lookup) {
        long whenWarm = lookup == Lookup.COLLECTION ? 1 : 0;
        eventually(() -> {
            try (ClientStore own = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
                    SessionFactory cold = open(Map.of("store", own))) {
                cold.getCache().evictAllRegions();
                assertThat(cost(cold, lookup, 100).waits).isPositive();
                cold.getCache().evictAllRegions();
                readEach(cold, lookup, 101, 104);

                assertThat(cost(cold, lookup, 150).waits).as("a miss").isZero();
                assertThat(cost(cold, lookup, 150).statements)
                        .as("its own load")
                        .isEqualTo(whenWarm);

                cost(member, () -> readEach(member, lookup, 151, 154));
                cost(cold, lookup, 151);
                assertThat(cost(cold, lookup, 152).statements)
                        .as("the member's load")
                        .isEqualTo(whenWarm);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"guard", "space"})
    void aClientStopsWaitingToLearnThatItsResultIsOutdated(String lock) {
        String query = "select title as " + lock + " from Book where id = 199";
        Runnable read =
                () -> client.inTransaction(session -> assertThat(session.createSelectionQuery(query, String.class)
                                .setCacheable(true)
                                .getSingleResult())
                        .isEqualTo(uncached.fromSession(other -> other.find(Book.class, 199L).title)));
        Runnable write = () -> member.inTransaction(session -> {
            if (lock.equals("guard")) {
                session.find(Book.class, 199L).title = "t" + System.nanoTime();
            } else {
                session.createMutationQuery("update Book set title = :title where id > 198 and id < 200")
                        .setParameter("title", "t" + System.nanoTime())
                        .executeUpdate();
            }
        });
        eventually(() -> {
            for (int i = 0; i < 20; i++) {
                eventually(() -> assertThat(Databases.selects(client, read)).isZero());
                write.run();
            }
            CacheReport.reset(client);
            Cost outdated = cost(client, read);
            assertThat(List.of(outdated.statements, outdated.waits)).containsExactly(1L, 0L);
            assertThat(CacheReport.of(client).toString()).contains("cause: not-awaited (probably outdated: ");
        });
        eventually(() -> assertThat(cost(client, read).statements).isZero());
    }

    @Test
    void aClientAlwaysWaitsForAnEntryThatItHasSeen() {
        eventually(() -> {
            client.getCache().evictAllRegions();
            cost(client, () -> readEach(client, Lookup.ENTITY, 100, 130));
            cost(member, () -> member.inTransaction(session -> session.find(Book.class, 100L).title += "s"));
            eventually(() ->
                    assertThat(member.getCache().contains(Book.class, 100L)).isTrue());

            assertThat(cost(client, Lookup.ENTITY, 100).statements).isZero();
        });
    }

    @Test
    void aClientWithoutANearCacheStillAsksForSomeKeys() {
        eventually(() -> {
            withoutNearCache.getCache().evictAllRegions();
            read(member, Page.FIND_MULTIPLE, 100);
            assertThat(findEach(withoutNearCache, -1).waits).as("absent rows").isBetween(1L, 50L);
            assertThat(findEach(withoutNearCache, 1).statements)
                    .as("cached rows")
                    .isLessThan(20);
        });
    }

    private Cost findEach(SessionFactory factory, int sign) {
        return cost(
                factory,
                () -> factory.inTransaction(
                        session -> Library.ids(100).forEach(id -> session.find(Book.class, sign * id))));
    }

    @Test
    void aPrefetchedEntityIsNotServedAfterItHasChanged() {
        cacheOnTheMember(Page.BATCH_OF_PROXIES, 100);
        client.inTransaction(session -> {
            Page.initialize(Page.query(session, Book.class, 100).subList(0, 1), book -> book.author);
            session.detach(session.getReference(Author.class, 150L)); // its batch has initialized it
            member.inTransaction(writer -> writer.find(Author.class, 150L).name = "changed");

            assertThat(Hibernate.unproxy(session.find(Author.class, 150L), Author.class).name)
                    .isEqualTo("changed");
        });
    }

    @Test
    void aWarmFindAfterAPauseTakesNoRoundTrip() {
        Runnable onClient = () -> client.inTransaction(session -> session.find(Author.class, 150L));
        Runnable onMember = () -> member.inTransaction(session -> session.find(Author.class, 150L));
        eventually(() -> {
            assertThat(List.of(cost(client, onClient), cost(member, onMember))).containsOnly(new Cost(0, 0, 0));
            long lapsed = store.counters().lapsedLeases();
            await().pollDelay(Duration.ofSeconds(3)).until(() -> true);

            assertThat(cluster.store("m1").metrics().member().leased()).isTrue();
            assertThat(List.of(cost(client, onClient), cost(member, onMember))).containsOnly(new Cost(0, 0, 0));
            assertThat(store.counters().lapsedLeases()).isEqualTo(lapsed);
        });
    }

    @Test
    void aPrefetchedEntityCountsAsARemoteHitOnce() {
        BaseRegion region = (BaseRegion)
                client.unwrap(SessionFactoryImplementor.class).getCache().getRegion(Book.class.getName());
        RegionCounters counters = region.counters();
        eventually(() -> {
            cacheOnTheMember(Page.COLLECTION, 100);
            List<Long> expected = List.of(counters.localHits() + 200, counters.remoteHits() + 100, counters.misses());
            for (int i = 0; i < 3; i++) {
                read(client, Page.COLLECTION, 100);
            }
            assertThat(List.of(counters.localHits(), counters.remoteHits(), counters.misses()))
                    .isEqualTo(expected);
        });
        assertThat(((StoreHolder) client.getCache().unwrap(RegionFactory.class)).store())
                .isSameAs(store);
    }
}
