package io.concordcache.hibernate.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.hibernate.verify.Specimens.Animal;
import io.concordcache.hibernate.verify.Specimens.Bin;
import io.concordcache.hibernate.verify.Specimens.BinKey;
import io.concordcache.hibernate.verify.Specimens.Poster;
import io.concordcache.hibernate.verify.Specimens.Shape;
import io.concordcache.hibernate.verify.Specimens.Specimen;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.PessimisticLockException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.Test;

/** The check before writing back finds a change of any column, and never fails a transaction while only the application writes. */
abstract class ColumnTypesContract extends WriteBackFixture {
    private static final long SEED = Long.getLong("writeback.seed", 1);
    private static final int ROUNDS = Integer.getInteger("writeback.rounds", 40);
    private static final int THREADS = 4;

    private final AtomicInteger checks = new AtomicInteger();

    private void openSpecimens() throws Exception {
        checks.set(0);
        StatementInspector counter = sql -> {
            checks.addAndGet(Databases.isWriteBackCheck(sql) ? 1 : 0);
            return sql;
        };
        open(Map.of("hibernate.session_factory.statement_inspector", counter), Specimens.ENTITIES);
        first.inTransaction(session -> Specimens.insert(session, new Random(SEED)));
    }

    private static Specimen read(Session session, long id, boolean byQuery) {
        return byQuery
                ? session.createSelectionQuery("from Specimen where id = :id", Specimen.class)
                        .setParameter("id", id)
                        .setCacheable(true)
                        .getSingleResult()
                : session.find(Specimen.class, id);
    }

    @Test
    void noValueDiffersFromItsOwnRow() throws Exception {
        openSpecimens();
        Random random = new Random(SEED);
        for (int round = 0; round < ROUNDS; round++) {
            boolean byQuery = round % 2 == 0;
            cache(session -> read(session, 1, byQuery));
            int before = checks.get();
            first.inTransaction(session -> read(session, 1, byQuery).randomize(random, session));
            assertThat(checks).as("seed %d, round %d", SEED, round).hasValue(before + 1);
            cache(session -> {
                Poster poster = session.find(Poster.class, 1L);
                Stream.of(poster.sizes, poster.verses, poster.bins).forEach(Hibernate::initialize);
            });
            first.inTransaction(session -> {
                session.find(Poster.class, 1L).randomize(random);
                session.find(Poster.class, 1L).extend(random, session);
            });
            assertThat(checks).hasValueBetween(before + 2, before + 3);
        }
        assertThat(VerifiedHits.of(List.of(first)).wrong()).isZero();
    }

    @Test
    void contentionFailsNoTransaction() throws Exception {
        openSpecimens();
        assertThat(contend(false)).as("failures with seed %d", SEED).isZero();
        assertThat(checks).hasValueGreaterThan(ROUNDS / 4);
        assertThat(CacheReport.of(first).toString()).doesNotContain("wrong-hit");
    }

    /** The canary: the same load fails as soon as its JDBC writes take no locks. */
    @Test
    void contentionWithAnotherProgramDoes() throws Exception {
        openSpecimens();
        eventually().until(() -> contend(true) > 0);
    }

