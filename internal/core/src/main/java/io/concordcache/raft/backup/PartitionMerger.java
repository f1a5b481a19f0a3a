package io.concordcache.raft.backup;

import io.concordcache.raft.core.StateView;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the caches of the home shard's snapshot to a backup, and adds the entries of each partitioned cache, which it reads key by key
 * through the store. Throws {@link UncheckedIOException} if the output fails. Not thread-safe.
 */
final class PartitionMerger extends BackupVisitor {
    private static final int MAX_BATCH_KEYS = 1_000;
    private static final int BATCH_BYTES = 4 << 20;

    private final CacheStore store;
    private final StateView.Visitor<IOException> out;

    /** Complete before the first cache, because partitions have negative ids and a snapshot is sorted by id. */
    private final Set<Long> partitionIds = new HashSet<>();

    PartitionMerger(CacheStore store, StateView.Visitor<IOException> out) {
        this.store = store;
        this.out = out;
    }

    @Override
    public void shard(ShardIdentity identity) {
        if (identity.isDataShard()) {
            throw new BackupException(
                    "backup failed: these servers are an added shard; connect to the servers of the home shard", null);
        }
    }

    @Override
    public void partition(long partitionId, Partition partition) {
        partitionIds.add(partitionId);
    }

    @Override
    public void cache(CacheInfo info) {
        try {
            out.cache(info);
            if (partitionIds.contains(Partition.idOf(info.id()))) {
                copyEntries(info);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (StoreException e) {
            throw new BackupException(
                    "backup failed: the partitioned cache '" + info.definition().name() + "' cannot be read: "
                            + e.getMessage(),
                    e);
        }
    }

    /** Batches start small and shrink with the largest value so far, which bounds the memory. */
    private void copyEntries(CacheInfo cache) throws IOException {
        var _ = store.cache(cache.definition().name()); // makes a router discover the cache
        Iterator<Bytes> keys = store.keys(cache.id(), ReadLevel.LINEARIZABLE);
        int batchKeys = 1;
        int largest = 1;
        while (keys.hasNext()) {
            List<Bytes> batch = new ArrayList<>();
            while (batch.size() < batchKeys && keys.hasNext()) {
                batch.add(keys.next());
            }
            List<@Nullable Entry> entries = store.getAll(cache.id(), batch, ReadLevel.LINEARIZABLE);
            for (int i = 0; i < batch.size(); i++) {
                Entry entry = entries.get(i);
                if (entry != null) {
                    out.entry(cache.id(), batch.get(i), entry);
                    largest = Math.max(largest, entry.value().length());
                }
            }
            batchKeys = Math.max(1, Math.min(Math.min(2 * batchKeys, MAX_BATCH_KEYS), BATCH_BYTES / largest));
        }
    }

    @Override
    public void entry(long cacheId, Bytes key, Entry entry) {
        try {
            out.entry(cacheId, key, entry);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
