package io.concordcache.spring.cache;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.NoOpCache;

/**
 * Looks into the caches of one {@code @Cacheable} of a suspending function, and of those that follow it, off the event loop. Spring's reactive lookup
 * asks only the first cache, and with {@code retrieve}, which other providers may not support. So this cache goes first, and stores nothing.
 */
final class OffloadedLookup extends NoOpCache {
    private final Collection<? extends Cache> caches;
    private final Supplier<@Nullable Object> ownKey;
    private final BiFunction<Cache, Object, @Nullable ValueWrapper> get;
    private @Nullable OffloadedLookup next;

    /**
     * @param ownKey evaluates the annotation's key; null if its condition fails
     * @param get Spring's blocking lookup, with its error handling
     */
    OffloadedLookup(
            Collection<? extends Cache> caches,
            Supplier<@Nullable Object> ownKey,
            BiFunction<Cache, Object, @Nullable ValueWrapper> get) {
        super(caches.iterator().next().getName());
        this.caches = caches;
        this.ownKey = ownKey;
        this.get = get;
    }

    void continueWith(OffloadedLookup following) {
        next = following;
    }

    /** Returns the caches that Spring must see. */
    Collection<? extends Cache> caches() {
        if ((next == null && caches.size() == 1) || InvocationCacheView.firstOf(caches) == null) {
            return caches;
        }
        List<Cache> all = new ArrayList<>(caches);
        all.add(0, this);
        return all;
    }

    @Override
    public CompletableFuture<?> retrieve(Object key) {
        return Objects.requireNonNull(InvocationCacheView.firstOf(caches)).offload(plan(() -> key));
    }

    /** Evaluates all keys now, because they may depend on the calling thread. A failure counts only if the lookup gets that far. */
    private Supplier<@Nullable Object> plan(Supplier<@Nullable Object> evaluation) {
        Object key;
        try {
            key = evaluation.get();
        } catch (RuntimeException e) {
            return () -> {
                throw e;
            };
        }
        Supplier<@Nullable Object> rest = next == null ? () -> null : next.plan(next.ownKey);
        if (key == null) {
            return rest;
        }
        return () -> {
            for (Cache each : caches) {
                ValueWrapper hit = get.apply(each, key);
                if (hit != null) {
                    return hit;
                }
            }
            return rest.get();
        };
    }
}
