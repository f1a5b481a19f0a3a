package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.stress.Observation.Kind;
import jakarta.persistence.PersistenceException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.StatelessSession;
import org.hibernate.Transaction;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.query.MutationQuery;
import org.hibernate.query.NativeQuery;
import org.hibernate.query.SelectionQuery;
import org.hibernate.resource.transaction.spi.TransactionStatus;

/** An application thread that reads and writes at random and records what it observes. */
final class StressWorker implements Runnable {
    private static final int MARKS = 4;
    private static final int WATCH_READS = 50;
    private static final int MARIADB_RECORD_CHANGED = 1020;

    private final SessionFactory factory;
    private final ObservationLog notes;
    private final int rows;
    private final Random random;
    private final long pauseNanos;
    private final Workload workload = Workload.ofThisProcess();
    private final boolean hasSnapshots;
    private long stepBeganNanos;

    /** Creates a worker that pauses for at most {@code pauseNanos} between steps. */
    StressWorker(SessionFactory factory, ObservationLog notes, int rows, Random random, long pauseNanos) {
        this.factory = factory;
        this.notes = notes;
        this.rows = rows;
        this.random = random;
        this.pauseNanos = pauseNanos;
        hasSnapshots = factory.fromSession(session -> session.doReturningWork(Connection::getTransactionIsolation))
                == Connection.TRANSACTION_REPEATABLE_READ;
    }

    @Override
    public void run() {
        while (true) {
            try {
                step(random.nextInt(rows));
            } catch (PersistenceException | WriteAttempt.Injected e) {
                // rolled back after a write conflict, a missing leader or an injected failure
                if (workload.hasLease()) {
                    recordIfCausedByCache(e, notes);
                }
            }
            LockSupport.parkNanos(random.nextLong(pauseNanos) * (Workload.pace == Workload.Pace.SLOW ? 20 : 1));
        }
    }

    static void recordIfCausedByCache(RuntimeException failure, ObservationLog notes) {
        List<Throwable> causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .toList();
        if (causes.stream().noneMatch(CacheException.class::isInstance)) {
            return;
        }
        if (causes.stream().anyMatch(StressWorker::isSnapshotConflict)) {
            notes.count(Kind.SNAPSHOT_ABORT);
        } else {
            notes.count(Kind.CACHE_FAILURE);
            failure.printStackTrace();
        }
    }

    /** MariaDB uses PostgreSQL's SQL state for deadlocks, but with an error code. */
    private static boolean isSnapshotConflict(Throwable failure) {
        return failure instanceof SQLException e
                && (e.getErrorCode() == MARIADB_RECORD_CHANGED
                        || (e.getErrorCode() == 0 && "40001".equals(e.getSQLState())));
    }

    private void step(long row) {
        stepBeganNanos = System.nanoTime();
        boolean isBurst = Workload.isBurst();
        // A write would remove an entry that plain SQL left stale before that entry exceeds the bound.
        boolean onlyReads = workload.hasTriggers() && !isBurst;
        int which = onlyReads ? Integer.MAX_VALUE : random.nextInt(isBurst ? 1_000 : 6_000);
        if (which < 40) {
            inTransaction(factory.openSession(), (session, attempt) -> change(session, attempt, row));
        } else if (which < 52) {
            inTransaction(factory.openStatelessSession(), (session, attempt) -> change(session, attempt, row));
        } else if (which < 57) {
            inTransaction(factory.openSession(), (session, attempt) -> bulk(session, attempt, row));
        } else if (which < 59) {
            inTransaction(factory.openStatelessSession(), (session, attempt) -> bulk(session, attempt, row));
        } else if (which < 60) {
            evict(row);
        } else if (onlyReads && random.nextInt(3) == 0) {
            watch(row);
        } else if (random.nextInt(12) == 0) {
            try (StatelessSession session = factory.openStatelessSession()) {
                if (random.nextInt(4) == 0) {
                    readAll(session);
                } else {
                    find(session, row);
                }
            }
        } else {
            inSession(session -> read(session, row));
        }
    }

