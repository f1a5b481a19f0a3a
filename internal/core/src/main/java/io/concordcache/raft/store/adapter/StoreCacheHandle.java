package io.concordcache.raft.store.adapter;

import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds an adapter's resources for one cache, and replaces them when the cache was destroyed or lost and its successor has a new id. The
 * adapter decides whether to recreate the cache. Thread-safe; not API.
 */
public class StoreCacheHandle<T extends StoreCacheHandle.Resources> {
    /** What is bound to one cache id, such as readers and subscriptions. The handle closes each instance once. */
    public interface Resources {
        void close();
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicReference<@Nullable T> unclosed = new AtomicReference<>();
    private volatile @Nullable T current;
    private volatile boolean isClosed;

    /** Returns whether the store rejected a request because its cache does not exist. */
    public static boolean isMissing(@Nullable Throwable failure) {
        return failure instanceof RequestRejectedException rejected
                && rejected.reason() == RequestRejectedException.Reason.NO_SUCH_CACHE;
    }

    /** Returns the resources, also after {@link #close}; null if there are none. Does not block. */
    public final @Nullable T current() {
        return current;
    }

    /**
     * Replaces the resources, one thread at a time, and then closes the previous ones.
     *
     * @param opener receives the current resources, and returns them or their replacement
     */
    public final T reopen(Function<@Nullable T, T> opener) {
        lock.lock();
        return Objects.requireNonNull(replaceAndUnlock(opener));
    }

    /**
     * Like {@link #reopen}, but the opener returns null if there is no cache.
     *
     * @throws StoreUnavailableException if the wait for another thread times out or is interrupted
     */
    public final @Nullable T tryReopen(Duration timeout, Function<@Nullable T, @Nullable T> opener) {
        try {
            if (!lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new StoreUnavailableException("timed out while another thread opened the cache");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("interrupted while another thread opened the cache", e);
        }
        return replaceAndUnlock(opener);
    }

    private @Nullable T replaceAndUnlock(Function<@Nullable T, ? extends @Nullable T> opener) {
        try {
            T next = opener.apply(current);
            publish(next);
            return next;
        } finally {
            lock.unlock();
        }
    }

    /** Closes and forgets the resources before their replacement exists. Only an opener may call this. */
    public final void discard() {
        publish(null);
    }

    @SuppressWarnings("ReferenceEquality") // an equal instance must be closed too
    private void publish(@Nullable T next) {
        if (next != current) {
            current = next;
            closePrevious(next);
            if (isClosed) {
                closePrevious(null);
            }
        }
    }

    private void closePrevious(@Nullable T next) {
        T previous = unclosed.getAndSet(next);
        if (previous != null) {
            previous.close();
        }
    }

    /** Closes the resources. Does not wait for an opener, whose thread closes what it has opened. */
    public final void close() {
        isClosed = true;
        closePrevious(null);
    }
}
