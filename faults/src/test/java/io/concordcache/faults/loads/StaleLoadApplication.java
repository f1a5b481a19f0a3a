package io.concordcache.faults.loads;

import io.concordcache.faults.loads.SharedVersionLedger.Count;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.LoadStatistics;
import io.concordcache.raft.store.StoreException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;

/** The readers and writers of one process. They run until it is killed; stale reads and errors go to its log and the ledger. */
public final class StaleLoadApplication {
    private static final System.Logger LOG = System.getLogger(StaleLoadApplication.class.getName());

    private static final int READERS = 8;
    private static final int WRITERS = 2;
    private static final long READ_PAUSE_MILLIS = 1;
    private static final long WRITE_PAUSE_MILLIS = 80;
    private static final long THROTTLED_PAUSE_MILLIS = 500;
    private static final int ROWS_PER_CALL = 3;
    /** A stale value shows in the reads after the one that loaded it. */
    private static final int READS_IN_A_ROW = 4;

    private static final int MAX_CAUSES = 32;

    private static final long LOAD_MILLIS = 30;
    /** Long enough to span an election. */
    private static final long SLOW_LOAD_MILLIS = 1_500;
    /** One in this many loads is that slow. */
    private static final int SLOW_LOADS = 2_000;

    private final VersionTable rows;
    private final SharedVersionLedger ledger;
    private final List<Subject<?>> subjects = new ArrayList<>();

    private StaleLoadApplication(VersionTable rows, SharedVersionLedger ledger) {
        this.rows = rows;
        this.ledger = ledger;
    }

    /**
     * Opens the caches and starts the callers. May be repeated after a failure.
     *
     * @throws SQLException if the database does not accept connections yet
     */
    public static void start(CacheManager manager, String url, Path ledger) throws SQLException {
        StaleLoadApplication application =
                new StaleLoadApplication(new VersionTable(url), new SharedVersionLedger(ledger));
        try {
            for (LoadPath path : LoadPath.values()) {
                application.add(path, path.open(manager, row -> application.load(path, row), application.rows));
            }
        } catch (RuntimeException e) {
            application.subjects.forEach(subject -> subject.reader.cache().close());
            throw e;
        }
        application.repeat("reader", READERS, READ_PAUSE_MILLIS, Subject::read);
        application.repeat("writer", WRITERS, WRITE_PAUSE_MILLIS, Subject::write);
    }

    private <K> void add(LoadPath path, RowReader<K> reader) {
        subjects.add(new Subject<>(path, reader));
    }

    /** Reads first and is slow afterwards, so that the result can go stale. */
    private long load(LoadPath path, int row) {
        long version = rows.version(row);
        ledger.add(path, Count.LOADS, 1);
        ThreadLocalRandom random = ThreadLocalRandom.current();
        pause(random.nextInt(SLOW_LOADS) == 0 ? SLOW_LOAD_MILLIS : random.nextLong(LOAD_MILLIS));
        return version;
    }

    private static void pause(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private interface Call {
        void on(Subject<?> subject) throws Exception;
    }

    private void repeat(String name, int threads, long pauseMillis, Call call) {
        Runnable caller = () -> {
            while (true) {
                callOnce(subjects.get(ThreadLocalRandom.current().nextInt(subjects.size())), call);
                pause(ledger.isThrottled() ? THROTTLED_PAUSE_MILLIS : pauseMillis);
            }
        };
        for (int i = 1; i <= threads; i++) {
            new Thread(caller, name + "-" + i).start();
        }
    }

    private void callOnce(Subject<?> subject, Call call) {
        try {
            call.on(subject);
        } catch (Exception e) {
            boolean isOfStore = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .limit(MAX_CAUSES)
                    .anyMatch(StoreException.class::isInstance);
            if (!isOfStore) {
                LOG.log(System.Logger.Level.ERROR, "unexpected failure in " + subject.path.text(), e);
            }
            ledger.add(subject.path, isOfStore ? Count.FAILED : Count.ERRORS, 1);
        }
    }

    /** A load path with its cache. */
    private final class Subject<K> {
        private final LoadPath path;
        private final RowReader<K> reader;
        private LoadStatistics published = new LoadStatistics(0, 0, 0);

        Subject(LoadPath path, RowReader<K> reader) {
            this.path = path;
            this.reader = reader;
        }

        private List<Integer> someRows(int count) {
            return ThreadLocalRandom.current()
                    .ints(0, LoadPath.ROWS)
                    .distinct()
                    .limit(count)
                    .mapToObj(path::row)
                    .toList();
        }

        void read() throws Exception {
            List<Integer> wanted = someRows(ROWS_PER_CALL);
            for (int i = 0; i < READS_IN_A_ROW; i++) {
                readAndCheck(wanted);
            }
        }

        private void readAndCheck(List<Integer> wanted) throws Exception {
            long[] oldestAllowed =
                    wanted.stream().mapToLong(ledger::acknowledged).toArray();
            Map<Integer, Long> versions = reader.read().versions(wanted);
            versions.forEach((row, version) -> {
                long allowed = oldestAllowed[wanted.indexOf(row)];
                if (version < allowed) {
                    LOG.log(
                            System.Logger.Level.ERROR,
                            "stale read: " + path.text() + " returned version " + version + " of row " + row
                                    + " after the removal for version " + allowed + " was acknowledged");
                    ledger.add(path, Count.STALE, 1);
                }
            });
            ledger.add(path, Count.READS, versions.size());
        }

        /** A removal that fails promises nothing, and is not acknowledged. */
        void write() {
            publishStatistics();
            Cache<K, ?> cache = reader.cache();
            int percentile = ThreadLocalRandom.current().nextInt(100);
            List<Integer> changed = someRows(percentile < 80 ? 1 : ROWS_PER_CALL);
            if (percentile < 80 && reader.update() != null) {
                ledger.acknowledge(changed.get(0), reader.update().applyAsLong(changed.get(0)));
                ledger.add(path, Count.REMOVALS, 1);
                return;
            }
            Map<Integer, Long> versions = new HashMap<>();
            changed.forEach(row -> versions.put(row, rows.increment(row)));
            if (percentile < 80) {
                cache.remove(reader.key().apply(changed.get(0)));
            } else if (percentile < 96) {
                cache.removeAll(changed.stream().map(reader.key()::apply).collect(Collectors.toSet()));
            } else if (percentile < 98) {
                cache.removeAll();
            } else {
                cache.clear();
            }
            versions.forEach(ledger::acknowledge);
            ledger.add(path, Count.REMOVALS, versions.size());
        }

        private synchronized void publishStatistics() {
            LoadStatistics now = reader.cache().unwrap(ConcordCache.class).loadStatistics();
            ledger.add(path, Count.REFUSED, now.refused() - published.refused());
            ledger.add(path, Count.REFRESHES, now.refreshes() - published.refreshes());
            published = now;
        }
    }
}
