package io.concordcache.spring.cache;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** When each thread, and any thread, last made one kind of read. Times are by {@link System#nanoTime}. Thread-safe. */
final class ReadTimes {
    @SuppressWarnings("ThreadLocalUsage") // one for each application
    private final ThreadLocal<@Nullable Long> lastOnThreadNanos = new ThreadLocal<>();

    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private volatile boolean isEmpty = true;

    void record() {
        long now = System.nanoTime();
        lastOnThreadNanos.set(now);
        lastNanos.updateAndGet(last -> now - last > 0 ? now : last);
        if (isEmpty) {
            isEmpty = false;
        }
    }

    boolean isEmpty() {
        return isEmpty;
    }

    boolean hasOnThreadSince(long nanos) {
        return !isEmpty && lastOnThreadNanos.get() instanceof Long last && last - nanos >= 0;
    }

    boolean hasSince(long nanos) {
        return !isEmpty && lastNanos.get() - nanos >= 0;
    }
}
