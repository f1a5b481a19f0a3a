package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Translates failures of the store and of user code into JCache exceptions. */
public final class ExceptionTranslator {
    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 32;

    /** Loads and annotations continue after a store-full rejection, so their callers would not notice it otherwise. */
    private static final RateLimitedLogger FULL =
            new RateLimitedLogger(LoggerFactory.getLogger(ExceptionTranslator.class), 1, Duration.ofMinutes(1));

    private ExceptionTranslator() {}

    /**
     * Returns the exception to throw: a {@code CacheException}, or {@code IllegalStateException} if the cache was
     * destroyed or the store closed.
     */
    public static RuntimeException translate(StoreException failure, String cacheName) {
        String message = "cache '" + cacheName + "': " + failure.getMessage();
        if (failure instanceof RequestRejectedException rejected) {
            return switch (rejected.reason()) {
                case NO_SUCH_CACHE -> destroyed(cacheName, failure);
                case STORE_CLOSED -> new IllegalStateException(message, failure);
                case STORE_FULL -> {
                    FULL.warn(
                            "Values are not cached while the store is full, here in cache '{}': {}",
                            cacheName,
                            String.valueOf(failure.getMessage()));
                    yield new CacheRejectedException(message, failure);
                }
                case KEY_TOO_LARGE,
                        VALUE_TOO_LARGE,
                        BATCH_TOO_LARGE,
                        NO_CLUSTER,
                        UNAUTHENTICATED,
                        FORBIDDEN,
                        TOO_MANY_CACHES,
                        PARTITIONED,
                        NOT_OWNER,
                        NOT_UNDERSTOOD -> new CacheRejectedException(message, failure);
            };
        }
        return failure instanceof OutcomeUnknownException
                ? new CacheOutcomeUnknownException(message, failure)
                : new CacheUnavailableException(message, failure);
    }

    /**
     * Returns an exception thrown by user code, declared or not, for use as the cause of a JSR-107 exception.
     *
     * @throws VirtualMachineError if {@code thrown} is one, because no cache exception may hide it
     */
    public static Throwable userCause(Throwable thrown) {
        if (thrown instanceof VirtualMachineError fatal) {
            throw fatal;
        }
        if (thrown instanceof InterruptedException) {
            Thread.currentThread().interrupt(); // undeclared, so the caller cannot catch it
        }
        return thrown;
    }

    /**
     * Returns whether an interrupt of this thread may have caused a failure, even if user code has cleared the flag.
     */
    static boolean mayBeCausedByInterrupt(Throwable failure) {
        return Thread.currentThread().isInterrupted()
                || Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .anyMatch(cause -> cause instanceof InterruptedException
                                || cause instanceof ClosedByInterruptException
                                || cause.getClass() == InterruptedIOException.class); // its subclasses are timeouts
    }

    private static IllegalStateException destroyed(String cacheName, Throwable cause) {
        return new IllegalStateException("the cache '" + cacheName + "' has been destroyed", cause);
    }
}
