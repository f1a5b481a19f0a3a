package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.stress.FaultyStore.Canary;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Exposes the stress workload to tests that run their own cluster: the commands that start its processes, and the
 * history check. Each process prints {@code up} when ready and exits when its standard input closes. The load is
 * lighter than in {@link StressIT}.
 */
public final class Stress {
    private static final int ROWS = StressCluster.ROWS;
    private static final int THREADS = 2;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private Stress() {}

    /** Receives the events in an application's log. Times are from {@link System#nanoTime}. */
    public interface Reader {
        /** A writing transaction is known to have committed. */
        void committed(long atNanos);

        void read(long atNanos);

        /** Reports the total of second-level and query cache hits. Called only if the application exited normally. */
        void hits(long count);
    }

    /** Returns the command that starts the database server in a directory whose parents all users can enter. */
    public static List<String> database(String host, Path directory) {
        return Database.POSTGRESQL.command(host, directory);
    }

    /** Returns the command that creates the tables in the database on a host, and exits. */
    public static List<String> tables(String host) {
        return StressCluster.java(List.of(), "tables", Database.POSTGRESQL.url(host), String.valueOf(ROWS));
    }

    /** Returns the command that starts an application, which appends its observations to {@code notes}. */
    public static List<String> application(URI store, String host, Path notes, long seed) {
        return StressCluster.java(
                List.of(),
                "application",
                store.toString(),
                Database.POSTGRESQL.url(host),
                notes.toString(),
                String.valueOf(ROWS),
                Canary.NONE.toString(),
                String.valueOf(seed),
                String.valueOf(THREADS),
                String.valueOf(PAUSE_NANOS));
    }

    /** Checks the logs of all applications, and returns one line for each read that did not match the database. */
    public static List<String> stale(List<Path> notes) {
        return HistoryChecker.findViolations(() -> notes.stream().flatMap(ObservationLog::read), ROWS, Duration.ZERO);
    }

    /** Replays one application's log. */
    public static void read(Path notes, Reader reader) {
        try (Stream<Observation> all = ObservationLog.read(notes)) {
            all.forEach(each -> {
                switch (each.what()) {
                    case BEGUN,
                            BEGUN_OUTSIDE,
                            INSERTED,
                            NEWEST,
                            STANDING_COMMIT,
                            EARLY_LOCK,
                            ASYNC_UNLOCK,
                            ASYNC_FILL,
                            OUTBOX_COMMIT,
                            SNAPSHOT_ABORT,
                            CACHE_FAILURE,
                            VERIFIED -> {}
                    case COMMITTED -> reader.committed(each.to());
                    case ROW, MARKS, NAMED, ALL -> reader.read(each.to());
                    case STATISTICS ->
                        reader.hits(Long.parseLong(each.words().get(0))
                                + Long.parseLong(each.words().get(2)));
                }
            });
        }
    }
}