    /** Returns the number of transactions that the check has failed. */
    private int contend(boolean hidesJdbc) throws Exception {
        AtomicInteger failures = new AtomicInteger();
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            List<Future<?>> runs = new ArrayList<>();
            for (int thread = 0; thread < THREADS; thread++) {
                Random random = new Random(SEED * THREADS + thread);
                SessionFactory node = thread % 2 == 0 ? first : second;
                runs.add(threads.submit(() -> {
                    for (int round = 0; round < ROUNDS && failures.get() == 0; round++) {
                        try {
                            step(node, random, hidesJdbc);
                        } catch (OptimisticLockException e) {
                            // Hibernate itself fails if another transaction deletes the row of the secondary table.
                            failures.addAndGet(e.getCause() instanceof StaleHitException ? 1 : 0);
                        } catch (PessimisticLockException _) {
                            // On MariaDB, an HQL update of an entity with two tables can deadlock.
                        }
                    }
                    return null;
                }));
            }
            for (Future<?> run : runs) {
                run.get(10, TimeUnit.MINUTES);
            }
        }
        return failures.get();
    }

    /** Each transaction writes one row, to avoid deadlocks. */
    private void step(SessionFactory node, Random random, boolean hidesJdbc) throws Exception {
        long id = random.nextLong(1, 3);
        boolean byQuery = random.nextBoolean();
        String sql = "update Specimen set edits = edits + 1 where id = " + id;
        for (int i = 0; i < 3; i++) {
            node.inTransaction(session -> read(session, id, byQuery));
        }
        switch (random.nextInt(8)) {
            case 0 ->
                node.inTransaction(session -> session.createMutationQuery(sql).executeUpdate());
            case 1 -> {
                if (hidesJdbc) {
                    try (Connection connection = DriverManager.getConnection(url)) {
                        execute(connection, sql);
                    }
                } else {
                    node.inTransaction(session -> session.doWork(connection -> execute(connection, sql)));
                }
            }
            case 2 -> node.inTransaction(session -> session.find(Bin.class, new BinKey("row", (int) id)).stock++);
            case 3 ->
                node.inTransaction(session -> {
                    session.find(Animal.class, id).age++;
                    session.flush();
                    session.getTransaction().rollback();
                    session.clear();
                    session.beginTransaction();
                });
            default ->
                node.inTransaction(session -> {
                    Specimen specimen = read(session, id, byQuery);
                    String note = specimen.note;
                    specimen.randomize(random, session);
                    specimen.note = note;
                });
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    @Test
    void aChangeOfAnyColumnIsFound() throws Exception {
        openSpecimens();
        Random neverNull = new Random(SEED) {
            @Override
            public int nextInt(int bound) {
                return bound == 4 ? 1 : super.nextInt(bound);
            }
        };
        first.inTransaction(session -> {
            for (int id = 1; id <= 2; id++) {
                Specimen specimen = read(session, id, false);
                specimen.randomize(neverNull, session);
                specimen.phase = Thread.State.values()[id];
                specimen.single = id;
                specimen.lucky = id;
                specimen.bin = session.find(Bin.class, new BinKey("row", id));
                specimen.keeper = session.getReference(Animal.class, (long) id);
            }
            session.find(Poster.class, 1L).randomize(neverNull);
        });
        List<Consumer<Session>> edits = List.of(
                session -> session.find(Bin.class, new BinKey("row", 2)).stock++,
                session -> session.find(Animal.class, 2L).age++,
                session -> session.find(Shape.class, 2L).shade++,
                session -> read(session, 1, false).edits++,
                session -> session.find(Poster.class, 1L).edits++);
        cache(session -> {
            Hibernate.initialize(read(session, 2, false).keeper);
            session.find(Shape.class, 2L);
            session.find(Poster.class, 1L);
            read(session, 1, false);
        });
        foreign(
                "update Bin set stock = 5 where aisle = 2",
                "update Dog set tricks = 5",
                "update Poster set label = null",
                "update Circle set shade = 5, radius = 5",
                "delete from SpecimenNote",
                "delete from Specimen where id = 1",
                "update Specimen set id = 1");
        // The specimen comes first, while its eager bin is still a hit.
        assertDifferences(
                edits.get(3),
                "amount, bin, daily, document, essay, image, keeper, legacy, narrowed, padded, pause, phase, secret, seen, shout, single, size, split, stamped, tags, touched, zoned, note");
        assertDifferences(edits.get(0), "stock");
        assertDifferences(edits.get(1), "tricks");
        assertDifferences(edits.get(4), "label");
        assertDifferences(edits.get(2), "shade, radius");
        edits.forEach(edit -> second.inTransaction(edit::accept));
    }

    private void assertDifferences(Consumer<Session> edit, String attributes) {
        assertThatThrownBy(() -> first.inTransaction(edit::accept))
                .isInstanceOf(OptimisticLockException.class)
                .cause()
                .satisfies(
                        cause -> assertThat(cause.getMessage().split("[()]")[1].split(", "))
                                .contains(attributes.split(", ")));
    }
}
