package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.EarlyLocks;
import io.concordcache.hibernate.stress.MoveEntities.Barrel;
import io.concordcache.hibernate.stress.MoveEntities.Child;
import io.concordcache.hibernate.stress.MoveEntities.Crate;
import io.concordcache.hibernate.stress.MoveEntities.Depot;
import jakarta.persistence.EntityExistsException;
import jakarta.persistence.EntityNotFoundException;
import jakarta.persistence.PersistenceException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.StaleStateException;
import org.hibernate.UnresolvableObjectException;
import org.hibernate.stat.Statistics;

/**
 * Rounds in which threads of two applications write the same children at once, while a reader fills the cache. After each round, every collection
 * must match the database. Rounds are short, because a later write would remove a stale entry.
 */
final class MoveWorkload implements AutoCloseable {
    static final int WRITERS = 4;

    private static final int DEPOTS = 6;
    private static final int CHILDREN = 6;

    private final List<SessionFactory> nodes;
    private final SessionFactory uncached;
    private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    private final LongAdder commits = new LongAdder();
    private long checkedHits;

    /** @param url of an empty database */
    MoveWorkload(Deployment deployment, String url) {
        Class<?>[] entities = {Depot.class, Crate.class, Barrel.class};
        Map<String, String> settings =
                new HashMap<>(Map.of("hibernate.connection.url", url, "hibernate.cache.use_query_cache", "false"));
        nodes = deployment.open(settings, entities);
        settings.put("hibernate.cache.use_second_level_cache", "false");
        settings.put("hibernate.hbm2ddl.auto", "none");
        uncached = new Databases().open(settings, entities);
        nodes.get(0).inTransaction(session -> {
            for (int id = 0; id < DEPOTS; id++) {
                Depot depot = new Depot();
                depot.id = id;
                session.persist(depot);
            }
        });
    }

    /** Describes the first round that leaves a stale collection. */
    Optional<String> findStaleCollection(long seed, int rounds) {
        Random random = new Random(seed);
        for (int round = 0; round < rounds; round++) {
            // One node reads for several rounds, because two releases would replace each other's stale entries.
            SessionFactory reader = nodes.get(round / 10 % 2);
            nodes.forEach(EarlyLocks::forgiveWrongPredictions);
            writeConcurrently(reader, random);
            List<String> expected = readAll(uncached);
            long hits = collectionHits(reader);
            List<String> actual = readAll(reader);
            checkedHits += collectionHits(reader) - hits;
            if (!actual.equals(expected)) {
                return Optional.of(
                        "seed " + seed + ", round " + round + "\n  database: " + expected + "\n  cache:    " + actual);
            }
        }
        return Optional.empty();
    }

    private void writeConcurrently(SessionFactory reader, Random random) {
        Supplier<Child> kind = random.nextBoolean() ? Crate::new : Barrel::new;
        int contended = random.nextInt(CHILDREN);
        CompletableFuture<?>[] writers = new CompletableFuture<?>[WRITERS];
        for (int i = 0; i < WRITERS; i++) {
            SessionFactory node = nodes.get(i % 2);
            Random own = new Random(random.nextLong());
            Child blank = kind.get();
            blank.id = random.nextInt(5) == 0 ? random.nextInt(CHILDREN) : contended;
            Runnable pause = () -> IntStream.range(0, own.nextInt(3)).forEach(pass -> readAll(reader));
            writers[i] = CompletableFuture.runAsync(
                    () -> commit(node, session -> write(session, blank, own, pause)), threads);
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(writers);
        while (!all.isDone()) {
            readAll(reader);
        }
        all.join();
    }

    private void commit(SessionFactory node, Consumer<Session> work) {
        try {
            node.inTransaction(work);
            commits.increment();
        } catch (PersistenceException e) {
            if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .noneMatch(MoveWorkload::isConflict)) {
                throw e;
            }
        }
    }

    /** Returns whether a row is gone or already there, a constraint is violated, or the database has ended a deadlock. */
    private static boolean isConflict(Throwable failure) {
        return failure instanceof StaleStateException
                || failure instanceof UnresolvableObjectException
                || failure instanceof EntityExistsException
                || failure instanceof EntityNotFoundException
                || (failure instanceof SQLException sql
                        && String.valueOf(sql.getSQLState()).matches("(23|40).*"));
    }

    /** Inserts the child if it is missing. Pauses with its loaded state, and again with its row lock. */
    private static void write(Session session, Child blank, Random random, Runnable pause) {
        Depot depot = session.find(Depot.class, (long) random.nextInt(DEPOTS));
        Child child = session.find(blank.getClass(), blank.id);
        pause.run();
        int choice = random.nextInt(10);
        if (child == null) {
            session.persist(blank);
            move(blank, depot);
        } else if (choice < 6) {
            move(child, depot);
        } else if (choice < 9) {
            child.amount = random.nextInt(1000);
        } else {
            session.remove(child);
        }
        session.flush();
        pause.run();
    }

    /** Leaves the previous owner's collection untouched. A barrel that is already in the depot leaves it. */
    private static void move(Child child, Depot depot) {
        if (child instanceof Crate crate) {
            crate.depot = depot;
        } else if (child instanceof Barrel barrel && !depot.barrels.remove(barrel)) {
            depot.barrels.add(barrel);
        }
    }

    private static List<String> readAll(SessionFactory factory) {
        try {
            return factory.fromTransaction(session -> LongStream.range(0, DEPOTS)
                    .mapToObj(id -> session.find(Depot.class, id))
                    .map(depot -> depot.id + ": crates "
                            + depot.crates.stream()
                                    .map(String::valueOf)
                                    .sorted()
                                    .toList() + " barrels " + new ArrayList<>(depot.barrels))
                    .toList());
        } catch (UnresolvableObjectException | EntityNotFoundException e) {
            return List.of(
                    e.toString()); // a child was deleted after its collection was read, or the collection is stale
        }
    }

    private static long collectionHits(SessionFactory factory) {
        Statistics statistics = factory.getStatistics();
        return Stream.of(statistics.getCollectionRoleNames())
                .mapToLong(role -> statistics.getCollectionStatistics(role).getCacheHitCount())
                .sum();
    }

    long commits() {
        return commits.sum();
    }

    /** Returns how many of the compared collections came from the cache. */
    long checkedHits() {
        return checkedHits;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        nodes.forEach(SessionFactory::close);
        uncached.close();
    }
}
