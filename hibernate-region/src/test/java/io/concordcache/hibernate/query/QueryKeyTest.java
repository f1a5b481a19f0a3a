package io.concordcache.hibernate.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.query.KeyEntities.Author;
import io.concordcache.hibernate.query.KeyEntities.Book;
import io.concordcache.hibernate.query.KeyEntities.BookCode;
import io.concordcache.hibernate.query.KeyEntities.Caller;
import io.concordcache.hibernate.query.KeyEntities.Shelf;
import jakarta.persistence.EntityGraph;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.query.NativeQuery;
import org.hibernate.query.SelectionQuery;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Queries that differ in what the database receives, or in how its rows are read, never share a cached result. */
@Tag("each-version")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
class QueryKeyTest {
    private static final LocalDateTime NOON = LocalDateTime.of(2027, 1, 8, 12, 0);

    private Deployment deployment;
    private List<SessionFactory> nodes;
    private SessionFactory uncached;

    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    String createDatabase() throws IOException {
        return "jdbc:h2:mem:" + UUID.randomUUID();
    }

    @BeforeAll
    void open() throws Exception {
        deployment = new Deployment(layout());
        Map<String, Object> settings = new HashMap<>(Map.of("hibernate.connection.url", createDatabase()));
        nodes = deployment.open(settings, KeyEntities.ALL);
        settings.put("hibernate.hbm2ddl.auto", "none");
        settings.put("hibernate.cache.use_second_level_cache", "false");
        settings.put("hibernate.cache.use_query_cache", "false");
        uncached = new Databases().open(settings, KeyEntities.ALL);
        nodes.getFirst().inTransaction(session -> {
            Shelf shelf = new Shelf(1);
            session.persist(shelf);
            for (int id = 1; id <= 4; id++) {
                Author author = new Author(id);
                session.persist(author);
                session.persist(new Book(2 * id - 1, author, shelf, NOON.plusHours(2 * id - 1)));
                session.persist(new Book(2 * id, author, shelf, NOON.plusHours(2 * id)));
            }
        });
    }

    @AfterAll
    void close() throws IOException {
        uncached.close();
        nodes.forEach(SessionFactory::close);
        deployment.close();
    }

    private static String print(SelectionQuery<?> query) {
        return query.setCacheable(true).list().stream()
                .map(row -> row instanceof Object[] columns
                        ? Arrays.toString(columns)
                        : row.getClass().getSimpleName() + " " + row)
                .toList()
                .toString();
    }

    @SafeVarargs
    @SuppressWarnings("varargs") // List.of only reads the array
    private <T> void assertDistinctHits(BiFunction<Session, T, SelectionQuery<?>> query, T... variants) {
        assertDistinctHits(
                List.of(variants),
                (factory, variant) -> factory.fromSession(session -> print(query.apply(session, variant))));
    }

    /** Asserts that each variant has an answer of its own, which both nodes then take from the cache. */
    private <T> void assertDistinctHits(List<T> variants, BiFunction<SessionFactory, T, String> read) {
        Function<SessionFactory, List<String>> readAll = factory ->
                variants.stream().map(each -> read.apply(factory, each)).toList();
        List<String> expected = readAll.apply(uncached);
        assertThat(expected).doesNotHaveDuplicates();
        for (SessionFactory node : nodes) {
            Runnable check = () -> assertThat(readAll.apply(node)).isEqualTo(expected);
            check.run();
            assertThat(Databases.selects(node, check)).as("statements").isZero();
        }
    }

    private static SelectionQuery<Object> hql(Session session, String text) {
        return session.createSelectionQuery(text, Object.class);
    }

    private static SelectionQuery<Object> books(Session session, String condition) {
        return hql(session, "select id from Book where " + condition + " order by id");
    }

    private static <T> NativeQuery<T> sql(Session session, String text, Class<T> type) {
        return session.createNativeQuery(text, type).addSynchronizedEntityClass(Book.class);
    }

    @Test
    void pagesOfAFetchJoin() {
        assertDistinctHits(
                (session, first) -> hql(session, "from Author a left join fetch a.books order by a.id")
                        .setFirstResult(first)
                        .setMaxResults(2),
                0,
                1,
                2);
        assertDistinctHits(
                (session, size) -> hql(session, "from Author a join fetch a.books order by a.id")
                        .setMaxResults(size),
                1,
                2,
                3);
    }

    @Test
    void pagesOfAnEntityGraph() {
        assertDistinctHits(
                (session, first) -> {
                    EntityManager entities = session;
                    EntityGraph<Author> graph = entities.createEntityGraph(Author.class);
                    graph.addAttributeNodes("books");
                    return (SelectionQuery<?>) entities.createQuery("from Author order by id desc", Author.class)
                            .setHint("jakarta.persistence.loadgraph", graph)
                            .setFirstResult(first)
                            .setMaxResults(2);
                },
                0,
                2);
    }

    @Test
    void pagesOfPlainAndNativeQueries() {
        assertDistinctHits(
                (session, first) ->
                        books(session, "id > 0").setFirstResult(first).setMaxResults(2),
                0,
                1,
                2);
        assertDistinctHits(
                (session, first) -> sql(session, "select id from Book order by id", Object.class)
                        .setFirstResult(first)
                        .setMaxResults(2),
                0,
                1,
                2);
        assertDistinctHits(
                (session, size) -> sql(session, "select id from Book order by id desc", Object.class)
                        .setMaxResults(size),
                1,
                2);
        assertDistinctHits(
                (session, size) ->
                        hql(session, "select id from Book order by id limit :n").setParameter("n", size),
                1,
                2);
    }

