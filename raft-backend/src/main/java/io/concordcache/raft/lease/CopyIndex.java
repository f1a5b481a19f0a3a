package io.concordcache.raft.lease;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Slot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps each key to the holders that may have it in their near cache. A lookup does not allocate. Not thread-safe.
 *
 * @param <H> the type of a holder
 */
final class CopyIndex<H> {
    /** A key and its holders. */
    static final class Held<H> {
        final Slot slot;
        final List<H> holders = new ArrayList<>(1);

        Held(Slot slot) {
            this.slot = slot;
        }
    }

    /** The held keys of one cache. Equality is by cache id. */
    private static final class OfCache<H> {
        final Map<Bytes, Held<H>> keys = new HashMap<>();
        long id;

        OfCache(long id) {
            this.id = id;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof OfCache<?> that && id == that.id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    private final Map<OfCache<H>, OfCache<H>> caches = new HashMap<>();
    /** A reusable lookup key that avoids boxing the id; never stored in the map. */
    private final OfCache<H> lookupKey = new OfCache<>(0);

    private @Nullable OfCache<H> cache(long cacheId) {
        lookupKey.id = cacheId;
        return caches.get(lookupKey);
    }

    /** Returns the key with its holders, or null if it has none. */
    @Nullable
    Held<H> find(long cacheId, Bytes key) {
        OfCache<H> cache = cache(cacheId);
        return cache == null ? null : cache.keys.get(key);
    }

    /** Returns all held keys of a cache. */
    Collection<Held<H>> ofCache(long cacheId) {
        OfCache<H> cache = cache(cacheId);
        return cache == null ? List.of() : cache.keys.values();
    }

    /** Returns the key's record, creating it if absent. The caller adds the holder. */
    Held<H> hold(Slot slot) {
        OfCache<H> cache = cache(slot.cacheId());
        if (cache == null) {
            cache = new OfCache<>(slot.cacheId());
            caches.put(cache, cache);
        }
        return cache.keys.computeIfAbsent(slot.key(), same -> new Held<>(slot));
    }

    /** Removes a holder, and the key if that was its last. */
    void release(Held<H> held, H holder) {
        held.holders.remove(holder);
        if (held.holders.isEmpty()) {
            OfCache<H> cache = cache(held.slot.cacheId());
            if (cache != null && cache.keys.remove(held.slot.key(), held) && cache.keys.isEmpty()) {
                caches.remove(cache);
            }
        }
    }
}
