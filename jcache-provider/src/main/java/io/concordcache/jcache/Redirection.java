package io.concordcache.jcache;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Internal to Concord: takes over the calls that Spring's own adapter makes for an annotation. Behind a decorator, the starter can neither replace
 * nor skip that adapter.
 */
public interface Redirection {
    /** Returns what handles the calling thread's lookup or write of this cache; null if the cache itself does. */
    @Nullable
    Target targetOf(Object cache, boolean isWrite);

    /** The counterparts of {@code get}, {@code invoke} with a loader as its argument, {@code put}, {@code remove} and {@code removeAll}. */
    interface Target {
        @Nullable
        Object lookUp(Object key);

        @Nullable
        Object load(Object key, Callable<?> loader);

        void store(Object key, Object value);

        /** Removes a key, or all if it is null. */
        void remove(@Nullable Object key);
    }
}
