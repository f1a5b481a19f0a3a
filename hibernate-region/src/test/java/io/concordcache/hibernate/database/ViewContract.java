package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.database.ViewEntities.Appraisal;
import io.concordcache.hibernate.database.ViewEntities.Bargain;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Display;
import io.concordcache.hibernate.database.ViewEntities.Listing;
import io.concordcache.hibernate.database.ViewEntities.Offer;
import io.concordcache.hibernate.database.ViewEntities.Rating;
import io.concordcache.hibernate.database.ViewEntities.Shelf;
import io.concordcache.hibernate.database.ViewEntities.Stock;
import io.concordcache.hibernate.database.ViewEntities.UncachedBook;
import io.concordcache.hibernate.database.ViewEntities.Valuation;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.exception.SQLGrammarException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What reads a view follows the writes of the view's tables. */
abstract class ViewContract extends LibraryFixture {
    static final String RATING =
            "create view rating as select book as id, count(*) as reviews from review group by book";
    static final String WORTH = "create view Worth as select shelf as id, sum(price) as total from book group by shelf";

    static final Function<Session, Object> BARGAIN = find(Bargain.class, 1, each -> each.price);
    static final Function<Session, Object> BOOK = find(Book.class, 1, each -> each.price);
    static final Function<Session, Object> REVIEWS = find(Rating.class, 1, each -> each.reviews);
    static final Function<Session, Object> VALUATION = find(Valuation.class, 1, each -> each.total);
    static final Function<Session, Object> STOCK = query("select books from stock");

    private List<SessionFactory> nodes;

    /** Gives the application the privileges on a further schema. */
    void grantSchema(String name) {}

    @BeforeAll
    void createViews() {
        String other = "other" + UUID.randomUUID().toString().substring(0, 8);
        DatabaseServer.execute(adminUrl, "create schema " + other);
        grantSchema(other);
        String home = database() != null && database().isMysqlFamily()
                ? DatabaseServer.select(url, "select database()")
                : "public";
        sql(
                "create view offer as select id, price as amount from book",
                "create view " + other + ".cheap as select * from " + home
                        + ".book where price < 10 and title <> 'it''s from visitor'",
                "create view bargain as select * from " + other + ".cheap",
                "create view stock as with c (shelf) as (select b.shelf from book b where trim(leading 'x' from b.title) is not null)"
                        + " select shelf as id, count(*) as books from c group by shelf",
                "create view listing as select b.id, b.price, s.name from book b join shelf s on s.id = b.shelf",
                "create table pick (shelf bigint, book bigint)",
                "insert into pick values (1, 1), (1, 2)",
                RATING,
                WORTH);
        Class<?>[] entities = {
            Shelf.class,
            Book.class,
            Visitor.class,
            Offer.class,
            Bargain.class,
            Display.class,
            Stock.class,
            Rating.class,
            Valuation.class,
            Appraisal.class,
            Listing.class
        };
        nodes = List.of(newFactory(other, Map.of(), entities), newFactory(other, Map.of(), entities));
    }

    @AfterAll
    void closeNodes() {
        nodes.forEach(SessionFactory::close);
    }

    @BeforeEach
    void useSharedNodes() {
        reader = nodes.get(0);
        writer = nodes.get(1);
        reader.getCache().evictAllRegions();
    }

    enum Edit {
        ENTITY,
        STATELESS,
        HQL,
        NATIVE,
        THROUGH_VIEW,
        HQL_THROUGH_VIEW
    }

    /** Sets the price of the first book to 5. */
    private void edit(Edit edit) {
        switch (edit) {
            case ENTITY -> write(session -> session.find(Book.class, 1L).price = 5);
            case STATELESS ->
                writer.inStatelessTransaction(session -> {
                    Book book = Stateless.get(session, Book.class, 1L);
                    book.price = 5;
                    session.update(book);
                });
            case HQL -> execute("update book set price = 5 where id = 1");
            case NATIVE -> executeNative("update book set price = 5 where id = 1", "book");
            case THROUGH_VIEW -> write(session -> session.find(Offer.class, 1L).amount = 5);
            case HQL_THROUGH_VIEW -> execute("update offer set amount = 5 where id = 1");
        }
    }

    private void execute(String hql) {
        write(session -> session.createMutationQuery(hql).executeUpdate());
    }

    void executeNative(String sql, String... spaces) {
        write(session -> {
            var statement = session.createNativeQuery(sql, Object.class);
            List.of(spaces).forEach(statement::addSynchronizedQuerySpace);
            statement.executeUpdate();
        });
    }

    /** H2 has no updatable views. */
    Stream<Edit> edits() {
        return Stream.of(Edit.values())
                .filter(edit -> database() != null || !edit.name().endsWith("VIEW"));
    }

