package io.concordcache.hibernate.automatic;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.automatic.Library.Author;
import io.concordcache.hibernate.automatic.Library.Book;
import io.concordcache.hibernate.automatic.Library.Genre;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Tuple;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.ScrollableResults;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.query.Query;
import org.hibernate.query.SelectionQuery;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the answers of an unannotated application with those of the same program without a cache. */
@Tag("slow")
@WithoutReadTimeout
@ExtendWith(QuietHibernate.class)
class AutomaticAnswersTest {
    private static final String TITLES = "select b.id as id, b.title as title from Book b order by b.id";

    private record Read(String name, Function<Session, Object> work) {
        String answer(SessionFactory factory) {
            try (Session session = factory.openSession()) {
                session.beginTransaction();
                try {
                    return String.valueOf(work.apply(session));
                } catch (RuntimeException e) {
                    return e.toString();
                } finally {
                    session.getTransaction().rollback();
                }
            }
        }
    }

    record Line(long id, String title) {}

    private static SelectionQuery<Book> books(Session session) {
        return session.createSelectionQuery("from Book order by id", Book.class);
    }

    private static SelectionQuery<Object[]> titles(Session session) {
        return session.createSelectionQuery(TITLES, Object[].class);
    }

    /** Only this way to transformers links with all versions of Hibernate. */
    private static Query<Object[]> transformable(EntityManager session) {
        return (Query<Object[]>) session.createQuery(TITLES, Object[].class);
    }

    private static List<Book> named(EntityManager session, String name) {
        return session.createNamedQuery(name, Book.class).getResultList();
    }

    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative to bySimpleNaturalId
    private static final List<Read> CACHED = List.of(
            new Read("entity", session -> session.find(Author.class, 1L)),
            new Read("entities of a collection", session -> session.find(Author.class, 1L).books),
            new Read("values of a collection", session -> new TreeSet<>(session.find(Author.class, 1L).prizes)),
            new Read(
                    "natural id",
                    session -> session.bySimpleNaturalId(Author.class).load("login1")),
            new Read("list", session -> books(session).list()),
            new Read("named", session -> named(session, "unhinted")),
            new Read("count", session -> books(session).getResultCount()),
            new Read("first page", session -> books(session).setMaxResults(2).list()),
            new Read(
                    "second page",
                    session -> books(session).setFirstResult(2).setMaxResults(2).list()),
            new Read(
                    "read-only",
                    session -> session.isReadOnly(
                            books(session).setReadOnly(true).list().getFirst())),
            new Read(
                    "modifiable",
                    session -> session.isReadOnly(books(session).list().getFirst())),
            new Read(
                    "lock mode",
                    session -> session.getCurrentLockMode(books(session).list().getFirst())),
            new Read(
                    "arrays",
                    session -> Arrays.deepToString(titles(session).list().toArray())),
            new Read(
                    "tuple transformer",
                    session -> transformable(session)
                            .setTupleTransformer((row, aliases) -> aliases[1] + "=" + row[1])
                            .getResultList()),
            new Read(
                    "list transformer",
                    session -> Arrays.deepToString(transformable(session)
                            .setResultListTransformer(List::reversed)
                            .getResultList()
                            .toArray())),
            new Read(
                    "tuples",
                    session -> session.createSelectionQuery(
                                    "select b.id as id, b.title as title from Book b order by b.id", Tuple.class)
                            .list()
                            .getFirst()
                            .get("title")),
            new Read(
                    "records",
                    session -> session.createSelectionQuery(
                                    "select b.id, b.title from Book b order by b.id", Line.class)
                            .list()),
            new Read(
                    "duplicate values",
                    session -> session.createSelectionQuery(
                                    "select b.author.name from Book b order by b.id", String.class)
                            .list()),
            new Read(
                    "duplicate entities",
                    session -> session.createSelectionQuery(
                                    "select a from Author a join a.books b order by b.id", Author.class)
                            .list()),
            new Read(
                    "fetch join",
                    session -> session
                            .createSelectionQuery("from Author a join fetch a.books order by a.id", Author.class)
                            .list()
                            .stream()
                            .map(author -> author + "" + author.books)
                            .toList()),
            new Read("fetch graph", session -> {
                var graph = session.createEntityGraph(Book.class);
                graph.addAttributeNodes("author");
                Book book = books(session)
                        .setHint("jakarta.persistence.fetchgraph", graph)
                        .list()
                        .getFirst();
                return Hibernate.isInitialized(book.author) + " " + book.author;
            }),
            new Read("result that another session had already", session -> {
                SelectionQuery<Book> query = session.createSelectionQuery(
                        "from Book b join fetch b.author a join fetch a.prizes where b.id = 11", Book.class);
                query.list();
                return new TreeSet<>(query.list().getFirst().author.prizes);
            }),
            new Read(
                    "no graph",
                    session -> Hibernate.isInitialized(books(session).list().getFirst().author)),
            new Read("edited result", session -> {
                List<Object[]> rows = session.createSelectionQuery(
                                "select cover, published from Book order by id", Object[].class)
                        .list();
                String answer = Arrays.deepToString(rows.toArray());
                ((byte[]) rows.getFirst()[0])[0]++;
                ((Timestamp) rows.getFirst()[1]).setTime(0);
                rows.clear();
                return answer;
            }),
            new Read(
                    "converted argument",
                    session -> session.createSelectionQuery("from Book where genre = :genre order by id", Book.class)
                            .setParameter("genre", new Genre("novel"))
                            .list()),
            new Read("criteria", session -> {
                var builder = session.getCriteriaBuilder();
                var query = builder.createQuery(Book.class);
                query.where(query.from(Book.class).get("title").in("book11", "none"));
                return session.createSelectionQuery(query).list();
            }),
            new Read(
                    "no result",
                    session -> session.createSelectionQuery("from Book where id < 0", Book.class)
                            .getSingleResult()),
            new Read("several results", session -> books(session).getSingleResult()));

