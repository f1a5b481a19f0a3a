package io.concordcache.jcache.async;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A hash that is equal for calls whose dependent stages are likely to block alike. The classes of the stages are not enough, because an adapter
 * such as Reactor's adds the same stage to each call. Thread-safe.
 */
final class CallKind implements IntSupplier {
    private static final int MAX_POSITION = 8;

    /** Shorter durations differ by chance. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The number of calls that have led to this one. */
    private final int position;

    private final AtomicInteger hash;

    CallKind(String cacheName, String operation, @Nullable CallKind outer) {
        position = outer == null ? 0 : Math.min(outer.position + 1, MAX_POSITION);
        hash = new AtomicInteger(31 * (31 * cacheName.hashCode() + operation.hashCode()) + position);
    }

    /** Records the class of a function that the call runs, and returns the function. */
    <F> F addCode(F function) {
        add(function.getClass().hashCode());
        return function;
    }

    /** Records the order of magnitude of the call's duration. */
    void addDuration(long nanos) {
        add(Long.numberOfLeadingZeros(nanos / SLOW_NANOS) << 16);
    }

    /** Commutes, because the caller adds stages while the call runs. */
    private void add(int trait) {
        hash.addAndGet(trait);
    }

    @Override
    public int getAsInt() {
        return hash.get();
    }
}
