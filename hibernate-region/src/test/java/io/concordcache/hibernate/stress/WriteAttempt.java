package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.stress.Observation.Kind;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.hibernate.SharedSessionContract;

/**
 * A writing transaction. It records the new row states before the commit, and the commit afterwards. On either side of
 * the commit, the process may be delayed, fail or crash.
 */
final class WriteAttempt implements Synchronization {
    /** A point in a transaction at which the process can be made to crash. */
    enum Point {
        /** Soft locks are held, and the transaction is not committed. */
        LOCKED,
        /** The transaction is committed, and soft locks are still held. */
        COMMITTED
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

    WriteAttempt(ObservationLog notes, Random random) {
        this.notes = notes;
        this.random = random;
    }

    /** Records a row change whose statement has been executed. */
    void changed(long row, String content, String rowName, String marks) {
        states.put(row, new String[] {content, rowName, marks});
    }

    /**
     * Takes the next sequence number of each changed row. Call it after all changes; the numbers stay locked until the
     * transaction completes.
     */
    void takeSequenceNumbers(SharedSessionContract session) {
        Map<Long, Long> numbers = new TreeMap<>();
        session.doWork(connection -> {
            for (long row : states.keySet()) {
                try (PreparedStatement take = connection.prepareStatement(
                                "update stress_number set number = number + 1 where id = ?");
                        PreparedStatement look =
                                connection.prepareStatement("select number from stress_number where id = ?")) {
                    take.setLong(1, row);
                    take.executeUpdate();
                    look.setLong(1, row);
                    numbers.put(row, takeSequenceNumbers(look));
                }
            }
        });
        long now = System.nanoTime();
        states.forEach((row, state) -> notes.write(new Observation(
                Kind.BEGUN, row, now, now, name, numbers.get(row).toString(), state[0], state[1], state[2])));
    }

    private static long takeSequenceNumbers(PreparedStatement look) throws SQLException {
        try (ResultSet result = look.executeQuery()) {
            result.next();
            return result.getLong(1);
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
        if (status == Status.STATUS_COMMITTED && !states.isEmpty()) {
            long now = System.nanoTime();
            notes.write(new Observation(Kind.COMMITTED, 0, now, now, name));
            reach(Point.COMMITTED);
        }
    }
}
