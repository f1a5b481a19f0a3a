package io.concordcache.annotations;

import org.jspecify.annotations.Nullable;

/** The lookup and computation of one call. */
interface Loader {
    /** Returns the cached result, or null if there is none. Throws a cached exception. */
    @Nullable
    Object lookUp() throws Exception;

    /** Runs the method and caches its result. */
    @Nullable
    Object compute() throws Exception;

    /** Returns whether the uncached result of {@link #compute} is still current. May block. */
    boolean isCurrent();

    /** Returns whether {@link #compute} has begun. */
    boolean hasBegun();
}
