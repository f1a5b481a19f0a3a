package io.concordcache.transactions;

import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The JPA persistence contexts of the calling thread, as far as an adapter can see them. */
public interface PersistenceContexts {
    PersistenceContexts UNKNOWN = object -> Status.UNKNOWN;

    /** Whether a commit writes the changes of an object. */
    enum Status {
        MANAGED,
        /** An entity that is new, detached, removed or read-only. */
        UNMANAGED,
        /** No visible context maps its class. */
        UNKNOWN
    }

    /** Loads nothing, and never throws. */
    Status statusOf(Object object);

    /**
     * Reports each later flush that itself changes an entity, as by a new version or timestamp. Never throws.
     *
     * @param isNeeded is asked before each flush, because watching it takes time
     * @param end when to stop, because a context can outlive many transactions
     * @return false if there is no context that can be watched
     */
    default boolean watchFlushes(BooleanSupplier isNeeded, Runnable onChange, Future<?> end) {
        return false;
    }

    /**
     * Returns a test of whether a copy may be older than its entity, apart from the flushes that {@link #watchFlushes} reports. Call before the
     * commit. Never throws. The commit of an invisible context may increment any version.
     */
    default Predicate<VersionCopy> findOlderCopies() {
        return _ -> VersionCopy.HAS_JPA;
    }
}
