package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.stress.Observation.Kind;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.Table;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.StatelessSession;
import org.hibernate.Transaction;

/**
 * An application thread that keeps inserting into an uncached table, so that its commits rely on standing locks. It also queries that table. In most of each
 * cycle the {@link FaultyStore} drops the markers of those queries, so that they come as from an earlier release, and only the lock keeps them from being stale.
 */
final class InsertWorker implements Runnable {
    /** Divides the nanosecond clock, which all processes share, into periods of about a second. */
    private static final int PERIOD_SHIFT = 30;

    private static final int PERIODS_PER_CYCLE = 10;
    private static final int UNQUERIED_PERIODS = 7;
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    @Entity(name = "Event")
    @Table(name = "stress_event")
    static class Event {
        @Id
        long id = System.nanoTime();
    }

    private final SessionFactory factory;
    private final ObservationLog notes;
    private final Random random;
    private boolean hasMarkers;

    InsertWorker(SessionFactory factory, ObservationLog notes, Random random) {
        this.factory = factory;
        this.notes = notes;
        this.random = random;
    }

    /** Returns whether queries and evictions should leave the standing locks alone. */
    static boolean isUnqueried() {
        return Math.floorMod(System.nanoTime() >> PERIOD_SHIFT, PERIODS_PER_CYCLE) < UNQUERIED_PERIODS;
    }

    @Override
    public void run() {
        while (true) {
            try {
                step();
            } catch (PersistenceException | WriteAttempt.Injected e) {
                // rolled back after a missing leader or an injected failure
            }
            LockSupport.parkNanos(random.nextLong(MAX_PAUSE_NANOS) * (Workload.pace == Workload.Pace.SLOW ? 20 : 1));
        }
    }

    private void step() {
        if (!isUnqueried()) {
            hasMarkers = true;
        } else if (hasMarkers) {
            hasMarkers = false;
            factory.getCache().evictQueryRegions(); // a marker would otherwise last for an hour
        }
        query();
        insert();
        query();
    }

    private void query() {
        long from = System.nanoTime();
        Long newest =
                factory.fromSession(session -> session.createSelectionQuery("select max(id) from Event", Long.class)
                        .setCacheable(true)
                        .getSingleResult());
        notes.read(Kind.NEWEST, 0, from, String.valueOf(Objects.requireNonNullElse(newest, Long.MIN_VALUE)));
    }

    private void insert() {
        long locksBefore = FaultyStore.locksOfThread();
        WriteAttempt attempt = new WriteAttempt(notes, random);
        try (SharedSessionContract session =
                random.nextInt(4) == 0 ? factory.openStatelessSession() : factory.openSession()) {
            Transaction transaction = session.beginTransaction();
            try {
                transaction.registerSynchronization(attempt);
                Event event = new Event();
                attempt.inserted(event.id);
                if (session instanceof StatelessSession stateless) {
                    Stateless.insert(stateless, event);
                } else {
                    ((Session) session).persist(event);
                }
                transaction.commit();
            } catch (PersistenceException e) {
                if (Workload.ofThisProcess().hasOneServer()) {
                    StressWorker.recordIfCausedByCache(e, notes);
                }
                throw e;
            } finally {
                if (transaction.getStatus().canRollback()) {
                    transaction.rollback();
                }
            }
        }
        if (FaultyStore.locksOfThread() == locksBefore && !attempt.hasOutboxRows()) {
            notes.count(Kind.STANDING_COMMIT);
        }
    }
}
