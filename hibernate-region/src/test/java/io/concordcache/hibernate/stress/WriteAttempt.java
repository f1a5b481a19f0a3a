package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.stress.Observation.Kind;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A writing transaction. It records the new row states before the commit, and the commit afterwards. On either side of
 * the commit, the process may be delayed, fail or crash.
 */
final class WriteAttempt implements Synchronization {
    /** A point in a transaction at which the process can be made to crash. */
    enum Point {
        /** An early lock is in flight. */
        LOCK_SENT,
        /** Soft locks are held or postponed, and the transaction is not committed. */
        LOCKED,
        /** The transaction is committed, and soft locks are still held. */
        COMMITTED,
        /** An unlock that is not awaited is in flight. */
        UNLOCK_SENT
    }

    /** A simulated application exception. */
    static final class Injected extends RuntimeException {
        private static final long serialVersionUID = 1;

        Injected(String message) {
            super(message);
        }
    }

    static final AtomicReference<Point> DEATH = new AtomicReference<>();

    private static final int LATEST_MILLIS = 40;

    private final ObservationLog notes;
    private final Random random;
    private final String name = UUID.randomUUID().toString();
    private final Map<Long, String[]> states = new TreeMap<>();

    /** Null unless the transaction inserts an event. */
    private Long event;

    private boolean hasOutboxRows;

    WriteAttempt(ObservationLog notes, Random random) {
        this.notes = notes;
        this.random = random;
    }

    void inserted(long eventId) {
        event = eventId;
    }

    /** Valid after the completion. */
    boolean hasOutboxRows() {
        return hasOutboxRows;
    }

    /** Records a row change whose statement has been executed. */
    void changed(long row, String content, String rowName, String marks) {
        states.put(row, new String[] {content, rowName, marks});
    }

    /** Records a row change whose result {@link #takeSequenceNumbersAndStates} will read. */
    void changed(long row) {
        changed(row, Observation.SAME, Observation.SAME, Observation.SAME);
    }

    /**
     * Takes the next sequence number of each changed row. Call it after all changes; the numbers stay locked until the
     * transaction completes.
     */
    void takeSequenceNumbers(Connection connection) throws SQLException {
        Map<Long, Long> numbers = lockNumbers(connection);
        recordStates(Kind.BEGUN, numbers, System.nanoTime());
    }

    /**
     * Like {@link #takeSequenceNumbers(Connection)}, but records the states that the database has. Beside an outside
     * writer, a session's collections may lag.
     */
    void takeSequenceNumbersAndStates(Connection connection, Kind kind) throws SQLException {
        Map<Long, Long> numbers = lockNumbers(connection);
        // The queries below prove that no database restart had released the locks by this time.
        long lockedNanos = System.nanoTime();
        for (long row : numbers.keySet()) {
            readState(connection, row);
        }
        recordStates(kind, numbers, lockedNanos);
    }

    private void readState(Connection connection, long row) throws SQLException {
        try (PreparedStatement look = connection.prepareStatement(
                "select content, name, array(select marks from Row_marks where Row_id = id) from stress_row where id = ?")) {
            look.setLong(1, row);
            try (ResultSet result = look.executeQuery()) {
                if (result.next()) {
                    List<String> marks = List.of((String[]) result.getArray(3).getArray());
                    changed(row, result.getString(1), result.getString(2), Observation.text(marks));
                } else {
                    changed(row, Observation.NONE, Observation.NONE, Observation.NONE);
                }
            }
        }
    }

    private void recordStates(Kind kind, Map<Long, Long> numbers, long atNanos) {
        states.forEach((row, state) -> notes.write(new Observation(
                kind, row, atNanos, atNanos, name, numbers.get(row).toString(), state[0], state[1], state[2])));
    }

    private Map<Long, Long> lockNumbers(Connection connection) throws SQLException {
        Map<Long, Long> numbers = new TreeMap<>();
        for (long row : states.keySet()) {
            try (PreparedStatement take =
                            connection.prepareStatement("update stress_number set number = number + 1 where id = ?");
                    PreparedStatement look =
                            connection.prepareStatement("select number from stress_number where id = ?")) {
                take.setLong(1, row);
                take.executeUpdate();
                look.setLong(1, row);
                numbers.put(row, number(look));
            }
        }
        return numbers;
    }

    private static long number(PreparedStatement look) throws SQLException {
        try (ResultSet result = look.executeQuery()) {
            result.next();
            return result.getLong(1);
        }
    }

    /** Lets the transaction continue for a moment, so that the command in flight may or may not reach the store. */
    static void dieSoonAt(Point point) {
        if (DEATH.get() == point) {
            CompletableFuture.delayedExecutor(ThreadLocalRandom.current().nextInt(5), TimeUnit.MILLISECONDS)
                    .execute(() -> Runtime.getRuntime().halt(1));
        }
    }

    private void reach(Point point) {
        if (DEATH.get() == point) {
            Runtime.getRuntime().halt(1);
        }
        if (random.nextInt(4) == 0) {
            try {
                TimeUnit.MILLISECONDS.sleep(random.nextInt(LATEST_MILLIS));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public void beforeCompletion() {
        reach(Point.LOCKED);
        if (random.nextInt(50) == 0) {
            throw new Injected("before the commit");
        }
    }

    @Override
    public void afterCompletion(int status) {
        hasOutboxRows = LeaseConnections.takeOutboxWritten();
        if (status == Status.STATUS_COMMITTED && (!states.isEmpty() || event != null)) {
            long now = System.nanoTime();
            notes.write(
                    event == null
                            ? new Observation(Kind.COMMITTED, 0, now, now, name)
                            : new Observation(Kind.INSERTED, 0, now, now, event.toString()));
            if (hasOutboxRows) {
                if (event == null) {
                    notes.count(Kind.OUTBOX_COMMIT);
                }
                OutboxStep.COMMITTED.reach();
            }
            reach(Point.COMMITTED);
        }
    }
}
