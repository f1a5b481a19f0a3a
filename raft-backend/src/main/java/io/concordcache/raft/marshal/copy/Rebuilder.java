package io.concordcache.raft.marshal.copy;

import org.jspecify.annotations.Nullable;

/** Makes copies of one object of a {@link ValueTemplate}. It holds nothing that the original's owner can change. Thread-safe. */
interface Rebuilder {
    /** A copy without its parts, so that they can refer back to it; null if it can only be constructed from its parts. */
    default @Nullable Object allocate() {
        return null;
    }

    /**
     * The finished copy.
     *
     * @param allocated what {@link #allocate} returned
     * @param parts neither changed nor kept
     */
    Object complete(@Nullable Object allocated, @Nullable Object[] parts);

    /** Whether a copy, whose whole graph is finished, holds these parts and finds them. Application code may have prevented that. */
    default boolean holds(Object copy, @Nullable Object[] parts) {
        return true;
    }
}
