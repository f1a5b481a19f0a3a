package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionBuilder;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement inspector that changes what a statement means ends the caching of its tables, and any other costs no hit. */
@Tag("slow")
@Tag("each-version")
@SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternatives
class InspectorTest extends LibraryFixture {
    private static final Function<Session, Object> PRICE = find(Item.class, 1, item -> item.price);
    private static final Function<Session, Object> VISITS = find(Visitor.class, 1, visitor -> visitor.visits);
    private static final StatementInspector TO_ARCHIVE = sql -> sql.replaceAll("\\b(item|tag)\\b", "old_$1");

    /** Stands for the state of a request, on which the factory's inspector depends. */
    private StatementInspector current;

    private String prefix;

    @Entity(name = "item")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Item {
        @Id
        long id = 3;

        @NaturalId
        String code = "c";

        int price;

        @ElementCollection
        @CollectionTable(name = "tag", joinColumns = @JoinColumn(name = "owner"))
        @Column(name = "label")
        @Cache(usage = READ_WRITE)
        Set<String> tags;
    }

    @Entity(name = "old_item")
    @Cache(usage = READ_WRITE)
    static class OldItem {
        @Id
        long id;

        int price;
    }

    private record Read(Function<Session, Object> work, Object plain, Object archived) {}

    @Override
    Database database() {
        return null;
    }

    @BeforeEach
    void openShop() {
        sql("drop schema if exists archive cascade", "drop table if exists item, tag, old_item, old_tag");
        sql("create schema archive");
        for (String kind : List.of("", "old_", "archive.")) {
            sql(
                    "create table " + kind + "item (id bigint primary key, code varchar(9), price int)",
                    "create table " + kind + "tag (owner bigint, label varchar(9))",
                    "insert into " + kind + "item values "
                            + (kind.isEmpty() ? "(1, 'a', 10)" : "(1, 'b', 5), (2, 'a', 6)"),
                    "insert into " + kind + "tag values (1, '" + (kind.isEmpty() ? "new" : "old") + "')");
        }
        current = sql -> sql;
        prefix = UUID.randomUUID().toString();
        reader = node();
        writer = node();
    }

    private SessionFactory node() {
        return node(sql -> current.inspect(sql));
    }

    private SessionFactory node(StatementInspector inspector) {
        return newFactory(
                prefix,
                Map.of("hibernate.session_factory.statement_inspector", inspector),
                Item.class,
                OldItem.class,
                Visitor.class);
    }

    @AfterEach
    void closeShop() {
        reader.close();
        writer.close();
    }

    static Stream<Read> reads() {
        return Stream.of(
                new Read(PRICE, 10, 5),
                new Read(find(Item.class, 1, item -> List.copyOf(item.tags)), List.of("new"), List.of("old")),
                new Read(session -> session.bySimpleNaturalId(Item.class).load("a").id, 1L, 2L),
                new Read(query("select max(price) from item"), 10, 6));
    }

    private Object readWith(StatementInspector inspector, Function<Session, Object> read) {
        try (Session session =
                reader.withOptions().statementInspector(inspector).openSession()) {
            return read.apply(session);
        }
    }

    @ParameterizedTest
    @MethodSource("reads")
    void theFirstRewriteEndsTheHitsOfAllNodes(Read read) {
        assertCaches(read.work, read.plain);

        current = TO_ARCHIVE;
        write(session -> session.createSelectionQuery("from item left join fetch tags", Item.class)
                .list());

        assertAnswersDiffer(reader, read);
        try (SessionFactory late = node()) {
            assertAnswersDiffer(late, read);
        }
        assertCaches(VISITS, 0);
        assertThat(CacheReport.of(reader).toString()).contains("bypassed-visibility");
        assertThat(logged("StatementInspector")).isNotEmpty().noneMatch(line -> line.contains("visitor"));
    }

    @ParameterizedTest
    @MethodSource("reads")
    void theFirstCallerWhoseSelectIsRewrittenGetsNoHit(Read read) {
        assertCaches(read.work, read.plain);

        current = TO_ARCHIVE;

        assertThat(reader.fromTransaction(read.work::apply)).isEqualTo(read.archived);
    }

    @Test
    void aRewriteOfOnlyTheNextStatementIsNotLost() {
        assertCaches(PRICE, 10);

        current = sql -> {
            current = next -> next;
            return TO_ARCHIVE.inspect(sql);
        };

        assertThat(reader.fromTransaction(PRICE::apply)).isEqualTo(5);
    }

    /** Returns its argument in each of the usual ways. */
    @SuppressWarnings("serial")
    private static class Recorder implements StatementInspector {
        final List<String> statements = new ArrayList<>();

