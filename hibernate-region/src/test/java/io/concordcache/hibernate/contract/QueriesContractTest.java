package io.concordcache.hibernate.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.contract.Model.Author;
import io.concordcache.hibernate.contract.Model.Book;
import io.concordcache.hibernate.contract.Model.Plain;
import java.util.List;
import java.util.function.Function;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.query.SelectionQuery;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests cacheable queries. */
class QueriesContractTest extends Contract {
    @BeforeEach
    void fill() {
        assumeQueryCache();
        given(session -> {
            Author author = new Author(1, "Ann");
            session.persist(author);
            book(session, 1, author, "a");
            book(session, 2, author, "b");
            session.persist(new Plain(1, "plain"));
        });
    }

    private <T> List<T> result(Function<Session, SelectionQuery<T>> query) {
        return factory.fromSession(
                session -> query.apply(session).setCacheable(true).list());
    }

    private static SelectionQuery<String> titles(Session session) {
        return session.createSelectionQuery("select title from Book order by id", String.class);
    }

    @Test
    void aResultIsAHitUntilItsTablesChange() {
        assertThat(result(QueriesContractTest::titles)).containsExactly("title 1", "title 2");
        assertHits(() -> assertThat(result(QueriesContractTest::titles)).containsExactly("title 1", "title 2"));
        write(session -> session.persist(new Plain(2, "of another table")));
        assertHits(() -> result(QueriesContractTest::titles));
        write(session -> session.find(Book.class, 1L).title = "new");
        assertThat(result(QueriesContractTest::titles)).containsExactly("new", "title 2");
        assertHits(() -> assertThat(result(QueriesContractTest::titles)).containsExactly("new", "title 2"));
        write(session -> session.remove(session.find(Book.class, 2L)));
        assertThat(result(QueriesContractTest::titles)).containsExactly("new");
        write(session -> session.createMutationQuery("delete from Book").executeUpdate());
        assertThat(result(QueriesContractTest::titles)).isEmpty();
    }

    @Test
    void entitiesOfAResultAreHitsToo() {
        Function<Session, SelectionQuery<Book>> books =
                session -> session.createSelectionQuery("from Book order by id", Book.class);
        result(books);
        assertHits(() ->
                assertThat(result(books)).extracting((Book book) -> book.title).containsExactly("title 1", "title 2"));
    }

    @Test
    void parametersAndPagingArePartOfTheKey() {
        Function<Session, SelectionQuery<String>> first = session -> session.createSelectionQuery(
                        "select title from Book where id >= :from order by id", String.class)
                .setParameter("from", 1L)
                .setMaxResults(1);
        Function<Session, SelectionQuery<String>> second = session -> session.createSelectionQuery(
                        "select title from Book where id >= :from order by id", String.class)
                .setParameter("from", 2L)
                .setMaxResults(1);
        for (int round = 0; round < 2; round++) {
            assertThat(result(first)).containsExactly("title 1");
            assertThat(result(second)).containsExactly("title 2");
            assertThat(result(session -> first.apply(session).setFirstResult(1)))
                    .containsExactly("title 2");
        }
        assertHits(() -> {
            result(first);
            result(second);
        });
    }

    @Test
    void rowsOfSeveralColumnsAreCached() {
        Function<Session, SelectionQuery<Object[]>> rows = session ->
                session.createSelectionQuery("select b.id, b.author.name, b from Book b order by b.id", Object[].class);
        result(rows);
        assertHits(() -> {
            Object[] row = result(rows).get(1);
            assertThat(row[0]).isEqualTo(2L);
            assertThat(row[1]).isEqualTo("Ann");
            assertThat(((Book) row[2]).title).isEqualTo("title 2");
        });
    }

    @Test
    void fetchedAssociationsAreInTheCachedResult() {
        Function<Session, SelectionQuery<Author>> authors =
                session -> session.createSelectionQuery("from Author a join fetch a.books", Author.class);
        result(authors);
        assertHits(() -> assertThat(result(authors).get(0).books).hasSize(2));
    }

    @Test
    void nativeQueriesAreCached() {
        Function<Session, SelectionQuery<Object[]>> rows =
                session -> session.createNativeQuery("select id, title from Book order by id", Object[].class)
                        .addSynchronizedEntityClass(Book.class);
        assertThat(result(rows).get(0)).containsExactly(1L, "title 1");
        assertHits(() -> assertThat(result(rows).get(0)).containsExactly(1L, "title 1"));
        write(session -> session.find(Book.class, 1L).title = "new");
        assertThat(result(rows).get(0)).containsExactly(1L, "new");
    }

    @Test
    void aQueryMayHaveARegionOfItsOwn() {
        Function<Session, SelectionQuery<String>> own =
                session -> titles(session).setCacheRegion("own");
        result(own);
        result(QueriesContractTest::titles);
        assertThat(factory.getCache().containsQuery("own")).isTrue();
        assertThat(statistics.getQueryRegionStatistics("own").getPutCount()).isEqualTo(1);
        factory.getCache().evictQueryRegion("own");
        assertHits(() -> result(QueriesContractTest::titles));
        assertStatements(1, () -> result(own));
        factory.getCache().evictDefaultQueryRegion();
        assertHits(() -> result(own));
        assertStatements(1, () -> result(QueriesContractTest::titles));
        factory.getCache().evictQueryRegions();
        assertStatements(2, () -> {
            result(own);
            result(QueriesContractTest::titles);
        });
    }

    @Test
    void queriesHonourCacheModes() {
        result(QueriesContractTest::titles);
        write(session -> Databases.updateUnseen(session, "update Book set title = 'outside'"));
        assertThat(result(QueriesContractTest::titles)).startsWith("title 1");
        assertThat(result(session -> titles(session).setCacheMode(CacheMode.IGNORE)))
                .startsWith("outside");
        assertThat(result(QueriesContractTest::titles)).startsWith("title 1");
        assertThat(result(session -> titles(session).setCacheMode(CacheMode.REFRESH)))
                .startsWith("outside");
        assertThat(result(QueriesContractTest::titles)).startsWith("outside");
    }

    @Test
    void aSessionSeesItsOwnChanges() {
        result(QueriesContractTest::titles);
        write(session -> {
            session.find(Book.class, 1L).title = "mine";
            assertThat(titles(session).setCacheable(true).list()).startsWith("mine");
        });
        assertThat(result(QueriesContractTest::titles)).startsWith("mine");
    }

    @Test
    void rolledBackChangesAreInNoResult() {
        result(QueriesContractTest::titles);
        read(session -> {
            session.beginTransaction();
            session.find(Book.class, 1L).title = "never";
            assertThat(titles(session).setCacheable(true).list()).startsWith("never");
            session.getTransaction().rollback();
        });
        assertThat(result(QueriesContractTest::titles)).startsWith("title 1");
    }
}
