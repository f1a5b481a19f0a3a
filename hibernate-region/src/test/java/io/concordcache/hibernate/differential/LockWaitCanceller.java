package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Cancels each statement that waits for a row lock on MySQL, whose shortest lock timeout is a second. */
final class LockWaitCanceller implements AutoCloseable {
    private static final String WAITS = "select processlist_id, requesting_event_id"
            + " from performance_schema.data_lock_waits join performance_schema.threads on thread_id = requesting_thread_id";

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Set<List<Long>> cancelled = new HashSet<>();
    private final Connection connection;
    private final Future<?> polling;

    LockWaitCanceller(String adminUrl) throws SQLException {
        connection = DriverManager.getConnection(adminUrl);
        polling = timer.scheduleWithFixedDelay(this::poll, 0, 10, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        try (Statement statement = connection.createStatement();
                ResultSet waits = statement.executeQuery(WAITS)) {
            if (waits.next() && cancelled.add(List.of(waits.getLong(1), waits.getLong(2)))) {
                statement.execute("kill query " + waits.getLong(1));
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() throws SQLException {
        try (connection) {
            assertThat(polling).isNotDone();
        } finally {
            timer.shutdown();
        }
    }
}