        @Override
        public String inspect(String sql) {
            synchronized (statements) {
                if (!sql.startsWith("select")) {
                    return null;
                }
                statements.add(sql.strip());
                return sql;
            }
        }
    }

    @Test
    @SuppressWarnings("serial")
    void anInspectorThatOnlyRecordsSeesNoHit() {
        Recorder recorder = new Recorder() {};
        StatementInspector lambda = sql -> {
            recorder.statements.add(sql);
            return sql;
        };
        for (StatementInspector each : List.of(recorder, recorder::inspect, lambda)) {
            reader.close();
            reader = node(each);
            assertCaches(PRICE, 10);
            recorder.statements.clear();

            assertThat(reader.fromTransaction(PRICE::apply)).isEqualTo(10);

            assertThat(recorder.statements).isEmpty();
        }
    }

    @Test
    void anInspectorThatMayReturnAnotherTextIsAsked() {
        boolean[] isArchive = {false};
        StatementInspector choosing = sql -> isArchive[0] ? TO_ARCHIVE.inspect(sql) : sql;
        StatementInspector assigning = sql -> {
            if (isArchive[0]) {
                sql = TO_ARCHIVE.inspect(sql);
            }
            return sql;
        };
        for (StatementInspector each : List.of(choosing, assigning)) {
            isArchive[0] = false;
            prefix = UUID.randomUUID().toString();
            reader.close();
            reader = node(each);
            assertCaches(PRICE, 10);

            isArchive[0] = true;

            assertThat(reader.fromTransaction(PRICE::apply)).isEqualTo(5);
        }
    }

    private void assertAnswersDiffer(SessionFactory node, Read read) {
        for (boolean isArchive : List.of(false, false, false, true, false)) {
            current = isArchive ? TO_ARCHIVE : sql -> sql;
            assertThat(node.fromTransaction(read.work::apply)).isEqualTo(isArchive ? read.archived : read.plain);
        }
    }

    @ParameterizedTest
    @MethodSource("reads")
    void aSessionsOwnInspectorGetsNoEntryOfAnotherTable(Read read) {
        assertCaches(read.work, read.plain);

        assertThat(readWith(sql -> sql.replaceAll("\\b(item|tag)\\b", "archive.$1"), read.work))
                .isEqualTo(read.archived);

        assertThat(reader.fromTransaction(read.work::apply)).isEqualTo(read.plain);
    }

    @Test
    void anInspectorThatLeavesOneRoleAloneMayStillRewriteAnother() {
        assertCaches(PRICE, 10);
        StatementInspector hiding = sql -> sql.contains(" item ") ? sql + " and price < 10" : sql;

        assertThat(readWith(hiding, VISITS)).isEqualTo(0);
        assertThat(readWith(hiding, PRICE)).isNull();
    }

    @Test
    void aSessionReturnsTheApplicationsOwnInspector() {
        reader.inSession(session -> {
            assertThat(PRICE.apply(session)).isEqualTo(10);

            assertThat(session.unwrap(SessionImplementor.class)
                            .getJdbcSessionContext()
                            .getStatementInspector())
                    .isSameAs(reader.getSessionFactoryOptions().getStatementInspector());
        });
    }

    @Test
    void statelessAndChildSessionsAreCovered() {
        assertCaches(PRICE, 10);
        assertThat(readWith(TO_ARCHIVE, parent -> {
                    try (Session child =
                            parent.sessionWithOptions().connection().openSession()) {
                        return PRICE.apply(child);
                    }
                }))
                .isEqualTo(5);

        assertCaches(VISITS, 0);
        try (StatelessSession session = reader.withStatelessOptions()
                .statementInspector((StatementInspector) sql -> sql.replaceFirst("\\w+\\.visits", "7"))
                .openStatelessSession()) {
            assertThat(session.get(Visitor.class, 1L).visits).isEqualTo(7);
        }
    }

