package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.NearBounds;
import io.concordcache.raft.store.ReadLevel;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a partitioned cache through one near cache per shard, each under that shard's lease. Thread-safe. */
final class RoutedReader implements EntryReader {
    private record ShardReader(ShardConnection shard, EntryReader reader) {}

    private final SlotRouter router;
    private final RoutedReads reads;
    private final @Nullable NearBounds near;
    private volatile ShardReader[] readers = new ShardReader[0];
    private volatile List<ShardConnection> dividedAmong = List.of();

    // Guarded by this.
    private long earlierHits;
    private boolean closed;

    RoutedReader(SlotRouter router, RoutedReads reads, @Nullable NearBounds near) {
        this.router = router;
        this.reads = reads;
        this.near = near;
    }

    private EntryReader of(ShardConnection shard) {
        if (dividedAmong.equals(router.directory().connections())) { // usually the same instance
            for (ShardReader each : readers) {
                if (each.shard == shard) {
                    return each.reader;
                }
            }
        }
        return open(shard);
    }

    /** Divides the near cache's bound among the shards, and starts again when they have changed. */
    private synchronized EntryReader open(ShardConnection shard) {
        if (closed) {
            return shard.store().reader(router.partitionId(), null);
        }
        List<ShardConnection> all = router.directory().connections();
        if (!all.equals(dividedAmong)) {
            closeReaders();
            dividedAmong = all;
        }
        if (!all.contains(shard)) {
            return shard.store().reader(router.partitionId(), null);
        }
        for (ShardReader each : readers) {
            if (each.shard == shard) {
                return each.reader;
            }
        }
        NearBounds share =
                near == null ? null : new NearBounds(Math.max(1, near.maxEntries() / all.size()), near.maxStaleness());
        ShardReader[] more = Arrays.copyOf(readers, readers.length + 1);
        more[more.length - 1] = new ShardReader(shard, shard.store().reader(router.partitionId(), share));
        readers = more;
        return more[more.length - 1].reader;
    }

    private void closeReaders() {
        for (ShardReader each : readers) {
            earlierHits += each.reader.copyHits();
            each.reader.close();
        }
        readers = new ShardReader[0];
    }

    @Override
    public @Nullable Entry get(Bytes key, ReadLevel level) {
        return reads.get(key, shard -> of(shard).get(key, level));
    }

    @Override
    public long revision(Bytes key) {
        ShardConnection owner = router.ownerOf(key);
        return owner == null ? NO_REVISION : of(owner).revision(key);
    }

    /** A client's revision is the entry's version, which is the same on every shard. */
    @Override
    public boolean isAt(Bytes key, long revision, long expiresAtMillis, ReadLevel level) {
        ShardConnection owner = router.ownerOf(key);
        return owner != null && of(owner).isAt(key, revision, expiresAtMillis, level);
    }

    @Override
    public @Nullable Entry copy(Bytes key, ReadLevel level) {
        ShardConnection owner = router.ownerOf(key);
        return owner == null ? null : of(owner).copy(key, level);
    }

    @Override
    public synchronized long copyHits() {
        return earlierHits
                + Arrays.stream(readers)
                        .mapToLong(each -> each.reader.copyHits())
                        .sum();
    }

    @Override
    public synchronized void close() {
        closed = true;
        closeReaders();
    }
}
