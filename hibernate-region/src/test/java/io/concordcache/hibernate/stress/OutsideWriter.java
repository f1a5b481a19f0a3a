package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.stress.Observation.Kind;
import jakarta.transaction.Status;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/** A program that changes the applications' rows by plain JDBC, and records its commits. It can also block their polls. */
final class OutsideWriter implements Runnable {
    private static final long BURST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(600);
    /** The SQL states of a lost connection, a violated constraint, a deadlock, a lock timeout and a restart. */
    private static final Pattern EXPECTED = Pattern.compile("08...|23...|40P01|55P03|57P0.");

    private final String url;
    private final ObservationLog notes;
    private final int rows;
    private final Random random;
    private final AtomicLong commits = new AtomicLong();
    private Connection blocker;

    OutsideWriter(String url, ObservationLog notes, int rows, Random random) {
        this.url = url;
        this.notes = notes;
        this.rows = rows;
        this.random = random;
    }

    @Override
    public void run() {
        while (true) {
            try (Connection connection = connect()) {
                while (true) {
                    write(connection);
                    pause();
                }
            } catch (WriteAttempt.Injected e) {
                // rolled back by closing the connection
            } catch (SQLException e) {
                if (!EXPECTED.matcher(String.valueOf(e.getSQLState())).matches()) {
                    throw new IllegalStateException(e);
                }
                pause();
            }
        }
    }

    long commits() {
        return commits.get();
    }

    /** Locks a table that polls need and triggers do not. */
    void blockPolls() {
        try {
            blocker = connect();
            execute(blocker, "set lock_timeout = '2min'");
            execute(blocker, "lock table concord_change_cursor");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    void unblockPolls() {
        try {
            blocker.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private Connection connect() throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        connection.setAutoCommit(false);
        return connection;
    }

    private void pause() {
        LockSupport.parkNanos(random.nextLong(Workload.isBurst() ? BURST_PAUSE_NANOS : PAUSE_NANOS));
    }

    private void write(Connection connection) throws SQLException {
        WriteAttempt attempt = new WriteAttempt(notes, random);
        change(connection, attempt, random.nextInt(rows));
        attempt.takeSequenceNumbersAndStates(connection, Kind.BEGUN_OUTSIDE);
        attempt.beforeCompletion();
        connection.commit();
        attempt.afterCompletion(Status.STATUS_COMMITTED);
        commits.incrementAndGet();
    }

    /** A change of a collection leaves its owner's row alone, so that only the collection table's trigger reports it. */
    private void change(Connection connection, WriteAttempt attempt, long row) throws SQLException {
        String content = UUID.randomUUID().toString();
        String name = Row.randomName(row, random);
        attempt.changed(row);
        String insert =
                "insert into stress_row (id, version, content, name) values (?, ?, ?, ?) on conflict do nothing";
        if (execute(connection, insert, row, Row.firstVersion(), content, name) > 0) {
            return;
        }
        switch (random.nextInt(10)) {
            case 0 -> {
                execute(connection, "delete from Row_marks where Row_id = ?", row);
                execute(connection, "delete from stress_row where id = ?", row);
            }
            case 1 -> execute(connection, "delete from Row_marks where Row_id = ?", row);
            case 2, 3 -> execute(connection, "insert into Row_marks (Row_id, marks) values (?, ?)", row, content);
            case 4, 5 -> {
                long target = (row + random.nextInt(1, rows)) % rows;
                execute(connection, "update Row_marks set Row_id = ? where Row_id = ?", target, row);
                attempt.changed(target);
            }
            case 6 ->
                execute(connection, "update stress_row set name = ?, version = version + 1 where id = ?", name, row);
            default ->
                execute(
                        connection,
                        "update stress_row set content = ?, version = version + 1 where id = ?",
                        content,
                        row);
        }
    }

    private static int execute(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return statement.executeUpdate();
        }
    }
}
