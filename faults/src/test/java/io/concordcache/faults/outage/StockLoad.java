package io.concordcache.faults.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Readers and writers that call {@link Stocks} on a random instance. Each read is checked against the commits that ended before it began.
 * A row has one writer, so no transaction conflicts with another. Only a write with an eviction may fail.
 */
final class StockLoad implements AutoCloseable {
    private static final int READERS = 8;
    private static final int WRITERS = 4;
    private static final int ROWS = 32;

    private static final long READ_PAUSE_MILLIS = 10;
    private static final long WRITE_PAUSE_MILLIS = 60;
    private static final long JOIN_MILLIS = 30_000;

    enum Event {
        HIBERNATE_READ,
        HIBERNATE_COMMIT,
        SPRING_HIT,
        SPRING_MISS,
        EVICTING_COMMIT,
        EVICTION_ROLLED_BACK,
        /** The call has thrown, although the database has committed. */
        EVICTION_FAILED_AFTER_COMMIT
    }

    private final List<Stocks> instances;
    private final JdbcTemplate database;
    private final AtomicLongArray committed = new AtomicLongArray(ROWS);
    private final AtomicLongArray counts = new AtomicLongArray(Event.values().length);
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isClosed;

    StockLoad(List<Stocks> instances, JdbcTemplate database) {
        this.instances = instances;
        this.database = database;
        for (int row = 0; row < ROWS; row++) {
            anyInstance().create(row);
        }
        for (int i = 0; i < READERS; i++) {
            repeat(this::read, 0, 1, READ_PAUSE_MILLIS);
        }
        for (int i = 0; i < WRITERS; i++) {
            repeat(this::write, i, WRITERS, WRITE_PAUSE_MILLIS);
        }
    }

    long count(Event event) {
        return counts.get(event.ordinal());
    }

    /** Stale reads and unexpected failures, at most one for each thread. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    /** Starts a thread that repeats a step on random rows among {@code first}, {@code first + stride} and so on. */
    private void repeat(IntConsumer step, int first, int stride, long pauseMillis) {
        Thread thread = new Thread(() -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            while (!isClosed) {
                step.accept(first + stride * random.nextInt(ROWS / stride));
                LockSupport.parkNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(pauseMillis)));
            }
        });
        thread.setUncaughtExceptionHandler((failed, e) -> {
            e.printStackTrace();
            problems.add(e.toString());
        });
        threads.add(thread);
        thread.start();
    }

    private Stocks anyInstance() {
        return instances.get(ThreadLocalRandom.current().nextInt(instances.size()));
    }

    private static boolean isInSpringCache(int row) {
        return row % 2 == 0;
    }

    private void read(int row) {
        long oldestAllowed = committed.get(row);
        if (isInSpringCache(row) && ThreadLocalRandom.current().nextBoolean()) {
            AtomicBoolean isMiss = new AtomicBoolean();
            long amount = anyInstance().cached(row, () -> isMiss.set(true));
            check(isMiss.get() ? Event.SPRING_MISS : Event.SPRING_HIT, row, amount, oldestAllowed);
        } else {
            check(Event.HIBERNATE_READ, row, anyInstance().find(row), oldestAllowed);
        }
    }

    private void check(Event read, int row, long amount, long oldestAllowed) {
        if (amount < oldestAllowed) {
            throw new IllegalStateException(
                    read + " of row " + row + " returned " + amount + " after the commit of " + oldestAllowed);
        }
        record(read);
    }

    private void write(int row) {
        if (!isInSpringCache(row)) {
            committed.set(row, anyInstance().add(row));
            record(Event.HIBERNATE_COMMIT);
            return;
        }
        try {
            committed.set(row, anyInstance().addAndEvict(row));
            record(Event.EVICTING_COMMIT);
        } catch (CacheException e) {
            long amount = Objects.requireNonNull(
                    database.queryForObject("select amount from stock where id = ?", Long.class, row));
            record(
                    committed.getAndSet(row, amount) == amount
                            ? Event.EVICTION_ROLLED_BACK
                            : Event.EVICTION_FAILED_AFTER_COMMIT);
        }
    }

    private void record(Event event) {
        counts.incrementAndGet(event.ordinal());
    }

    @Override
    public String toString() {
        return Stream.of(Event.values())
                .map(event -> event + "=" + count(event))
                .collect(Collectors.joining(", "));
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        for (Thread thread : threads) {
            thread.join(JOIN_MILLIS);
        }
    }
}