    private static final List<Read> UNCACHED = List.of(
            new Read(
                    "hint",
                    session -> books(session)
                            .setHint("org.hibernate.cacheable", false)
                            .list()),
            new Read("named with hint", session -> named(session, "refused")),
            new Read(
                    "count with hint",
                    session -> books(session).setCacheable(false).getResultCount()),
            new Read(
                    "mode of the query",
                    session -> books(session).setCacheMode(CacheMode.IGNORE).list()),
            new Read("mode of the session", session -> {
                session.setCacheMode(CacheMode.IGNORE);
                return books(session).list();
            }),
            new Read(
                    "refresh",
                    session -> books(session).setCacheMode(CacheMode.REFRESH).list()),
            new Read(
                    "lock",
                    session -> books(session)
                            .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                            .list()),
            new Read("stream", session -> {
                try (Stream<Book> rows = books(session).getResultStream()) {
                    return rows.toList();
                }
            }),
            new Read("scroll", session -> {
                try (ScrollableResults<Book> rows = books(session).scroll()) {
                    return rows.next() ? rows.get() : "";
                }
            }),
            new Read(
                    "native",
                    session -> session.createNativeQuery("select title from Book order by id", String.class)
                            .list()),
            new Read(
                    "clock",
                    session -> session.createSelectionQuery(
                                    "from Book where published < current_timestamp order by id", Book.class)
                            .list()),
            new Read(
                    "no table",
                    session -> session.createSelectionQuery("select 1", Integer.class)
                            .list()),
            new Read("merge", session -> {
                Author author = session.find(Author.class, 2L);
                session.clear();
                return Hibernate.isInitialized(session.merge(author).books);
            }),
            new Read("own write", session -> {
                session.find(Book.class, 11L).title = "draft";
                return books(session).list();
            }),
            new Read(
                    "failure",
                    session -> session.createSelectionQuery("select 1 / (id - 13) from Book order by id", Long.class)
                            .list()));

    private static void compare(SessionFactory cached, SessionFactory plain) {
        for (Read read : CACHED) {
            String expected = read.answer(plain);
            await(read.name)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> statementsOf(read, cached, expected) == 0);
        }
        for (Read read : UNCACHED) {
            String expected = read.answer(plain);
            for (int run = 0; run < 4; run++) {
                assertThat(statementsOf(read, cached, expected)).as(read.name).isPositive();
            }
        }
    }

    private static long statementsOf(Read read, SessionFactory cached, String expected) {
        return selects(
                cached, () -> assertThat(read.answer(cached)).as(read.name).isEqualTo(expected));
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "CLIENTS"})
    void hitsAreTheAnswersOfNoCacheAfterEachWriteAndInAnOutage(Deployment.Layout layout) throws Exception {
        String url = Library.newDatabase();
        List<OutageStore> stores = new ArrayList<>();
        try (Deployment deployment = new Deployment(layout, store -> {
            stores.add(new OutageStore(store));
            return stores.getLast();
        })) {
            List<SessionFactory> nodes = deployment.open(
                    Map.of(Library.SWITCH, "true", "hibernate.connection.url", url), Author.class, Book.class);
            try (SessionFactory writer = nodes.get(0);
                    SessionFactory reader = nodes.get(1);
                    SessionFactory plain = Library.open(Map.of(
                            "hibernate.connection.url", url,
                            "hibernate.hbm2ddl.auto", "none",
                            "hibernate.cache.use_second_level_cache", "false"))) {
                writer.inTransaction(Library::populate);
                compare(reader, plain);

                writer.inTransaction(session -> {
                    Author author = session.find(Author.class, 1L);
                    author.name = "renamed";
                    author.prizes.add("another");
                    Library.addBook(session, 1, author);
                    session.remove(session.find(Book.class, 12L));
                });
                compare(reader, plain);

                stores.get(1).startOutage();
                CACHED.forEach(
                        read -> assertThat(read.answer(reader)).as(read.name).isEqualTo(read.answer(plain)));
                stores.get(1).endOutage();
            }
        }
    }
}
