package io.concordcache.spring.cache;

import io.concordcache.raft.node.DetachedContext;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** Repeats the check for migrations on a thread of its own. Thread-safe. */
final class MigrationPoller {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** A check of many schemas takes at most this share of the time. */
    private static final int PAUSE_PER_CHECK = 20;

    private final Runnable check;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    /** Replaces an interrupt, which would close the files of an embedded database. */
    private final CountDownLatch stopped = new CountDownLatch(1);

    MigrationPoller(Runnable check) {
        this.check = check;
    }

    /** A second call does nothing. */
    void start() {
        if (!isStarted.getAndSet(true)) {
            Thread thread = DetachedContext.thread("concord-migrations", this::run);
            thread.setContextClassLoader(Thread.currentThread().getContextClassLoader()); // for the JDBC driver
            thread.start();
        }
    }

    void stop() {
        stopped.countDown();
    }

    private void run() {
        try {
            long checkNanos = 0;
            while (!stopped.await(Math.max(INTERVAL.toNanos(), PAUSE_PER_CHECK * checkNanos), TimeUnit.NANOSECONDS)) {
                checkNanos = timeCheck();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the nanoseconds that it took, but at most the interval, because it may have waited for a connection. */
    private long timeCheck() {
        long started = System.nanoTime();
        try {
            check.run();
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(MigrationPoller.class).debug("A check for migrations has failed", e);
        }
        return Math.min(System.nanoTime() - started, INTERVAL.toNanos());
    }
}
