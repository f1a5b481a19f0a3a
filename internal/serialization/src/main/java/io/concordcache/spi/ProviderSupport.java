package io.concordcache.spi;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/** The service through which annotated methods recognize the caches and the failures of Concord's provider. Thread-safe; does not block. */
public interface ProviderSupport {
    /** Returns null for a cache of another provider. */
    @Nullable
    CacheAccess access(Cache<Object, Object> cache);

    /** Returns the present point in a manager's history; null for another provider. */
    @Nullable
    Object mark(CacheManager manager);

    /** Tells how far the databases of one application may be behind. */
    interface Replicas extends AutoCloseable {
        /**
         * Returns the lag of a load from any of these JDBC data sources; null if it may exceed the declared one. May block.
         *
         * @param beganNanos the start of the load, by {@link System#nanoTime}
         */
        @Nullable
        Duration lagOf(List<?> dataSources, long beganNanos);

        @Override
        default void close() {}
    }

    /** Reads {@code concord.replica-lag} for the calling thread's application, and throws if it is invalid. */
    Replicas replicas();

    boolean isOutage(Throwable failure);

    boolean isReadTimeout(Throwable failure);

    boolean isStoreFull(Throwable failure);

    boolean isSerializationFailure(Throwable failure);

    /** Returns whether the key is too large, or a hit would differ from the value. */
    boolean isUncacheableEntry(Throwable failure);

    /** Returns whether a value could not be serialized, or is too large. */
    boolean isUnstorableValue(Throwable failure);

    /** Returns whether a value has a part that is not {@code Serializable}. */
    boolean isUnserializableValue(Throwable failure);

    /** Returns whether the provider has logged that it rejects this value. A rejected key has further consequences. */
    boolean isLogged(Throwable failure);

    /** Returns whether the database may still commit what has failed with this exception of JDBC. */
    boolean isCommitOutcomeUnknown(Throwable failure);

    /**
     * Returns whether a resource has not answered the JTA commit that this thread is completing, whatever status its manager reports.
     *
     * @param part any object of the transaction manager, for its class loader
     */
    boolean hasUnansweredCommit(Object part);

    /**
     * Returns a test of whether the database has undone work of the calling thread since this {@link System#nanoTime}, although a commit may still
     * succeed. It covers only the connections that Concord observes. Any thread may run it.
     */
    BooleanSupplier watchSilentRollbacks(long sinceNanos);
}