    // Reads

    private void inSession(Consumer<Session> read) {
        if (workload == Workload.WITH_REPLICA && random.nextBoolean()) {
            RoutingConnections.inReadOnlyTransaction(factory, read);
        } else if (random.nextBoolean()) {
            factory.inSession(read::accept);
        } else {
            factory.inTransaction(read::accept);
        }
    }

    private void read(Session session, long row) {
        pause(20);
        switch (random.nextInt(10)) {
            case 0 -> readAll(session);
            case 1 -> readEntities(session, row);
            case 2 -> byName(session, row);
            case 3 -> naturalId(session, row);
            case 4 -> findSeveral(session);
            case 5 -> refresh(session, row);
            case 6, 7 -> {
                Row found = find(session, row);
                if (found != null) {
                    marks(found);
                }
            }
            default -> find(session, row);
        }
    }

    /** Reads a row and its collection in quick succession, to probe the end of an entry's life. */
    private void watch(long row) {
        for (int i = 0; i < WATCH_READS; i++) {
            try (Session session = factory.openSession()) {
                Row found = find(session, row);
                if (found == null) {
                    return;
                }
                marks(found);
            }
        }
    }

    /**
     * A snapshot can be as old as its session. A replica's answers are old without a cache too; if one is cached, the
     * readers on the primary record it.
     */
    private void note(Kind kind, long row, long from, String... words) {
        if (!RoutingConnections.isReadOnly()) {
            notes.read(kind, row, hasSnapshots ? stepBeganNanos : from, words);
        }
    }

    private void recordRead(long row, Row found, long from) {
        if (found == null) {
            note(Kind.ROW, row, from, Observation.NONE, Observation.NONE);
        } else {
            note(Kind.ROW, row, from, found.content, found.name);
        }
    }

    private Row find(Session session, long row) {
        long from = System.nanoTime();
        Row found = session.find(Row.class, row);
        if (found == null && session.getTransaction().getStatus() == TransactionStatus.MARKED_ROLLBACK) {
            // With or without a cache, Hibernate's find returns null if a transaction loses its connection.
            throw new PersistenceException("the read failed");
        }
        recordRead(row, found, from);
        return found;
    }

    private Row find(StatelessSession session, long row) {
        long from = System.nanoTime();
        Row found = Stateless.get(session, Row.class, row);
        recordRead(row, found, from);
        return found;
    }

    private void marks(Row found) {
        marks(found, System.nanoTime());
    }

    private void marks(Row found, long from) {
        String marks = Observation.text(found.marks);
        note(Kind.MARKS, found.id, from, marks);
    }

    private void refresh(Session session, long row) {
        Row found = find(session, row);
        if (found != null) {
            pause(4);
            long from = System.nanoTime();
            session.refresh(found);
            recordRead(row, found, from);
            marks(found, from);
        }
    }

    private void findSeveral(Session session) {
        List<Long> ids = LongStream.range(0, rows)
                .boxed()
                .filter(id -> random.nextBoolean())
                .toList();
        long from = System.nanoTime();
        List<Row> found = session.findMultiple(Row.class, ids);
        for (int i = 0; i < ids.size(); i++) {
            recordRead(ids.get(i), found.get(i), from);
        }
    }

    private String name(long row) {
        return Row.randomName(row, random);
    }

    @SuppressWarnings("deprecation") // the replacement from Hibernate 7.3 is not in 6.6
    private void naturalId(Session session, long row) {
        String name = name(row);
        long from = System.nanoTime();
        Row found = session.bySimpleNaturalId(Row.class).load(name);
        note(Kind.NAMED, row, from, name, String.valueOf(found != null));
        if (found != null) {
            recordRead(row, found, from);
        }
    }

    private void byName(SharedSessionContract session, long row) {
        String name = name(row);
        long from = System.nanoTime();
        List<Long> found = session.createSelectionQuery("select id from Row where name = :name", Long.class)
                .setParameter("name", name)
                .setCacheable(true)
                .list();
        note(Kind.NAMED, row, from, name, String.valueOf(found.contains(row)));
    }

