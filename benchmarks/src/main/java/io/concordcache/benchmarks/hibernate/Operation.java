package io.concordcache.benchmarks.hibernate;

import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.Transaction;

/** Ordinary work with Hibernate, each in a new session. The table of costs and {@link OverheadComparison} measure it. */
enum Operation {
    EMPTY_TRANSACTION("empty transaction"),
    UNCACHED_FIND("`find` of an uncached entity"),
    WARM_FIND("warm `find`"),
    QUERY_OF_100("query of 100 rows"),
    WARM_PAGE("warm page"),
    COLD_PAGE("cold page"),
    UPDATE_OF_ONE("update of one entity"),
    INSERT_OF_100("insert of 100 entities");

    /** The number of different runs of each operation. */
    static final int RUNS = 50;

    private static final int ELEMENTS = 20;
    private static final int AUTHORS_PER_PAGE = 5;
    private static final int ROWS = 100;

    final String title;

    Operation(String title) {
        this.title = title;
    }

    /** Adds the pages to the items. No two pages share a row. */
    static void insertPages(Session session) {
        for (long page = 0; page < RUNS; page++) {
            List<Author> authors = LongStream.range(page * AUTHORS_PER_PAGE, (page + 1) * AUTHORS_PER_PAGE)
                    .mapToObj(Author::new)
                    .toList();
            authors.forEach(session::persist);
            Article article = new Article(page, authors.get(0));
            session.persist(article);
            session.persist(new LogRecord(page));
            for (int i = 0; i < ELEMENTS; i++) {
                Comment comment = new Comment(page * ELEMENTS + i, article, authors.get(i % AUTHORS_PER_PAGE));
                session.persist(comment);
                article.comments.add(comment);
                article.items.add(session.find(Item.class, page * ELEMENTS + i));
            }
        }
    }

    /** Returns whether a run adds entries, so that it cannot be repeated without {@link #prepare}. */
    boolean fillsCache() {
        return this == COLD_PAGE || this == INSERT_OF_100;
    }

    /** Puts the database and the cache into the state that the operation starts from. */
    void prepare(SessionFactory factory) {
        if (this == COLD_PAGE) {
            factory.getCache().evictAllRegions();
        } else if (this == INSERT_OF_100) {
            factory.inTransaction(
                    session -> session.createMutationQuery("delete Item where id >= " + SessionFactoryFixture.ITEMS)
                            .executeUpdate());
        } else {
            for (int run = 0; run < 2 * RUNS; run++) {
                run(factory, run % RUNS);
            }
        }
    }

    /** @param number below {@link #RUNS} */
    void run(SessionFactory factory, long number) {
        try (Session session = factory.openSession()) {
            switch (this) {
                case EMPTY_TRANSACTION -> session.beginTransaction().commit();
                case UNCACHED_FIND -> Objects.requireNonNull(session.find(LogRecord.class, number));
                case WARM_FIND -> Objects.requireNonNull(session.find(Item.class, number));
                case QUERY_OF_100 ->
                    session.createSelectionQuery("from Item where id between ?1 and ?2", Item.class)
                            .setParameter(1, number)
                            .setParameter(2, number + ROWS - 1)
                            .getResultList();
                case WARM_PAGE, COLD_PAGE -> {
                    Article article = session.find(Article.class, number);
                    Hibernate.initialize(article.comments);
                    Hibernate.initialize(article.items);
                }
                case UPDATE_OF_ONE -> {
                    Transaction transaction = session.beginTransaction();
                    session.find(Item.class, number).stock++;
                    transaction.commit();
                }
                case INSERT_OF_100 -> {
                    Transaction transaction = session.beginTransaction();
                    for (int i = 0; i < ROWS; i++) {
                        session.persist(new Item(SessionFactoryFixture.ITEMS + number * ROWS + i));
                    }
                    transaction.commit();
                }
            }
        }
    }
}
