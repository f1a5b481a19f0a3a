package io.concordcache.raft.wire;

import io.concordcache.raft.core.StateView;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Outcome;
import java.util.List;
import java.util.function.ToLongBiFunction;

/** Sums a function over the cache entries of a snapshot, ignoring all other records. */
final class EntrySumVisitor implements StateView.Visitor<RuntimeException> {
    private final ToLongBiFunction<Bytes, Entry> measure;
    private long total;

    EntrySumVisitor(ToLongBiFunction<Bytes, Entry> measure) {
        this.measure = measure;
    }

    long total() {
        return total;
    }

    @Override
    public void entry(long cacheId, Bytes key, Entry entry) {
        total += measure.applyAsLong(key, entry);
    }

    @Override
    public void session(ClientId client, long acknowledged, long usedAtMillis) {}

    @Override
    public void outcomes(ClientId client, long sequence, List<List<Outcome>> outcomes) {}

    @Override
    public void lease(String holder, long millis) {}

    @Override
    public void transferPart(long id, int count, long deadlineMillis, Bytes content) {}

    @Override
    public void cache(CacheInfo info) {}

    @Override
    public void lock(long cacheId, Bytes key, long token, long deadlineMillis) {}
}