    private void readAll(SharedSessionContract session) {
        String[] contents = new String[rows];
        Arrays.fill(contents, Observation.NONE);
        long from = System.nanoTime();
        for (Object[] each : all(session).list()) {
            contents[((Long) each[0]).intValue()] = (String) each[1];
        }
        note(Kind.ALL, 0, from, contents);
    }

    private static SelectionQuery<Object[]> all(SharedSessionContract session) {
        return session.createSelectionQuery("select id, content from Row", Object[].class)
                .setCacheable(true);
    }

    private void readEntities(Session session, long first) {
        long from = System.nanoTime();
        for (Row each : entities(session, first).list()) {
            recordRead(each.id, each, from);
        }
    }

    private static SelectionQuery<Row> entities(Session session, long first) {
        return session.createSelectionQuery("from Row where id >= :first", Row.class)
                .setParameter("first", first)
                .setCacheable(true);
    }

    // Writes

    private interface Work<S> {
        void in(S session, WriteAttempt attempt);
    }

    /** Runs work in a transaction, sometimes injecting an exception or a failing statement after the changes. */
    private <S extends SharedSessionContract> void inTransaction(S opened, Work<S> work) {
        try (S session = opened) {
            Transaction transaction = session.beginTransaction();
            WriteAttempt attempt = new WriteAttempt(notes, random);
            transaction.registerSynchronization(attempt);
            try {
                pause(10);
                work.in(session, attempt);
                if (random.nextInt(12) == 0) {
                    throw new WriteAttempt.Injected("after the change");
                }
                if (random.nextInt(20) == 0) {
                    violateConstraint(session);
                }
                if (workload.hasTriggers()) {
                    session.doWork(connection -> attempt.takeSequenceNumbersAndStates(connection, Kind.BEGUN));
                } else {
                    withConnection(session, attempt::takeSequenceNumbers);
                }
                transaction.commit();
            } finally {
                if (transaction.getStatus().canRollback()) {
                    transaction.rollback();
                }
            }
        }
    }

    /** Mostly avoids {@code doWork}, after which a session neither postpones its locks nor caches what it has written. */
    private void withConnection(SharedSessionContract session, org.hibernate.jdbc.Work work) {
        if (random.nextInt(4) == 0) {
            session.doWork(work);
            return;
        }
        try {
            work.execute(ConnectionObserver.connectionOf((SharedSessionContractImplementor) session));
        } catch (SQLException e) {
            throw new PersistenceException(e);
        }
    }

