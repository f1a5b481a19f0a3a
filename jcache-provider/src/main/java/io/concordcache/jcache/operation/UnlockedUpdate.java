package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.Stamp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** An update below feature level 3. Others may load old values until it ends, and these stay if it never does. */
final class UnlockedUpdate extends CacheUpdate {
    /** The store cannot tell this update's removals from those of others, so a guard starts after them. */
    private final Map<Bytes, Long> removedAt = new HashMap<>();

    private final long began;
    private long clearedAt;

    UnlockedUpdate(CacheClient client, ExpiryEvaluator expiry, long began) {
        super(client, expiry);
        this.began = began;
    }

    @Override
    int removeKey(Bytes key) {
        Condition when = began == Stamp.ZERO ? Condition.ANY : new Condition.UnwrittenSince(guardStart(key, began));
        Outcome outcome = client.write(write(key, when, Mutation.REMOVE));
        if (!outcome.held()) {
            return removeNow(List.of(key)); // and a fill is refused
        }
        removedAt.put(key, client.fenceLoads(List.of(key)));
        return outcome.existed() ? 1 : 0;
    }

    private long guardStart(Bytes key, long stamp) {
        return Math.max(stamp, Math.max(clearedAt, removedAt.getOrDefault(key, Stamp.ZERO)));
    }

    @Override
    int removeAll() {
        var unused = client.fenceLoads(List.of());
        int removed = sweep(this::removeNow);
        clearedAt = client.loadStamp();
        return removed;
    }

    @Override
    public void renew() {
        // nothing expires
    }

    @Override
    Condition unchangedSince(Bytes key, long stamp) {
        return CacheClient.absentSince(guardStart(key, stamp));
    }

    @Override
    public int end(Map<Bytes, Fill> fills, Consumer<CacheRejectedException> onRejection) {
        int stored = storeEach(fills, onRejection);
        var unused = wholeCache
                ? removeAll()
                : removeNow(keys.stream().filter(key -> !kept.contains(key)).toList());
        return stored;
    }
}