    @Test
    void aRewrittenWriteInvalidatesWhatItReallyWrites() {
        Function<Session, Object> archived = find(OldItem.class, 1, item -> item.price);
        current = TO_ARCHIVE;
        assertThat(writer.fromTransaction(PRICE::apply)).isEqualTo(5);
        assertCaches(archived, 5);

        write(session -> session.find(Item.class, 1L).price++);
        assertCaches(archived, 6);

        write(session ->
                session.createMutationQuery("update item set price = 7").executeUpdate());
        assertCaches(archived, 7);
        current = sql -> sql;
        assertThat(reader.fromTransaction(PRICE::apply)).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"update", "insert"})
    void aCommitDoesNotCacheWhatARewrittenWriteDidNotStore(String verb) {
        current = sql ->
                sql.startsWith(verb) ? sql.replace("price=?", "price=?*2").replace(",?,", ",?*2,") : sql;

        write(session -> session.persist(priced(4)));
        assertThat(reader.fromTransaction(find(Item.class, 3, item -> item.price)::apply))
                .hasToString(DatabaseServer.select(url, "select price from item where id = 3"));
        write(session -> session.find(Item.class, 3L).price = 1);
        assertThat(reader.fromTransaction(find(Item.class, 3, item -> item.price)::apply))
                .hasToString(DatabaseServer.select(url, "select price from item where id = 3"));
    }

    private static Item priced(int price) {
        Item item = new Item();
        item.price = price;
        return item;
    }

    @Test
    void aHitFromBeforeTheFirstRewriteIsNotWrittenBack() {
        assertCaches(PRICE, 10);
        assertThat(writer.fromTransaction(PRICE::apply)).isEqualTo(10);

        assertThatThrownBy(() -> write(session -> {
                    session.find(Item.class, 1L).price++;
                    current = TO_ARCHIVE;
                }))
                .satisfiesAnyOf(
                        failure -> assertThat(failure).isInstanceOf(OptimisticLockException.class),
                        failure -> assertThat(failure).hasCauseInstanceOf(OptimisticLockException.class));
        write(session -> session.find(Item.class, 1L).price++);

        assertThat(DatabaseServer.select(url, "select price from old_item where id = 1"))
                .isEqualTo("6");
    }

    @Test
    void commentsAndHintsCostNoHit() {
        List<StatementInspector> harmless = List.of(
                _ -> null,
                sql -> "/* " + UUID.randomUUID() + " from tag */ " + sql + "; -- traced",
                sql -> sql.replaceFirst("select", "select /*+ first_rows */\n"),
                sql -> sql.replaceFirst("from item \\w+", "$0 use index ()"));
        for (StatementInspector each : harmless) {
            current = each;
            reader.getCache().evictAllRegions();
            reads().forEach(read -> assertCaches(read.work, read.plain));
        }

        write(session -> session.find(Visitor.class, 1L).visits++);
        assertThat(Databases.selects(writer, () -> writer.fromTransaction(VISITS::apply)))
                .isZero();
        assertThat(logged("StatementInspector")).isEmpty();
    }

    /** Hibernate 6.6 takes only a {@link StatementInspector}. */
    private Object readWithOperator(UnaryOperator<String> inspector, Function<Session, Object> read)
            throws ReflectiveOperationException {
        SessionBuilder options = reader.withOptions();
        try {
            SessionBuilder.class
                    .getMethod("statementInspector", UnaryOperator.class)
                    .invoke(options, inspector);
        } catch (NoSuchMethodException _) {
            options.statementInspector((StatementInspector) inspector::apply);
        }
        try (Session session = options.openSession()) {
            return read.apply(session);
        }
    }

    @ParameterizedTest
    @MethodSource("reads")
    void anInspectorOfSeveralSessionsGetsHitsUntilItRewrites(Read read) throws ReflectiveOperationException {
        assertCaches(read.work, read.plain);
        UnaryOperator<String> shared = sql -> current.inspect(sql);
        long before = reader.getStatistics().getPrepareStatementCount();
        assertThat(readWithOperator(shared, read.work)).isEqualTo(read.plain);
        assertThat(reader.getStatistics().getPrepareStatementCount()).isEqualTo(before);

        current = TO_ARCHIVE;

        assertThat(readWithOperator(shared, read.work)).isEqualTo(read.archived);
    }

    @Test
    void theSameHoldsForAnInspectorThatIsNoOperator() {
        assertCaches(PRICE, 10);
        StatementInspector shared = sql -> current.inspect(sql);
        assertThat(readWith(shared, PRICE)).isEqualTo(10);

        current = TO_ARCHIVE;

        assertThat(readWith(shared, PRICE)).isEqualTo(5);
    }

    @Test
    void aSessionsOwnInspectorThatOnlyCountsSeesNoHit() throws ReflectiveOperationException {
        assertCaches(PRICE, 10);
        int[] calls = {0};
        UnaryOperator<String> counter = sql -> {
            calls[0]++;
            return sql;
        };
        Recorder recorder = new Recorder();

        if (HibernateVersion.isAtLeast(7, 0)) {
            assertThat(readWithOperator(counter, PRICE)).isEqualTo(10);
            assertThat(readWithOperator(recorder::inspect, PRICE)).isEqualTo(10);
        }
        assertThat(readWith(recorder, PRICE)).isEqualTo(10);

        assertThat(calls[0]).isZero();
        assertThat(recorder.statements).isEmpty();
    }
}
