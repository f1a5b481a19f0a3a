package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.definition.Definitions;
import jakarta.persistence.CacheStoreMode;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Immutable;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.internal.util.SerializationHelper;
import org.hibernate.query.SelectionQuery;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A read that is too large to cache encodes and sends little, and other reads keep their hits. */
@Tag("slow")
@WithoutReadTimeout
@ExtendWith(QuietHibernate.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeReadsTest {
    private static final int BOUND = 1_200;
    private static final int ROWS = 4_000;

    /** The loads of a statement that are never limited. */
    private static final int FREE = 1_000;

    private static final String PARTS = "parts";
    private static final String QUERIES = RegionFactory.DEFAULT_QUERY_RESULTS_REGION_UNQUALIFIED_NAME;
    private static final AtomicLong ENCODED_PARTS = new AtomicLong();

    /** Counts how often its entity is encoded. */
    @Immutable
    static final class Probe implements Serializable {
        private static final long serialVersionUID = 1;

        private void writeObject(ObjectOutputStream out) throws IOException {
            if (StackWalker.getInstance()
                    .walk(frames -> frames.limit(20)
                            .anyMatch(frame -> frame.getClassName().equals(ValueCodec.class.getName())))) {
                ENCODED_PARTS.incrementAndGet();
            }
            out.defaultWriteObject();
        }
    }

    @Entity(name = "Machine")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Machine {
        @Id
        long id;

        @OneToMany(mappedBy = "machine")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Part> parts;

        @ElementCollection
        @CollectionTable(name = "Manual")
        @Column(name = "text", length = 100_000)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> manual;

        int countParts() {
            return parts.size();
        }
    }

    @Entity(name = "Part")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = PARTS)
    static class Part {
        @Id
        long id;

        @Version
        int version;

        String label;

        Probe probe;

        @ManyToOne(fetch = FetchType.LAZY)
        Machine machine;
    }

    /** Each returns the number of rows. */
    enum Read {
        QUERY(session -> parts(session, 1, ROWS).list().size()),
        CURSOR(session -> {
            try (Stream<Part> parts = parts(session, 1, ROWS).getResultStream()) {
                return parts.mapToInt(part -> 1).sum();
            }
        }),
        COLLECTION(session -> session.find(Machine.class, 1L).countParts());

        private final ToIntFunction<Session> rows;

        Read(ToIntFunction<Session> rows) {
            this.rows = rows;
        }
    }

    /** What a transaction has cost: the values that it has sent, those of parts that it has encoded, and its SQL statements. */
    private record Cost(long sent, long encodedParts, long selects) {}

    private final AtomicLong sent = new AtomicLong();
    private volatile Callable<?> beforeListing;
    private Deployment deployment;
    private CacheStore store;
    private String url;
    private SessionFactory node;
    private SessionFactory other;

    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    @BeforeAll
    void deploy() throws Exception {
        deployment = new Deployment(layout(), this::counting);
    }

    @AfterAll
    void undeploy() throws IOException {
        deployment.close();
    }

    @AfterEach
    void close() {
        node.close();
        other.close();
        sql("shutdown");
    }

    /** Unlike a {@code ForwardingStore}, a proxy keeps the near cache. */
    private CacheStore counting(CacheStore target) {
        store = target;
        return (CacheStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("submitLoads")) {
                        sent.addAndGet(((List<?>) arguments[0]).size());
                    } else if (method.getName().equals("submit")
                            && arguments[0] instanceof Command.Write write
                            && write.then() instanceof Mutation.Put) {
                        sent.incrementAndGet();
                    } else if (method.getName().equals("keys")) {
                        beforeListing.call();
                    }
                    try {
                        return method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Machine 1 has the first {@link #ROWS} parts, and {@link #BOUND} more have no machine. */
    void open(Map<String, ?> extra) {
        beforeListing = () -> true;
        url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        Map<String, Object> settings = new HashMap<>(
                Map.of("hibernate.connection.url", url, "hibernate.cache.concord.max-entries", String.valueOf(BOUND)));
        settings.putAll(extra);
        List<SessionFactory> nodes = deployment.open(settings, Machine.class, Part.class);
        node = nodes.get(0);
        other = nodes.get(1);
        sql(
                "insert into Machine(id) values (1)",
                "insert into Part(id, version, label, probe, machine_id) select x, 0, 'old', X'%s', case when x <= %d then 1 end from system_range(1, %d)"
                        .formatted(
                                HexFormat.of().formatHex(SerializationHelper.serialize(new Probe())),
                                ROWS,
                                ROWS + BOUND));
    }

    private void sql(String... statements) {
        DatabaseServer.execute(url, statements);
    }

    private static SelectionQuery<Part> parts(Session session, long first, long last) {
        return session.createSelectionQuery("from Part where id between :first and :last order by id", Part.class)
                .setParameter("first", first)
                .setParameter("last", last);
    }

    private static int list(Session session, String hql) {
        return session.createSelectionQuery(hql, Object.class)
                .setCacheable(true)
                .list()
                .size();
    }

    private Cost run(ToIntFunction<Session> read, int rows) {
        long sentBefore = sent.get();
        long encodedBefore = ENCODED_PARTS.get();
        long selects = Databases.selects(
                node,
                () -> assertThat(node.<Integer>fromTransaction(read::applyAsInt))
                        .isEqualTo(rows));
        long encoded = ENCODED_PARTS.get() - encodedBefore;
        awaitLoads(node);
        return new Cost(sent.get() - sentBefore, encoded, selects);
    }

    private Cost run(Read read) {
        return run(read.rows, ROWS);
    }

    /** Counting the entries of a region waits for the node's loads. */
    private static void awaitLoads(SessionFactory factory) {
        Stream.of(factory.getStatistics().getSecondLevelCacheRegionNames())
                .forEach(region ->
                        factory.getStatistics().getCacheRegionStatistics(region).getElementCountInMemory());
    }

    private void awaitCachedParts(long count) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .untilAsserted(() -> assertThat(node.getStatistics()
                                .getDomainDataRegionStatistics(PARTS)
                                .getElementCountInMemory())
                        .isEqualTo(count));
    }

    /** Lets the other node replace the content of the region with as many parts as it holds. */
    private void fillRegionFrom(long first) {
        node.getCache().evict(Part.class);
        other.getCache().evict(Part.class);
        other.inTransaction(session -> parts(session, first, first + BOUND - 1).list());
        awaitCachedParts(BOUND);
        node.getCache().evict(Machine.class, 0L); // a client's loads are refused until it has seen a later timestamp
    }

    private void alter(String region, long maxEntries, long maxBytes) {
        String name =
                CacheDefinition.nameOfRegion(node.getProperties().get("hibernate.cache.region_prefix") + "." + region);
        Definitions.change(
                store,
                name,
                old -> new CacheDefinition(name, old.expiry(), maxEntries, maxBytes, old.attributes()),
                () -> "an operator");
    }

    private void awaitHit(ToIntFunction<Session> read, int rows) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> run(read, rows).selects == 0);
    }

    private String report() {
        return CacheReport.of(node).toString();
    }

    @ParameterizedTest
    @EnumSource
    void aReadOfTooManyEntitiesOnlyFillsTheRegion(Read read) {
        open(Map.of());

        Cost first = run(read);
        awaitCachedParts(BOUND);
        assertThat(first.encodedParts).isBetween((long) BOUND, (long) FREE + BOUND);
        assertThat(first.sent).isLessThanOrEqualTo(FREE + BOUND + 2);

        fillRegionFrom(ROWS + 1);
        Cost second = run(read);
        assertThat(second.encodedParts).isLessThanOrEqualTo(FREE);
        assertThat(second.sent).isLessThanOrEqualTo(FREE);
        assertThat(report()).contains("Too large to cache", "region parts", "max-entries=" + BOUND);

        node.getCache().evict(Part.class);
        run(read);
        awaitCachedParts(BOUND);
    }

    @Test
    @Tag("long")
    void aBoundInBytesLimitsAReadToo() {
        open(Map.of("hibernate.cache.concord.max-entries", "3000"));
        alter(PARTS, CacheDefinition.UNBOUNDED, 20_000);
        ToIntFunction<Session> all =
                session -> parts(session, 1, ROWS + BOUND).list().size();

        run(all, ROWS + BOUND);

        assertThat(run(all, ROWS + BOUND).sent).isLessThan(FREE + 500);
        assertThat(report()).contains("max-bytes=20000");
    }

    @Test
    void aJobThatReadsBackTheRowsOfItsCursorKeepsItsLoads() {
        open(Map.of());
        run(Read.CURSOR);
        fillRegionFrom(ROWS + 1);

        Cost job = run(
                session -> {
                    try (Stream<Part> parts = parts(session, 1, ROWS).getResultStream()) {
                        return parts.mapToInt(part ->
                                        node.fromSession(each -> each.find(Part.class, part.id)).version + 1)
                                .sum();
                    }
                },
                ROWS);

        assertThat(job.selects).isLessThan(ROWS / 4);
    }

    @Test
    @Tag("long")
    void aWarmUpThatTheRegionAlmostHoldsIsSentOnEachRun() {
        open(Map.of());
        int rows = FREE + BOUND + BOUND / 4;
        ToIntFunction<Session> warmUp =
                session -> parts(session, 1, rows).list().size();
        run(warmUp, rows);
        fillRegionFrom(ROWS + 1);

        assertThat(run(warmUp, rows).encodedParts).isGreaterThanOrEqualTo(FREE + BOUND);
    }

    @Test
    void theSameStatementWithOtherParametersIsNotLimited() {
        open(Map.of());
        run(Read.QUERY);
        fillRegionFrom(1);

        assertThat(run(session -> parts(session, ROWS + 1, ROWS + BOUND).list().size(), BOUND).sent)
                .isEqualTo(BOUND);
    }

    @Test
    @Tag("long")
    void aReadThatHasShrunkIsCachedAgain() {
        open(Map.of());
        run(Read.COLLECTION);
        node.inTransaction(session -> session.createMutationQuery("update Part set machine = null where id > 1100")
                .executeUpdate());
        fillRegionFrom(ROWS + 1);

        awaitHit(Read.COLLECTION.rows, 1_100);
    }

    @Test
    void aRaisedBoundTakesEffectAtTheNextRun() {
        open(Map.of());
        run(Read.COLLECTION);
        run(Read.COLLECTION);
        assertThat(CacheReport.of(node)
                        .role(Machine.class.getName() + ".parts")
                        .orElseThrow()
                        .misses())
                .containsEntry("too-many-elements", 1L);

        alter(PARTS, ROWS, CacheDefinition.UNBOUNDED);

        awaitHit(Read.COLLECTION.rows, ROWS);
        assertThat(report()).doesNotContain("Too large to cache");
    }

    @Test
    @Tag("long")
    void aLargeCollectionIsAHitIfTheSessionHasItsElements() {
        open(Map.of());
        run(Read.COLLECTION);

        assertThat(run(
                                session ->
                                        Read.QUERY.rows.applyAsInt(session) + Read.COLLECTION.rows.applyAsInt(session),
                                2 * ROWS)
                        .selects)
                .isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"USE", "REFRESH"})
    void aLimitedReadReplacesStaleEntries(CacheStoreMode mode) {
        open(Map.of());
        run(Read.QUERY);
        fillRegionFrom(ROWS - BOUND + 1);
        sql("update Part set label = 'new', version = " + (mode == CacheStoreMode.USE ? 1 : 0));

        run(session -> withStoreMode(parts(session, 1, ROWS), mode).list().size(), ROWS);

        assertNewLabels(ROWS - BOUND + 1);
    }

    /** Hibernate 7.1 fails to set the store mode of a query that has no cache mode yet. */
    private static <T> SelectionQuery<T> withStoreMode(SelectionQuery<T> query, CacheStoreMode mode) {
        return query.setCacheMode(CacheMode.NORMAL).setCacheStoreMode(mode);
    }

    private void assertNewLabels(long first) {
        other.inTransaction(session -> {
            session.setCacheStoreMode(CacheStoreMode.BYPASS);
            assertThat(LongStream.rangeClosed(first, ROWS)
                            .filter(id -> other.getCache().contains(Part.class, id))
                            .mapToObj(id -> session.find(Part.class, id).label)
                            .distinct())
                    .isSubsetOf("new");
        });
    }

    @Test
    void aLimitedReadReplacesTheLoadsThatWaitForItsCommit() {
        open(Map.of());
        run(Read.QUERY);
        fillRegionFrom(ROWS + 1);

        node.inTransaction(session -> {
            session.doWork(connection -> {});
            parts(session, ROWS - 99, ROWS).list();
            session.clear();
            Databases.updateUnseen(session, "update Part set label = 'new'");
            parts(session, 1, ROWS).list();
            alter(PARTS, 2 * ROWS, CacheDefinition.UNBOUNDED); // so that the store keeps what it gets
        });
        awaitLoads(node);

        assertThat(other.getCache().contains(Part.class, (long) ROWS)).isTrue();
        assertNewLabels(ROWS - 99);
    }

    @Test
    @Tag("long")
    void nothingIsSkippedWithoutTheKeysOfTheRegion() {
        open(Map.of());
        beforeListing = () -> {
            throw new StoreUnavailableException("no answer");
        };

        assertThat(run(Read.QUERY).encodedParts).isEqualTo(ROWS);
    }

    /** Opens the nodes with a read timeout, and runs a large read while the store does not answer a listing. */
    void assertAReadOutrunsItsListing() {
        open(Map.of("hibernate.cache.concord.read-timeout", "100ms"));
        CountDownLatch hasReturned = new CountDownLatch(1);
        beforeListing = () -> hasReturned.await(1, TimeUnit.MINUTES);
        try {
            assertThat(run(Read.QUERY).encodedParts).isEqualTo(ROWS);
        } finally {
            hasReturned.countDown();
        }
    }

    @Test
    @Tag("long")
    void aShallowResultIsNotSentAgainUntilItChanges() {
        open(Map.of("hibernate.cache.query_cache_layout", "shallow"));
        ToIntFunction<Session> read = session -> list(session, "from Part where machine.id = 1 order by id");
        fillRegionFrom(ROWS + 1);
        Cost first = run(read, ROWS);
        Cost second = run(read, ROWS);

        assertThat(node.getStatistics().getQueryRegionStatistics(QUERIES).getElementCountInMemory())
                .isEqualTo(1);
        assertThat(first.sent).isGreaterThan(first.encodedParts);
        assertThat(second.sent).as("only parts are sent").isLessThanOrEqualTo(second.encodedParts);

        sql("update Part set machine_id = null where id > 10");
        run(read, 10);
        awaitHit(read, 10);
    }

    private void writeManual(int pages) {
        sql("insert into Manual(Machine_id, text) select 1, x || repeat('x', 90000) from system_range(1, %d)"
                .formatted(pages));
    }

    private void shortenManual() {
        sql("update Manual set text = 'short'");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void aValueAboveTheStoresLimitIsSentOnceUntilItShrinks(boolean isQuery) {
        open(Map.of());
        writeManual(200);
        ToIntFunction<Session> read = isQuery
                ? session -> list(session, "select page from Machine m join m.manual page")
                : session -> session.find(Machine.class, 1L).manual.size();
        run(read, 200);

        assertThat(run(read, 200).sent).isZero();
        assertThat(report())
                .contains("too-large 1", "Too large to cache", "the limit is 16777216 (setting limits.value)");

        shortenManual();
        run(read, 200);
        assertThat(run(read, 200).selects).isZero();
    }

    @Test
    @Tag("long")
    void aResultWithTooManyReferencesIsRemembered() {
        open(Map.of());
        String columns = "a.id"
                + LongStream.range(0, 60).mapToObj(i -> ", b.version + " + i).reduce("", String::concat);
        ToIntFunction<Session> read =
                session -> list(session, "select " + columns + " from Part a, Part b where b.id <= 4");
        run(read, 4 * (ROWS + BOUND));
        run(read, 4 * (ROWS + BOUND));

        assertThat(report()).contains("too-large 1", "more references", "1000000");
    }

    @Test
    @Tag("long")
    void aResultWithMutableColumnsIsCachedOnceItHasShrunk() {
        open(Map.of());
        writeManual(2);
        ToIntFunction<Session> read = session -> list(
                session, "select page, cast('2020-01-01 00:00:00' as Timestamp) from Machine m join m.manual page");
        lowerBytesOfQueries(read, 2);

        shortenManual();

        run(read, 2);
        run(read, 2);
        assertThat(run(read, 2).selects).isZero();
    }

    /** Bounds the results to 80,000 bytes, and runs a larger query until the node has noticed. */
    private void lowerBytesOfQueries(ToIntFunction<Session> read, int rows) {
        node.inTransaction(session -> list(session, "select id from Machine"));
        alter(QUERIES, BOUND, 80_000);
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> run(read, rows).equals(new Cost(0, 0, 1)));
    }

    @Test
    void aResultAboveTheRegionsBytesIsCachedOnceThatBoundIsRaised() {
        open(Map.of());
        writeManual(2);
        ToIntFunction<Session> read = session -> list(session, "select page from Machine m join m.manual page");
        lowerBytesOfQueries(read, 2);
        assertThat(report()).contains("max-bytes=80000");

        alter(QUERIES, BOUND, 1_000_000);

        awaitHit(read, 2);
    }

    @Test
    void aSkippedResultEvictsTheEntryThatItWouldHaveReplaced() {
        open(Map.of());
        writeManual(2);
        String hql = "select page from Machine m join m.manual page";
        ToIntFunction<Session> read = session -> list(session, hql);
        lowerBytesOfQueries(read, 2);
        sql("delete from Manual");
        assertThat(other.<Integer>fromTransaction(read::applyAsInt)).isZero();
        awaitLoads(other);
        writeManual(2);

        run(
                session -> session.createSelectionQuery(hql, Object.class)
                        .setCacheable(true)
                        .setCacheMode(CacheMode.REFRESH)
                        .list()
                        .size(),
                2);

        assertThat(other.<Integer>fromTransaction(read::applyAsInt)).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void aValueIsTriedAgainAfterManySkipsOrManyOtherValues() {
        open(Map.of());
        writeManual(1);
        Function<Integer, ToIntFunction<Session>> read = number -> session -> session.createSelectionQuery(
                        "select page from Machine m join m.manual page where m.id <= :number", String.class)
                .setParameter("number", (long) number)
                .setCacheable(true)
                .list()
                .size();
        lowerBytesOfQueries(read.apply(1), 1);

        assertThat(LongStream.range(0, 101).map(i -> run(read.apply(1), 1).sent).sum())
                .isEqualTo(1);

        for (int number = 2; number < 300; number++) {
            node.fromTransaction(read.apply(number)::applyAsInt);
        }
        awaitLoads(node);
        assertThat(run(read.apply(1), 1).sent).isEqualTo(1);
    }
}