    @Test
    void theSameParametersInAnotherOrder() {
        assertDistinctHits(
                (session, condition) ->
                        books(session, condition).setParameter("a", 2).setParameter("b", 4),
                "id > :a and id <> :b and id <> :a",
                "id > :b and id <> :a and id <> :b");
        assertDistinctHits(
                (session, condition) ->
                        books(session, condition).setParameter("a", 2).setParameter("b", 4),
                "id = :a or id = :b and id = :a",
                "id = :a or id = :b and id = :b");
        assertDistinctHits(
                (session, condition) -> sql(
                                session, "select id from Book where " + condition + " order by id", Object.class)
                        .setParameter(1, 2)
                        .setParameter(2, 4),
                "id > ?1 and id <> ?2",
                "id > ?2 and id <> ?1");
    }

    @Test
    void listsThatSplitTheSameValuesDifferently() {
        List<Integer> values = List.of(1, 2, 3, 4);
        assertDistinctHits(
                (session, split) -> books(session, "id in :a or id - 4 in :b")
                        .setParameterList("a", values.subList(0, split))
                        .setParameterList("b", values.subList(split, 4)),
                1,
                2,
                3);
    }

    @Test
    void arraysAndNulls() {
        assertDistinctHits(
                (session, ids) -> books(session, "array_contains(:ids, id)").setParameter("ids", ids),
                new Integer[] {1, 2},
                new Integer[] {1, 3});
        assertDistinctHits(
                Arrays.asList(null, 1, 2),
                (factory, id) -> factory.fromSession(session ->
                        print(books(session, "id = coalesce(:id, 3)").setParameter("id", id, Integer.class))));
    }

    @Test
    void valuesThatDriversWrap() {
        assertDistinctHits(
                (session, loan) -> books(session, "loan = :loan").setParameter("loan", loan),
                Duration.ofDays(1),
                Duration.ofDays(2));
    }

    @Test
    void aFilterWithAResolver() {
        assertDistinctHits(
                List.of(1, 2),
                (factory, user) -> Caller.as(
                        user,
                        () -> factory.fromSession(session -> {
                            session.enableFilter("own");
                            return print(books(session, "id > 0"));
                        })));
    }

    @Test
    void convertersThatDependOnTheCaller() {
        assertDistinctHits(
                List.of(1, 2),
                (factory, user) -> Caller.as(
                        user,
                        () -> factory.fromSession(session ->
                                print(books(session, "place = :place").setParameter("place", 3)))));
        assertDistinctHits(
                List.of(1, 2),
                (factory, user) -> Caller.as(
                        user,
                        () -> factory.fromSession(session -> {
                            session.enableFilter("placed").setParameter("place", 3);
                            return print(books(session, "id > 0"));
                        })));
    }

    @Test
    void timeZonesAndFractionsOfAMillisecond() {
        assertDistinctHits(List.of("UTC", "GMT+02:00"), (factory, zone) -> {
            try (Session session = factory.withOptions()
                    .jdbcTimeZone(TimeZone.getTimeZone(zone))
                    .openSession()) {
                return print(books(session, "added > :time").setParameter("time", NOON.plusHours(3)));
            }
        });
        assertDistinctHits(
                (session, nanos) -> books(session, "added >= :time")
                        .setParameter("time", NOON.plusHours(3).plusNanos(nanos)),
                0,
                1_000);
    }

    @Test
    void theSameSqlReadAsAnotherType() {
        assertDistinctHits(
                (session, entity) -> hql(session, "select code from " + entity + " order by id"), "Book", "BookCode");
        assertDistinctHits(
                (session, type) -> sql(session, "select code from Book order by id", type),
                Integer.class,
                String.class);
        // Hibernate 7.0 and 7.1 cannot cache a result with unused columns.
        if (!HibernateVersion.isAtLeast(7, 0) || HibernateVersion.isAtLeast(7, 2)) {
            assertDistinctHits(
                    (session, column) -> sql(session, "select id, author_id from Book order by id", Object.class)
                            .addScalar(column, Integer.class),
                    "id",
                    "author_id");
        }
        assertDistinctHits(
                (session, type) -> sql(session, "select id, code from Book order by id", type),
                BookCode.class,
                Object[].class);
    }

    /** With a shallow layout, Hibernate caches only the rows that remain after it has removed duplicates. */
    @Test
    void theSameSqlWithAndWithoutDuplicates() {
        assertDistinctHits(
                (session, type) -> session.createSelectionQuery("select s from Book b join b.shelf s", type),
                Shelf.class,
                Object[].class);
    }

    @Test
    void aLobIsLeftToTheDatabase() {
        for (byte id = 1; id <= 2; id++) {
            byte[] cover = {id};
            Function<Session, String> read =
                    session -> print(books(session, "cover = :cover").setParameter("cover", cover));
            String expected = uncached.fromSession(read::apply);
            for (SessionFactory node : nodes) {
                assertThat(Databases.selects(
                                node,
                                () -> assertThat(node.<String>fromSession(read::apply))
                                        .isEqualTo(expected)))
                        .isOne();
            }
        }
    }
}
