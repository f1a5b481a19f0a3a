package io.concordcache.raft.marshal.copy;

import org.jspecify.annotations.Nullable;

/**
 * Creates copies of one object in a {@link ValueTemplate}. Holds nothing that the original's owner can modify.
 * Thread-safe.
 */
interface ObjectCopier {
    /**
     * Returns an empty copy that its parts can refer back to, or null if the object can only be constructed from its
     * parts.
     */
    default @Nullable Object allocate() {
        return null;
    }

    /**
     * Returns the finished copy.
     *
     * @param allocated the result of {@link #allocate}
     * @param parts neither modified nor retained
     */
    Object complete(@Nullable Object allocated, @Nullable Object[] parts);

    /**
     * Returns whether a copy in a finished graph contains these parts and can look them up. Application code may have
     * prevented that.
     */
    default boolean holds(Object copy, @Nullable Object[] parts) {
        return true;
    }
}
