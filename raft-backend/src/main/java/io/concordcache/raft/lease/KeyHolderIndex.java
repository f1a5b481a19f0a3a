package io.concordcache.raft.lease;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;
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
final class KeyHolderIndex<H> {
    /** A key and its holders. */
    static final class HeldKey<H> {
        final Slot slot;
        final List<H> holders = new ArrayList<>(1);

        HeldKey(Slot slot) {
            this.slot = slot;
        }
    }

    /** The held keys of one cache. Equality is by cache id. */
    private static final class CacheKeys<H> {
        final Map<Bytes, HeldKey<H>> keys = new HashMap<>();
        long id;

        CacheKeys(long id) {
            this.id = id;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof CacheKeys<?> that && id == that.id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    private final Map<CacheKeys<H>, CacheKeys<H>> caches = new HashMap<>();
    /** A reusable lookup key that avoids boxing the id; never stored in the map. */
    private final CacheKeys<H> lookupKey = new CacheKeys<>(0);

    private @Nullable CacheKeys<H> cache(long cacheId) {
        lookupKey.id = cacheId;
        return caches.get(lookupKey);
    }

    /** Returns the key with its holders, or null if it has none. */
    @Nullable
    HeldKey<H> find(long cacheId, Bytes key) {
        CacheKeys<H> cache = cache(cacheId);
        return cache == null ? null : cache.keys.get(key);
    }

    /** Returns all held keys of a cache. */
    Collection<HeldKey<H>> ofCache(long cacheId) {
        CacheKeys<H> cache = cache(cacheId);
        return cache == null ? List.of() : cache.keys.values();
    }

    /** Returns the key's record, creating it if absent. The caller adds the holder. */
    HeldKey<H> hold(Slot slot) {
        CacheKeys<H> cache = cache(slot.cacheId());
        if (cache == null) {
            cache = new CacheKeys<>(slot.cacheId());
            caches.put(cache, cache);
        }
        return cache.keys.computeIfAbsent(slot.key(), same -> new HeldKey<>(slot));
    }

    /** Removes a holder, and the key if that was its last. */
    void release(HeldKey<H> held, H holder) {
        held.holders.remove(holder);
        if (held.holders.isEmpty()) {
            CacheKeys<H> cache = cache(held.slot.cacheId());
            if (cache != null && cache.keys.remove(held.slot.key(), held) && cache.keys.isEmpty()) {
                caches.remove(cache);
            }
        }
    }
}
