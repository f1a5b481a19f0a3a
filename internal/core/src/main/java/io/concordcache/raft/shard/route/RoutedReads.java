package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.adapter.Answers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads one partitioned cache from the owners of its keys. Thread-safe; blocks. */
final class RoutedReads {
    private final SlotRouter router;
    private final long partitionId;

    RoutedReads(SlotRouter router) {
        this.router = router;
        this.partitionId = router.partitionId();
    }

    /** Reads a key with the given call, until its owner answers. */
    @Nullable
    Entry get(Bytes key, Function<ShardConnection, @Nullable Entry> read) {
        SlotRouter.Retry retry = null;
        while (true) {
            ShardConnection owner = router.ownerOf(key);
            if (owner != null) {
                try {
                    return read.apply(owner);
                } catch (StoreException e) {
                    if (!SlotRouter.isMisrouted(e) && !router.hasMovedAway(owner, e, List.of(key))) {
                        throw SlotRouter.named(owner, e);
                    }
                }
            }
            retry = retry == null ? router.retry() : retry;
            retry.pause(owner != null);
        }
    }

    /** Reads from all shards in parallel. */
    List<@Nullable Entry> getAll(List<Bytes> keys, ReadLevel level) {
        return getAll(keys, (shard, share) -> shard.store().getAll(partitionId, share, level));
    }

    /** Reads some keys from one shard. */
    interface ShardRead {
        List<@Nullable Entry> getAll(ShardConnection shard, List<Bytes> keys);
    }

    /** Reads from all shards in parallel, with the given call. */
    List<@Nullable Entry> getAll(List<Bytes> keys, ShardRead call) {
        @Nullable Entry[] entries = new Entry[keys.size()];
        List<Integer> left = IntStream.range(0, keys.size()).boxed().toList();
        SlotRouter.Retry retry = router.retry();
        while (true) {
            Map<ShardConnection, List<Integer>> groups = new LinkedHashMap<>();
            List<Integer> next = new ArrayList<>();
            for (int i : left) {
                ShardConnection owner = router.ownerOf(keys.get(i));
                (owner == null ? next : groups.computeIfAbsent(owner, shard -> new ArrayList<>())).add(i);
            }
            boolean hasOwner = next.isEmpty();
            List<FutureTask<List<Integer>>> reads = new ArrayList<>();
            groups.forEach(
                    (shard, indexes) -> reads.add(new FutureTask<>(() -> read(shard, keys, indexes, call, entries))));
            try {
                reads.stream().skip(1).forEach(router.directory().executor()::execute);
            } catch (RejectedExecutionException e) {
                throw new RequestRejectedException(Reason.STORE_CLOSED, "the store is closed");
            }
            reads.forEach(read -> next.addAll(join(read)));
            if (next.isEmpty()) {
                return Arrays.asList(entries);
            }
            left = next;
            retry.pause(hasOwner);
        }
    }

    /** Stores the entries of these keys in the array; returns the indexes that must be routed again. */
    private List<Integer> read(
            ShardConnection shard, List<Bytes> keys, List<Integer> indexes, ShardRead call, @Nullable Entry[] into) {
        List<Bytes> share = indexes.stream().map(keys::get).toList();
        try {
            List<@Nullable Entry> found = call.getAll(shard, share);
            for (int i = 0; i < indexes.size(); i++) {
                into[indexes.get(i)] = found.get(i);
            }
            return List.of();
        } catch (StoreException e) {
            if (SlotRouter.isMisrouted(e) || router.hasMovedAway(shard, e, share)) {
                return indexes;
            }
            throw SlotRouter.named(shard, e);
        }
    }

    /** Runs the read on this thread unless another has started it. */
    private static List<Integer> join(FutureTask<List<Integer>> read) {
        read.run();
        try {
            return read.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StoreException failure
                    ? Answers.rethrown(failure)
                    : new StoreUnavailableException("not read: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("not read: interrupted", e);
        }
    }

    /** Returns the sum over all shards, which is approximate while slots move. */
    long size() {
        SlotRouter.Retry retry = router.retry();
        Map<Long, ShardState> states = router.directory().readAll(router.timeout());
        while (states.values().stream().anyMatch(ShardState::isSuspended)) {
            retry.pause(false);
            states = router.directory().readAll(router.timeout());
        }
        long size = 0;
        for (ShardConnection shard : router.directory().connections()) {
            ShardState state = states.get(shard.shard().id());
            StoreException failure = shard.failure();
            if (state == null) {
                throw SlotRouter.named(shard, failure != null ? failure : new StoreUnavailableException("no response"));
            }
            ShardState.PartitionState partition = state.find(partitionId);
            size += partition == null ? 0 : partition.entries();
        }
        return size;
    }

    /** Lists one shard at a time. Each slot is taken from one shard that owned it during the whole listing. */
    Iterator<Bytes> keys() {
        Iterator<Bytes> keys = new KeyIterator();
        var _ = keys.hasNext(); // fails now if the cache is destroyed
        return keys;
    }

    private final class KeyIterator implements Iterator<Bytes> {
        private SlotSet left = SlotSet.ALL;
        private Iterator<Bytes> current = Collections.emptyIterator();

        @Override
        public boolean hasNext() {
            SlotRouter.Retry retry = null;
            while (!current.hasNext() && !left.isEmpty()) {
                retry = retry == null ? router.retry() : retry;
                ShardConnection shard =
                        router.split(left).keySet().stream().findFirst().orElse(null);
                if (shard != null && list(shard)) {
                    retry = null;
                } else {
                    retry.pause(shard != null);
                }
            }
            return current.hasNext();
        }

        private @Nullable Partition servedBy(CacheStore store) {
            ShardState state = store.shardState();
            return state.isSuspended() ? null : state.partition(partitionId);
        }

        private boolean list(ShardConnection shard) {
            try {
                CacheStore store = shard.store();
                Partition before = servedBy(store);
                List<Bytes> keys = new ArrayList<>();
                store.keys(partitionId, ReadLevel.LINEARIZABLE).forEachRemaining(keys::add);
                Partition after = servedBy(store);
                SlotSet listed = after == null ? SlotSet.NONE : left.intersection(after.ownedSince(before));
                current = keys.stream().filter(listed::containsKey).iterator();
                left = left.minus(listed);
                return !listed.isEmpty();
            } catch (StoreException e) {
                if (SlotRouter.isMisrouted(e)) {
                    return false;
                }
                throw SlotRouter.named(shard, e);
            }
        }

        @Override
        public Bytes next() {
            if (!hasNext()) {
                throw new NoSuchElementException("no more keys");
            }
            return current.next();
        }
    }
}
