package io.concordcache.jcache.operation;

import java.io.Closeable;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps a user-supplied callback: a loader, writer, listener, filter or expiry policy. It is closed with the cache,
 * after running calls have finished; no call starts after that.
 */
public final class UserCallback<T> {
    private static final Logger LOG = LoggerFactory.getLogger(UserCallback.class);

    private final T object;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private volatile boolean closed;

    public UserCallback(T object) {
        this.object = object;
    }

    /** Returns the object for inspection; invoke it only through {@link #call}. */
    public T object() {
        return object;
    }

    /**
     * Calls the object.
     *
     * @throws IllegalStateException if it is closed
     */
    public <R> R call(Function<? super T, R> call) {
        lock.readLock().lock();
        try {
            if (closed) {
                throw new IllegalStateException("the cache is closed, so it cannot call " + object);
            }
            return call.apply(object);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Like {@link #call}, without a result. */
    public void run(Consumer<? super T> call) {
        var _ = call(called -> {
            call.accept(called);
            return true;
        });
    }

    /** Closes the objects in order, even if one fails. Waits up to the timeout for the running calls of each. */
    public static void closeAll(Iterator<UserCallback<?>> parts, Duration timeout) {
        if (parts.hasNext()) {
            try {
                parts.next().close(timeout);
            } finally {
                closeAll(parts, timeout);
            }
        }
    }

    /**
     * Waits up to the timeout for running calls, rejects new ones, and closes the object if it is {@link Closeable}.
     * Does not wait when invoked from within such a call.
     */
    public void close(Duration timeout) {
        boolean locked = false;
        try {
            locked = lock.getReadHoldCount() == 0 && lock.writeLock().tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        try {
            closed = true;
            if (object instanceof Closeable closeable) {
                closeable.close();
            }
        } catch (Throwable e) {
            LOG.warn("{} did not close cleanly", object, ExceptionTranslator.userCause(e));
        } finally {
            if (locked) {
                lock.writeLock().unlock();
            }
        }
    }
}
