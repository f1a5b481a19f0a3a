package io.concordcache.hibernate.roundtrip;

import io.concordcache.hibernate.roundtrip.Library.Book;
import io.concordcache.hibernate.roundtrip.Library.Card;
import io.concordcache.hibernate.roundtrip.Library.Loan;
import io.concordcache.hibernate.roundtrip.Library.Reader;
import io.concordcache.hibernate.roundtrip.Library.Shelf;
import jakarta.persistence.EntityGraph;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;

/** Reads for which Hibernate asks the cache in a loop. Each returns the number of rows that it has read. */
@SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no findMultiple
enum Page {
    COLLECTION(3, 0, (session, size) -> shelf(session, size).books.size()),
    MAP_WITH_EAGER_ASSOCIATIONS(
            5, 0, (session, size) -> shelf(session, size).loans.size()),
    COLLECTION_OF_EMBEDDABLES(
            3, 0, (session, size) -> shelf(session, size).mentions.size()),
    COLLECTION_OF_UNCACHED_ENTITIES(
            2, 1, (session, size) -> shelf(session, size).notes.size()),
    FIND_MULTIPLE(1, 0, (session, size) -> findMultiple(session, Book.class, Library.ids(size))),
    FIND_MULTIPLE_WITH_EAGER_ASSOCIATIONS(
            3,
            0,
            (session, size) -> findMultiple(
                    session,
                    Loan.class,
                    Library.ids(size).stream()
                            .map(id -> new Library.LoanId(id, "main"))
                            .toList())),
    FIND_MULTIPLE_WITH_INVERSE_ONE_TO_ONE(
            1, 1, (session, size) -> findMultiple(session, Reader.class, Library.ids(size))),
    FIND_MULTIPLE_WITH_NATURAL_IDS(1, 0, (session, size) -> findMultiple(session, Card.class, Library.ids(size))),
    FIND_MULTIPLE_BY_NATURAL_ID(
            0,
            1,
            (session, size) -> session.byMultipleNaturalId(Card.class)
                    .enableOrderedReturn(false)
                    .multiLoad(Library.ids(size).stream().map(id -> "code" + id).toList())
                    .size()),
    QUERY_WITH_NATURAL_IDS(
            0, 1, (session, size) -> query(session, Card.class, size).size()),
    BATCH_OF_PROXIES(1, 1, (session, size) -> initialize(query(session, Book.class, size), book -> book.author)),
    BATCH_OF_COLLECTIONS(1, 1, (session, size) -> initialize(query(session, Book.class, size), book -> book.tags)),
    SUBSELECT(
            1,
            1,
            (session, size) -> initialize(query(session, Library.Journal.class, size), journal -> journal.topics)),
    COLLECTION_WITH_SUBSELECT(
            4, 0, (session, size) -> initialize(shelf(session, size).journals, journal -> journal.topics)),
    FIND_MULTIPLE_WITH_SUBSELECT(
            2,
            0,
            (session, size) -> initialize(
                    session.byMultipleIds(Library.Journal.class)
                            .with(CacheMode.NORMAL)
                            .multiLoad(Library.ids(size)),
                    journal -> journal.topics)),
    SHALLOW_QUERY(2, 0, (session, size) -> cachedQuery(session, "from Book where id", size)),
    SHALLOW_QUERY_WITH_JOIN_FETCH(
            4,
            0,
            (session, size) ->
                    cachedQuery(session, "from Book b join fetch b.author join fetch b.languages where b.id", size)),
    SHALLOW_QUERY_WITH_COMPOSITE_IDS(
            4,
            0,
            (session, size) ->
                    cachedQuery(session, "from Loan l join fetch l.book join fetch l.author where l.id.serial", size)),
    FULL_QUERY_WITH_SHALLOW_ASSOCIATION(
            2, 0, (session, size) -> cachedQuery(session, "from Note n join fetch n.book where n.id", size)),
    FETCH_PROFILE(3, 0, (session, size) -> {
        session.enableFetchProfile("books");
        Shelf shelf = shelf(session, size);
        session.clear();
        return shelf.books.size();
    }),
    COLLECTION_WITH_FETCH_PROFILE(2, 1, (session, size) -> {
        session.enableFetchProfile("authors");
        return shelf(session, size).books.size();
    }),
    ENTITY_GRAPH(3, 0, (session, size) -> {
        EntityGraph<Shelf> graph = ((jakarta.persistence.EntityManager) session).createEntityGraph(Shelf.class);
        graph.addAttributeNodes("books");
        Shelf shelf = session.find(Shelf.class, (long) size, Map.of("jakarta.persistence.loadgraph", graph));
        session.clear();
        return shelf.books.size();
    });

    /** The round trips of a client if another node has cached the page. Those of several regions may be parallel. */
    final int maxWaits;

    final int statementsWhenWarm;
    final BiFunction<Session, Integer, Integer> read;

    Page(int maxWaits, int statementsWhenWarm, BiFunction<Session, Integer, Integer> read) {
        this.maxWaits = maxWaits;
        this.statementsWhenWarm = statementsWhenWarm;
        this.read = read;
    }

    private static Shelf shelf(Session session, long id) {
        return session.find(Shelf.class, id);
    }

    static int findMultiple(Session session, Class<?> type, List<?> ids) {
        return (int) session.byMultipleIds(type).with(CacheMode.NORMAL).multiLoad(ids).stream()
                .filter(Objects::nonNull)
                .count();
    }

    static <T> List<T> query(Session session, Class<T> type, int size) {
        return session.createSelectionQuery("from " + type.getSimpleName() + " where id" + range(size), type)
                .list();
    }

    private static int cachedQuery(Session session, String start, int size) {
        return session.createSelectionQuery(start + range(size), Object.class)
                .setCacheable(true)
                .list()
                .size();
    }

    private static String range(int size) {
        return " between " + size + " and " + (2 * size - 1);
    }

    static <T> int initialize(List<T> owners, Function<T, Object> association) {
        owners.forEach(owner -> Hibernate.initialize(association.apply(owner)));
        return owners.size();
    }
}