    private static void violateConstraint(SharedSessionContract session) {
        session.doReturningWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                return statement.executeUpdate("insert into stress_number select * from stress_number");
            }
        });
    }

    private String content() {
        return UUID.randomUUID().toString();
    }

    private void change(Session session, WriteAttempt attempt, long row) {
        Row found = find(session, row);
        if (found == null) {
            found = new Row(row, content(), name(row));
            session.persist(found);
        } else if (random.nextInt(8) == 0) {
            session.remove(found);
            found = null;
        } else {
            marks(found);
            change(found);
        }
        session.flush();
        if (random.nextInt(4) == 0) {
            found = changeAgain(session, row, found);
            session.flush();
        }
        attempt(attempt, row, found, true);
        if (random.nextInt(3) == 0) {
            long other = random.nextInt(rows);
            if (other != row) {
                find(session, other);
            }
            // These results may include uncommitted changes: they are not recorded, and must not reach other sessions.
            var contents = all(session).list();
            var entities = entities(session, row).list();
        }
    }

    private Row changeAgain(Session session, long row, Row found) {
        if (found == null) {
            Row again = new Row(row, content(), name(row));
            session.persist(again);
            return again;
        }
        if (random.nextBoolean()) {
            session.remove(found);
            return null;
        }
        change(found);
        return found;
    }

    private void change(Row found) {
        int what = 1 + random.nextInt(7);
        if ((what & 1) != 0) {
            found.content = content();
        }
        if ((what & 2) != 0) {
            if (found.marks.size() >= MARKS) {
                found.marks.clear();
            } else if (!found.marks.isEmpty() && random.nextBoolean()) {
                found.marks.remove(random.nextInt(found.marks.size()));
            } else {
                found.marks.add(content());
            }
        }
        if ((what & 4) != 0) {
            String other = name(found.id);
            if (other.equals(found.name)) {
                found.content = content();
            }
            found.name = other;
        }
    }

    private static void attempt(WriteAttempt attempt, long row, Row now, boolean withMarks) {
        if (now == null) {
            attempt.changed(row, Observation.NONE, Observation.NONE, Observation.NONE);
        } else {
            attempt.changed(row, now.content, now.name, withMarks ? Observation.text(now.marks) : Observation.SAME);
        }
    }

    private void change(StatelessSession session, WriteAttempt attempt, long row) {
        Row found = find(session, row);
        boolean withMarks = random.nextBoolean();
        if (found == null) {
            found = new Row(row, content(), name(row));
            Stateless.insert(session, found);
            withMarks = true;
        } else if (random.nextInt(8) == 0) {
            Stateless.fetch(session, found.marks); // otherwise they are not deleted
            session.delete(found);
            found = null;
        } else if (withMarks) {
            long from = System.nanoTime();
            Stateless.fetch(session, found.marks);
            marks(found, from);
            change(found);
            session.update(found);
        } else {
            found.content = content();
            session.update(found);
        }
        attempt(attempt, row, found, withMarks);
    }

    private void bulk(SharedSessionContract session, WriteAttempt attempt, long first) {
        if (random.nextInt(6) == 0) {
            if (session.createMutationQuery("delete from Row where id = :id")
                            .setParameter("id", first)
                            .executeUpdate()
                    > 0) {
                attempt(attempt, first, null, true);
            }
            return;
        }
        String content = content();
        long last = first + random.nextInt(3);
        MutationQuery update = switch (random.nextInt(3)) {
            case 0 -> session.createNativeMutationQuery(NATIVE);
            case 1 ->
                ((NativeQuery<?>) session.createNativeMutationQuery(NATIVE)).addSynchronizedEntityClass(Row.class);
            default ->
                session.createMutationQuery(
                        "update versioned Row set content = :content where id between :first and :last");
        };
        update.setParameter("content", content)
                .setParameter("first", first)
                .setParameter("last", last)
                .executeUpdate();
        for (long row : withContent(session, content)) {
            attempt.changed(row, content, Observation.SAME, Observation.SAME);
        }
    }

    private static final String NATIVE =
            "update stress_row set content = :content, version = version + 1 where id between :first and :last";

    private List<Long> withContent(SharedSessionContract session, String content) {
        List<Long> found = new ArrayList<>();
        withConnection(session, connection -> {
            try (PreparedStatement look = connection.prepareStatement("select id from stress_row where content = ?")) {
                look.setString(1, content);
                try (ResultSet result = look.executeQuery()) {
                    while (result.next()) {
                        found.add(result.getLong(1));
                    }
                }
            }
        });
        return found;
    }

    private void evict(long row) {
        var cache = factory.getCache();
        try {
            switch (random.nextInt(InsertWorker.isUnqueried() ? 3 : 5)) {
                case 0 -> cache.evictEntityData(Row.class, row);
                case 1 -> cache.evictCollectionData(Row.class.getName() + ".marks", row);
                case 2 -> cache.evictNaturalIdData(Row.class);
                case 3 -> cache.evictQueryRegions();
                default -> cache.evictAllRegions();
            }
        } catch (CacheException e) {
            // an explicit eviction needs the store, also with the lease
        }
    }

    /** Pauses with a probability of 1 in {@code seldom}. */
    private void pause(int seldom) {
        if (random.nextInt(seldom) == 0) {
            try {
                TimeUnit.MILLISECONDS.sleep(random.nextInt(20));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
