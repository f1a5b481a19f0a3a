package io.concordcache.raft.client;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.near.EntryDigest;
import io.concordcache.raft.near.LeasedNearCache;
import io.concordcache.raft.near.SubLeaseGrant;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One atomic read from a member whose results enter the near cache. It names the versions that the near cache has, so that unchanged
 * values are not sent again. Create it before the request is sent.
 */
final class LeasedRead {
    private record Item(
            Bytes key, LeasedNearCache.@Nullable CachedRead<Entry> copy, LeasedNearCache.@Nullable Load load) {
        @Nullable
        Entry known() {
            return copy == null ? null : copy.entry();
        }

        long version() {
            Entry known = known();
            return known == null ? 0 : known.version();
        }
    }

    private final LeasedNearCache.CacheView<Entry> view;
    private final List<Item> items;
    private final Request.ConditionalRead request;

    /**
     * @param wanted see {@link Request.ConditionalRead}
     * @param begin starts the load of a key
     */
    LeasedRead(
            long cacheId,
            LeasedNearCache.CacheView<Entry> view,
            List<Bytes> keys,
            int wanted,
            Function<Bytes, LeasedNearCache.@Nullable Load> begin) {
        this.view = view;
        this.items = keys.stream()
                .map(key -> new Item(key, view.peek(key), begin.apply(key)))
                .toList();
        LeasedNearCache.Load first = items.get(0).load;
        this.request = new Request.ConditionalRead(
                cacheId,
                keys,
                items.stream().map(Item::version).toList(),
                wanted,
                first == null ? SubLeaseGrant.NO_LEASE : first.lease());
    }

    Request.ConditionalRead request() {
        return request;
    }

    /** Returns the request for the wanted keys to a member that does not grant the lease. */
    static Request unconditional(Request.ConditionalRead request) {
        return new Request.Read(
                request.cacheId(), request.keys().subList(0, request.wanted()), ReadLevel.LINEARIZABLE, 0);
    }

    /** Updates the near cache. Returns the wanted entries, or null if the response does not determine them. */
    @Nullable
    List<@Nullable Entry> complete(@Nullable ReadResult result) {
        if (result == null) {
            return null;
        }
        int count = result.entries().size();
        if (count != (result.isConditional() ? items.size() : request.wanted())) {
            return null;
        }
        List<@Nullable Entry> entries = new ArrayList<>(count);
        boolean isComplete = true;
        for (int i = 0; i < count; i++) {
            Item item = items.get(i);
            Entry entry = result.entries().get(i);
            boolean isKnown = true;
            if (entry != null && result.isConditional() && request.omitsValue(i, entry.version())) {
                entry = restore(entry, item.known());
                isKnown = entry != null;
            }
            // The lease may have changed while the loads began.
            if (isKnown && result.cacheable().get(i) && item.load != null && item.load.lease() == request.lease()) {
                view.loaded(item.load, entry);
            } else if (item.copy != null && (entry == null || entry.version() != item.version())) {
                view.discard(item.key, item.copy);
            }
            isComplete &= isKnown || i >= request.wanted();
            entries.add(entry);
        }
        return isComplete ? entries.subList(0, request.wanted()) : null;
    }

    private static @Nullable Entry restore(Entry digest, @Nullable Entry known) {
        return known != null && EntryDigest.matches(digest, known)
                ? Entry.of(known.value(), known.version(), digest.expiresAtMillis())
                : null;
    }
}