    @ParameterizedTest
    @MethodSource("edits")
    void eachReaderFollowsEachWrite(Edit edit) {
        List<Function<Session, Object>> prices = List.of(
                BOOK,
                BARGAIN,
                find(Offer.class, 1, each -> each.amount),
                find(Listing.class, 1, each -> each.price),
                query("select price from book where id = 1"),
                query("select price from bargain where id = 1"));
        List<Function<Session, Object>> totals = List.of(
                VALUATION,
                find(Appraisal.class, 1, each -> each.total),
                query("select total from valuation"),
                query("select total from appraisal"));
        prices.forEach(read -> assertCaches(read, 1));
        totals.forEach(read -> assertCaches(read, 3));

        edit(edit);

        prices.forEach(read -> assertCaches(read, 5));
        totals.forEach(read -> assertCaches(read, 7));
    }

    @Test
    void anInsertReachesCollectionsAndTheQueriesOfUncachedEntities() {
        Function<Session, Object> bargains = find(Display.class, 1, each -> each.bargains.size());
        assertCaches(bargains, 2);
        assertCaches(STOCK, 2);

        write(session -> session.persist(new Book()));

        assertCaches(bargains, 3);
        assertCaches(STOCK, 3);
    }

    @Test
    void aManyToManyCollectionLosesAnElementThatLeavesItsView() {
        Function<Session, Object> picks = find(Display.class, 1, each -> each.picks.size());
        assertCaches(picks, 2);

        write(session -> session.find(Book.class, 1L).price = 50);

        assertCaches(picks, 1);
    }

    @Test
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    void aNaturalIdFollows() {
        Function<Session, Object> byTitle =
                session -> session.bySimpleNaturalId(Bargain.class).load("a") != null;
        assertCaches(byTitle, true);

        write(session -> session.find(Book.class, 1L).title = "z");

        assertThat(reader.<Object>fromTransaction(byTitle::apply)).isEqualTo(false);
    }

    @Test
    void aTableWithoutAnEntityIsReachedByStatementsAndCascades() {
        assertCaches(REVIEWS, 1);
        executeNative("insert into review values (2, 1)", "review");
        assertCaches(REVIEWS, 2);

        write(session -> session.remove(session.find(Shelf.class, 1L)));

        assertThat(reader.<Object>fromTransaction(REVIEWS::apply)).isNull();
    }

    @Test
    void theWritingTransactionSeesItsChangeAndCachesNoneOfIt() {
        assertCaches(BARGAIN, 1);
        assertCaches(STOCK, 2);

        reader.inSession(session -> {
            session.beginTransaction();
            session.find(Book.class, 1L).price = 5;
            session.persist(new Book());
            session.flush();
            assertThat(BARGAIN.apply(session)).isEqualTo(5);
            assertThat(STOCK.apply(session)).isEqualTo(3L);
            session.getTransaction().rollback();
        });

        assertCaches(BARGAIN, 1);
        assertCaches(STOCK, 2);
    }

    @Test
    void otherTablesCostNoHits() {
        List<Function<Session, Object>> reads = List.of(
                find(Listing.class, 1, each -> each.price), query("select price from listing where id = 1"), BARGAIN);
        reads.forEach(read -> assertCaches(read, 1));

        write(session -> session.find(Visitor.class, 1L).visits++);

        reads.forEach(read -> assertHit(read, 1));
    }

    /** An immutable entity on a table is served at any level. */
    @Test
    void aViewOfAMappedTableIsNotTakenForImmutable() {
        open(Map.of("hibernate.connection.isolation", Connection.TRANSACTION_SERIALIZABLE), Book.class, Bargain.class);

        for (int read = 0; read < 3; read++) {
            assertThat(Databases.selects(reader, () -> reader.fromTransaction(BARGAIN::apply)))
                    .isOne();
        }
    }

    @Test
    void declaringAViewDoesNotClearItsTables() {
        assertCaches(BOOK, 1);

        executeNative("update visitor set visits = 1", "visitor", "bargain");

        assertHit(BOOK, 1);
    }

    @Test
    void aWriteOfAnUncachedTableNeedsNoFurtherStatement() {
        open(Map.of("hibernate.cache.use_query_cache", "false"), UncachedBook.class, Bargain.class);
        assertCaches(BARGAIN, 1);

        assertThat(Databases.selects(writer, () -> write(session -> session.find(UncachedBook.class, 1L).price = 5)))
                .isEqualTo(2);

        assertCaches(BARGAIN, 5);
        assertThat(logged("what it reads from book through a view")).hasSize(1);
    }

    @Test
    void aViewThatIsCreatedLaterIsFollowedByANodeThatHasNotReadIt() {
        sql("drop view rating", "drop view Worth");
        try {
            openBoth(Map.of(), Book.class, Rating.class, Valuation.class);
            assertThatThrownBy(() -> reader.fromTransaction(VALUATION::apply)).isInstanceOf(SQLGrammarException.class);
        } finally {
            sql(RATING, WORTH);
        }
        assertCaches(REVIEWS, 1);
        assertCaches(VALUATION, 3);

        write(session -> session.remove(session.find(Book.class, 1L)));

        assertCaches(VALUATION, 2);
        assertThat(reader.<Object>fromTransaction(REVIEWS::apply)).isNull();

        writer = reader;
        write(session -> session.persist(new Book()));
        assertCaches(VALUATION, 6);
    }
}
