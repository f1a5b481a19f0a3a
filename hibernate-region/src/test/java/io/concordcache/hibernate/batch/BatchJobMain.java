package io.concordcache.hibernate.batch;

import static io.concordcache.hibernate.batch.BatchEntities.inChunks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.batch.BatchEntities.Article;
import io.concordcache.hibernate.batch.BatchEntities.Shelf;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.exception.ConstraintViolationException;

/** Imports articles in one transaction and updates them in another, and prints the process's CPU time for each. */
final class BatchJobMain {
    static final String EHCACHE = "ehcache";

    private BatchJobMain() {}

    /** Takes the JDBC URL, the store's URI or {@link #EHCACHE}, and the number of rows. */
    public static void main(String[] arguments) {
        int rows = Integer.parseInt(arguments[2]);
        Map<String, Object> settings = new HashMap<>(Map.of(
                "hibernate.connection.url",
                arguments[0],
                "hibernate.hbm2ddl.auto",
                "create",
                "hibernate.generate_statistics",
                "false",
                "hibernate.jdbc.batch_size",
                System.getProperty("hibernate.jdbc.batch_size", "50")));
        settings.putAll(
                arguments[1].equals(EHCACHE)
                        ? Map.of(
                                "hibernate.cache.region.factory_class",
                                "jcache",
                                "hibernate.javax.cache.uri",
                                "batch/ehcache.xml",
                                "hibernate.javax.cache.missing_cache_strategy",
                                "create")
                        : Map.of("hibernate.cache.concord.uri", arguments[1]));
        try (SessionFactory factory = new Databases().open(settings, BatchEntities.ALL)) {
            factory.inTransaction(session ->
                    inChunks(session, 0, BatchEntities.SHELVES, id -> session.persist(BatchEntities.shelf(id))));
            measure("inserts", () -> factory.inTransaction(session -> insert(session, 0, rows)));
            measure("updates", () -> factory.inTransaction(session -> update(session, rows)));
            measure(
                    "duplicate",
                    () -> assertThatThrownBy(() -> factory.inTransaction(session -> {
                                insert(session, rows, rows + rows / 10);
                                insert(session, rows, rows + 1);
                            }))
                            .isInstanceOf(ConstraintViolationException.class));
            factory.inSession(
                    session -> assertThat(session.find(Article.class, 0L).stock).isOne());
        }
    }

    private static void insert(Session session, int from, int to) {
        inChunks(
                session,
                from,
                to,
                id -> session.persist(
                        BatchEntities.article(id, session.getReference(Shelf.class, id % BatchEntities.SHELVES))));
    }

    private static void update(Session session, int rows) {
        for (long from = 0; from < rows; from += 1_000) {
            session.createSelectionQuery("from Article where id between ?1 and ?2", Article.class)
                    .setParameter(1, from)
                    .setParameter(2, from + 999)
                    .list()
                    .forEach(article -> article.stock++);
            session.flush();
            session.clear();
        }
    }

    private static void measure(String name, Runnable job) {
        Duration before = cpuTime();
        job.run();
        System.out.println("CPU " + name + ": " + cpuTime().minus(before).toMillis() + " ms");
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
