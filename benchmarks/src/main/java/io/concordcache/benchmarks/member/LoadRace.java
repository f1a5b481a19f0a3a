package io.concordcache.benchmarks.member;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.configuration.Factory;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;

/**
 * One member's workload for counting stale reads: readers with a slow loader, and a writer that updates a row and
 * removes its key.
 */
public final class LoadRace {
    /** The system property that names the file of the database. */
    public static final String DATABASE = "benchmarks.database";

    private static final int READERS = 4;
    private static final long LOAD_MILLIS = 5;
    private static final long WRITE_PAUSE_MILLIS = 10;
    private static final int VALUE_LENGTH = 100;
    private static final List<String> KEYS = IntStream.range(0, MappedFileDatabase.COUNT)
            .mapToObj("%016d"::formatted)
            .toList();

    /** How a reader fills the cache after a miss. */
    public enum Form {
        /** The cache calls its loader. */
        READ_THROUGH,
        /** The reader loads and puts. */
        CACHE_ASIDE,
        /** The reader loads and stores through {@link JCacheSubject#beginLoad}. */
        GUARDED_CACHE_ASIDE
    }

    /**
     * Operation counts of the readers and writers.
     *
     * @param staleReads reads that returned a version older than a removal acknowledged before the read began
     */
    public record Counts(long reads, long staleReads, long removals) {
        public static final Counts NONE = new Counts(0, 0, 0);

        public Counts plus(Counts other) {
            return new Counts(reads + other.reads, staleReads + other.staleReads, removals + other.removals);
        }

        String toLine() {
            return reads + " " + staleReads + " " + removals;
        }

        public static Counts of(String line) {
            long[] numbers =
                    Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
            return new Counts(numbers[0], numbers[1], numbers[2]);
        }
    }

    /** Creates the loader on whichever member the system runs it. */
    public record LoaderFactory(String database) implements Factory<CacheLoader<String, String>> {
        @Override
        public CacheLoader<String, String> create() {
            return new Loader(new MappedFileDatabase(Path.of(database)));
        }
    }

    /** Reads the row and then sleeps, like a query with a slow response. */
    private record Loader(MappedFileDatabase rows) implements CacheLoader<String, String> {
        @Override
        public String load(String key) {
            String version = Long.toString(rows.version(Integer.parseInt(key)));
            try {
                Thread.sleep(LOAD_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CacheLoaderException(e);
            }
            return version + " ".repeat(VALUE_LENGTH - version.length());
        }

        @Override
        public Map<String, String> loadAll(Iterable<? extends String> keys) {
            Map<String, String> values = new HashMap<>();
            keys.forEach(key -> values.put(key, load(key)));
            return values;
        }
    }

    private final JCacheSubject subject;
    private final MappedFileDatabase rows;
    private final Loader loader;
    private final Cache<String, String> readThrough;
    private final Cache<String, String> plain;

    LoadRace(JCacheSubject subject, Path database) {
        this.subject = subject;
        rows = new MappedFileDatabase(database);
        loader = new Loader(rows);
        readThrough = subject.open(
                "read-through",
                strings().setReadThrough(true).setCacheLoaderFactory(new LoaderFactory(database.toString())));
        plain = subject.open("cache-aside", strings());
    }

    private static MutableConfiguration<String, String> strings() {
        return new MutableConfiguration<String, String>().setTypes(String.class, String.class);
    }

    private Cache<String, String> cache(Form form) {
        return form == Form.READ_THROUGH ? readThrough : plain;
    }

    void clear(Form form) {
        cache(form).clear();
    }

    /** Reads and writes for the given time. */
    Counts run(Form form, Duration time) throws ExecutionException, InterruptedException {
        long deadline = System.nanoTime() + time.toNanos();
        List<Callable<Counts>> tasks = new ArrayList<>();
        tasks.add(() -> write(cache(form), deadline));
        for (int i = 0; i < READERS; i++) {
            tasks.add(() -> read(form, deadline));
        }
        ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
        try {
            Counts all = Counts.NONE;
            for (Future<Counts> each : threads.invokeAll(tasks)) {
                all = all.plus(each.get());
            }
            return all;
        } finally {
            threads.shutdownNow();
        }
    }

    private Counts write(Cache<String, String> cache, long deadline) throws InterruptedException {
        long removals = 0;
        while (System.nanoTime() - deadline < 0) {
            int row = ThreadLocalRandom.current().nextInt(MappedFileDatabase.COUNT);
            long version = rows.update(row);
            cache.remove(KEYS.get(row));
            rows.acknowledge(row, version);
            removals++;
            Thread.sleep(WRITE_PAUSE_MILLIS);
        }
        return new Counts(0, 0, removals);
    }

    private Counts read(Form form, long deadline) {
        long reads = 0;
        long stale = 0;
        while (System.nanoTime() - deadline < 0) {
            int row = ThreadLocalRandom.current().nextInt(MappedFileDatabase.COUNT);
            stale += readsStale(form, row) ? 1 : 0;
            reads++;
        }
        return new Counts(reads, stale, 0);
    }

    /**
     * Returns the rows for which this member reads a stale version. Call only after all members have stopped their
     * load.
     */
    List<Integer> staleRows(Form form) {
        return IntStream.range(0, MappedFileDatabase.COUNT)
                .filter(row -> readsStale(form, row))
                .boxed()
                .toList();
    }

    private boolean readsStale(Form form, int row) {
        long acknowledged = rows.acknowledged(row);
        String value = get(form, KEYS.get(row));
        return Long.parseLong(value, 0, value.indexOf(' '), 10) < acknowledged;
    }

    private String get(Form form, String key) {
        String cached = cache(form).get(key);
        if (cached != null) {
            return cached;
        }
        Consumer<String> store = switch (form) {
            case READ_THROUGH -> throw new IllegalStateException("read-through returned null for key " + key);
            case CACHE_ASIDE -> value -> plain.put(key, value);
            case GUARDED_CACHE_ASIDE -> subject.beginLoad(plain, key);
        };
        String loaded = loader.load(key);
        store.accept(loaded);
        return loaded;
    }
}
