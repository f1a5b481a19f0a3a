package io.concordcache.hibernate;

import static io.concordcache.hibernate.DatabaseServer.execute;
import static io.concordcache.hibernate.DatabaseServer.select;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** An asynchronous streaming replica of all databases of a {@link PostgresqlServer}. */
public final class PostgresqlReplica implements AutoCloseable {
    private final String primary;
    private final ServerProcess process;

    PostgresqlReplica(Database database, String address, Path directory) throws IOException {
        primary = database.url(address);
        process =
                new ServerProcess(database.replicaCommand(address, directory, Duration.ZERO), directory, url(primary));
    }

    /** Returns the URL of the same database and user on this replica. A new database exists after {@link #awaitReplay}. */
    public String url(String primaryUrl) {
        return Database.replicaUrl(primaryUrl);
    }

    /** Replays all commits so far, and no later ones until {@link #resume}. */
    public void pause() {
        awaitReplay();
        execute(url(primary), "select pg_wal_replay_pause()");
        awaitTrue("pg_get_wal_replay_pause_state() = 'paused'");
    }

    public void resume() {
        execute(url(primary), "select pg_wal_replay_resume()");
    }

    /** Replays each commit no earlier than the given time after it. */
    public void delay(Duration lag) {
        execute(
                url(primary),
                "alter system set recovery_min_apply_delay = " + lag.toMillis(),
                "select pg_reload_conf()");
        awaitTrue("setting = '" + lag.toMillis() + "' from pg_settings where name = 'recovery_min_apply_delay'");
    }

    /** Waits until all commits so far are visible. Replay must not be paused. */
    public void awaitReplay() {
        // The flushed position can lie inside a record. A commit flushes the whole record whose end this returns.
        String position = select(primary, "select pg_logical_emit_message(true, 'test', '')");
        awaitTrue("pg_last_wal_replay_lsn() >= '" + position + "'");
    }

    private void awaitTrue(String condition) {
        await(condition)
                .atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> select(url(primary), "select " + condition).equals("t"));
    }

    @Override
    public void close() throws IOException {
        process.close();
    }

    /** Makes the replica miss all later commits. */
    public void disconnect() {
        awaitReplay();
        execute(url(primary), "alter system set primary_conninfo = ''", "select pg_reload_conf()");
        awaitTrue("count(*) = 0 from pg_stat_wal_receiver");
    }

    public void promote() {
        execute(url(primary), "select pg_promote()");
    }
}
