package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.memory.NearBounds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads a partitioned cache through one near cache per shard, each under that shard's lease. Thread-safe. */
final class RoutedReader implements EntryReader {
    /** The readers that have been used under one owner table, by its indexes, so that a hit needs no search. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Routes(
            SlotRouter.OwnerTable owners, @Nullable EntryReader[] readers) {}

    private final SlotRouter router;
    private final RoutedReads reads;
    private final @Nullable NearBounds near;
    private volatile @Nullable Routes routes;

    // Guarded by this.
    private final Map<ShardConnection, EntryReader> readers = new HashMap<>();
    private List<ShardConnection> dividedAmong = List.of();
    private long earlierHits;
    private boolean closed;

    RoutedReader(SlotRouter router, RoutedReads reads, @Nullable NearBounds near) {
        this.router = router;
        this.reads = reads;
        this.near = near;
    }

    /** Returns the reader of a key's presumed owner; null if none is known. */
    private @Nullable EntryReader ofOwner(Bytes key) {
        SlotRouter.OwnerTable owners = router.owners();
        return readerAt(owners, owners.indexOf(key));
    }

    private @Nullable EntryReader readerAt(SlotRouter.OwnerTable owners, int index) {
        Routes known = routes;
        EntryReader reader = known != null && known.owners == owners ? known.readers[index] : null;
        if (reader != null) {
            return reader;
        }
        ShardConnection owner = owners.shardAt(index);
        return owner == null ? null : route(owners, index, owner);
    }

    private synchronized EntryReader route(SlotRouter.OwnerTable owners, int index, ShardConnection owner) {
        EntryReader reader = open(owner);
        Routes known = routes;
        @Nullable
        EntryReader[] more =
                known != null && known.owners == owners ? known.readers.clone() : new EntryReader[owners.size()];
        more[index] = reader;
        routes = new Routes(owners, more);
        return reader;
    }

    /** Divides the near cache's bound among the shards, and again when they have changed. */
    private EntryReader open(ShardConnection shard) {
        List<ShardConnection> all = router.directory().connections();
        NearBounds share = near == null
                ? null
                : new NearBounds(Math.max(1, near.maxEntries() / Math.max(1, all.size())), near.maxStaleness());
        if (!all.equals(dividedAmong)) {
            closeReadersExcept(all);
            if (share != null) {
                readers.values().forEach(reader -> reader.resize(share.maxEntries()));
            }
            dividedAmong = all;
        }
        if (closed || !all.contains(shard)) {
            return shard.store().reader(router.partitionId(), null);
        }

        return readers.computeIfAbsent(shard, first -> shard.store().reader(router.partitionId(), share));
    }

    private void closeReadersExcept(List<ShardConnection> kept) {
        routes = null;
        readers.forEach((shard, reader) -> {
            if (!kept.contains(shard)) {
                earlierHits += reader.copyHits();
                reader.close();
            }
        });
        readers.keySet().retainAll(kept);
    }

    @Override
    public @Nullable Entry get(Bytes key, ReadLevel level) {
        return reads.get(key, shard -> readerOf(shard, key).get(key, level));
    }

    private EntryReader readerOf(ShardConnection shard, Bytes key) {
        SlotRouter.OwnerTable owners = router.owners();
        int index = owners.indexOf(key);
        // The hints may have changed since they named this shard, which then refuses the read.
        EntryReader reader = shard.equals(owners.shardAt(index)) ? readerAt(owners, index) : null;
        return reader != null ? reader : shard.store().reader(router.partitionId(), null);
    }

    @Override
    public List<@Nullable Entry> getAll(List<Bytes> keys, ReadLevel level) {
        return reads.getAll(keys, (shard, share) -> {
            List<@Nullable Entry> entries = readerOf(shard, share.get(0)).getAll(share, level);
            return entries != null ? entries : shard.store().getAll(router.partitionId(), share, level);
        });
    }

    @Override
    public boolean isLocal(Bytes key) {
        EntryReader reader = ofOwner(key);
        return reader != null && reader.isLocal(key);
    }

    @Override
    public @Nullable Entry peek(Bytes key) {
        EntryReader reader = ofOwner(key);
        return reader == null ? null : reader.peek(key);
    }

    @Override
    public long revision(Bytes key) {
        EntryReader reader = ofOwner(key);
        return reader == null ? NO_REVISION : reader.revision(key);
    }

    /** A revision from the key's previous owner does not match, so the caller reads the entry again. */
    @Override
    public boolean isAt(Bytes key, long revision, long expiresAtMillis, ReadLevel level) {
        EntryReader reader = ofOwner(key);
        return reader != null && reader.isAt(key, revision, expiresAtMillis, level);
    }

    @Override
    public BooleanSupplier watchAbsence(Bytes key) {
        EntryReader reader = ofOwner(key);
        try {
            return reader == null ? () -> false : reader.watchAbsence(key);
        } catch (RequestRejectedException e) {
            return () -> false; // the slot has moved
        }
    }

    @Override
    public @Nullable Entry copy(Bytes key, ReadLevel level) {
        EntryReader reader = ofOwner(key);
        return reader == null ? null : reader.copy(key, level);
    }

    @Override
    public synchronized long copyHits() {
        return earlierHits
                + readers.values().stream().mapToLong(EntryReader::copyHits).sum();
    }

    @Override
    public synchronized void close() {
        closed = true;
        closeReadersExcept(List.of());
    }
}
