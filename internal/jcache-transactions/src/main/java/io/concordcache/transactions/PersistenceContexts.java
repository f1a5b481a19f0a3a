package io.concordcache.transactions;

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
}
