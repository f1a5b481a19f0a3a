package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotArrival;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.Subscriptions;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Subscribes one listener to every shard of a partitioned cache, including shards that are added later. Thread-safe. */
final class MergedFeed implements CacheStore.Subscription {
    /** How long changes wait for another shard's, and a new subscription for a shard; then the listener is told what it missed. */
    private static final long WAIT_MILLIS = 1_500;

    /** Changes wait this long, which covers a failover or a pause, unless they exceed {@link #MAX_HELD_BYTES}. */
    private static final long LONG_WAIT_MILLIS = 15_000;

    private static final long MAX_HELD_BYTES = 8 << 20;

    /** Waits are counted in steps, so that a pause of this JVM does not use them up. */
    private static final long STEP_MILLIS = 250;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final CompletableFuture<Void> NOTHING_HELD = CompletableFuture.completedFuture(null);

    private final SlotRouter router;
    private final ChangeListener listener;
    private final boolean isAwaited;
    private final boolean needsValues;
    private final boolean needsHistory;
    private final boolean needsEvictedKeys;
    /** The kinds that the merger needs, and those of the listener. */
    private final Set<Change.Kind> kinds =
            EnumSet.of(Change.Kind.SLOTS_RELEASED, Change.Kind.SLOTS_ACTIVATED, Change.Kind.SLOTS_CLEARED);

    private final Consumer<MergedFeed> onClose;

    /** An absent value is a subscription in progress. */
    private final Map<ShardConnection, Optional<CacheStore.Subscription>> subscriptions = new ConcurrentHashMap<>();

    private volatile CompletableFuture<Void> released = NOTHING_HELD;
    private volatile boolean opened;
    private volatile boolean closed;

    // Guarded by this.
    private final ChangeMerger merger;
    private final Set<Long> subscribedBefore = new HashSet<>();
    private @Nullable Change timed;

    MergedFeed(SlotRouter router, ChangeListener listener, Consumer<MergedFeed> onClose) {
        this.router = router;
        this.listener = listener;
        this.isAwaited = listener.isAwaited();
        this.needsValues = listener.needsValues();
        this.needsHistory = Subscriptions.needsHistory(listener);
        this.needsEvictedKeys = listener.needsEvictedKeys();
        kinds.addAll(listener.kinds());
        this.onClose = onClose;
        this.merger = new ChangeMerger(router.cacheId(), listener);
    }

    /**
     * Subscribes to the home shard, and waits briefly for the others. Blocks.
     *
     * @throws StoreException if the home shard does not accept the subscription
     */
    void open() {
        ShardDirectory directory = router.directory();
        subscribe(directory.home());
        var _ = directory.refreshHome();
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS);
        followShards();
        while (isIncomplete()
                && System.nanoTime() - deadline < 0
                && !Thread.currentThread().isInterrupted()) {
            directory.refreshAll();
            LockSupport.parkNanos(POLL_NANOS);
        }
        opened = true;
    }

    private boolean isIncomplete() {
        return !router.isDestroyed()
                && router.directory().connections().stream()
                        .anyMatch(shard -> shard.failure() == null
                                && subscriptions
                                        .getOrDefault(shard, Optional.empty())
                                        .isEmpty());
    }

    /** Subscribes to new shards and connections, renews subscriptions that a shard has ended, and leaves removed shards. Does not block. */
    void followShards() {
        List<ShardConnection> shards = router.directory().connections();
        subscriptions.forEach((shard, subscription) -> {
            if (!shards.contains(shard)) {
                if (router.directory().find(shard.shard().id()) != null) {
                    unsubscribe(shard); // its successor delivers the same changes
                } else {
                    subscriptions.remove(shard); // the directory closes its store, after its last changes
                }
            } else if (subscription.filter(shard::hasEnded).isPresent()) {
                unsubscribe(shard);
            }
        });
        for (ShardConnection shard : opened ? shards : shards.subList(1, shards.size())) {
            ShardState state = shard.claimedState();
            if (state == null || closed || shard.failure() != null) {
                continue;
            }
            if (state.find(router.partitionId()) == null) {
                if (shard.shard().id() != Topology.HOME) { // whose stream reports the destruction
                    unsubscribe(shard);
                }
            } else if (subscriptions.putIfAbsent(shard, Optional.empty()) == null) {
                execute(() -> trySubscribe(shard));
            }
        }
    }

    private void unsubscribe(ShardConnection shard) {
        Optional<CacheStore.Subscription> known = subscriptions.getOrDefault(shard, Optional.empty());
        if (known.isPresent() && subscriptions.remove(shard, known)) {
            execute(known.get()::close);
        }
    }

    private void execute(Runnable task) {
        try {
            router.directory().executor().execute(task);
        } catch (RejectedExecutionException e) {
            // the store is closing
        }
    }

    private void trySubscribe(ShardConnection shard) {
        try {
            subscribe(shard);
        } catch (StoreException e) {
            subscriptions.remove(shard); // the next refresh retries
        }
    }

    private void subscribe(ShardConnection shard) {
        long shardId = shard.shard().id();
        CacheStore.Subscription subscription =
                shard.store().subscribe(router.partitionId(), listenerOf(shardId, shard.store()));
        try {
            ShardState state = shard.store().shardState();
            Partition partition = state.partition(router.partitionId());
            synchronized (this) {
                boolean isRenewal = !subscribedBefore.add(shardId);
                if (opened && (isRenewal || (partition != null && partition.lastGain() != 0))) {
                    listener.missed();
                }
                if (isRenewal) {
                    merger.rolledBack(shardId); // another group may have replaced it
                }
                merger.start(shardId, state.stamp());
                watchHeld();
            }
        } catch (StoreException e) {
            subscription.close();
            throw e;
        }
        subscriptions.put(shard, Optional.of(subscription));
        if (closed) {
            subscription.close();
        }
    }

    private ChangeListener listenerOf(long shardId, CacheStore store) {
        return new ChangeListener() {
            private long rollbacks = store.rollbacks();

            @Override
            public void changed(Change change) {
                long current = store.rollbacks();
                synchronized (MergedFeed.this) {
                    if (current != rollbacks) {
                        rollbacks = current;
                        merger.rolledBack(shardId);
                    }
                    if (!closed) {
                        merger.changed(shardId, change);
                        watchHeld();
                    }
                }
            }

            @Override
            public void missed() {
                synchronized (MergedFeed.this) {
                    if (!closed) {
                        listener.missed();
                    }
                }
            }

            @Override
            public boolean isBacklogged() {
                return listener.isBacklogged() || holdsMuchOf(shardId);
            }

            @Override
            public boolean isSynchronous() {
                return listener.isSynchronous();
            }

            @Override
            public boolean isAwaited() {
                return isAwaited;
            }

            @Override
            public boolean needsEvictedKeys() {
                return needsEvictedKeys;
            }

            @Override
            public Set<Change.Kind> kinds() {
                return kinds;
            }

            @Override
            public boolean needsValues() {
                return needsValues;
            }
        };
    }

    /** Returns whether a shard's further changes should wait in its history rather than here. */
    private boolean holdsMuchOf(long shardId) {
        if (released.isDone()) {
            return false;
        }
        synchronized (this) {
            return merger.heldBytes() > MAX_HELD_BYTES / 2 && merger.holdsChangesOf(shardId);
        }
    }

    /** Bounds the wait of held changes. Called with the lock held. */
    private void watchHeld() {
        Change held = merger.firstHeld();
        if (held == null) {
            released.complete(null);
        } else if (!held.equals(timed)) {
            if (released.isDone()) {
                released = new CompletableFuture<>();
            }
            checkLater(held, 0);
        }
        timed = held;
    }

    private void checkLater(Change held, long waitedMillis) {
        CompletableFuture.delayedExecutor(STEP_MILLIS, TimeUnit.MILLISECONDS, this::execute)
                .execute(() -> giveUpIfDue(held, waitedMillis + STEP_MILLIS));
    }

    private synchronized void giveUpIfDue(Change held, long waitedMillis) {
        if (closed || !held.equals(timed)) {
            return;
        }
        boolean mayWaitLong = needsHistory
                && merger.heldBytes() <= MAX_HELD_BYTES
                && subscribedBefore.contains(SlotArrival.of(held).source());
        if (waitedMillis < (mayWaitLong ? LONG_WAIT_MILLIS : WAIT_MILLIS)) {
            checkLater(held, waitedMillis);
        } else {
            merger.skipAwaited();
            watchHeld();
        }
    }

    /** Completes when a synchronous listener has received the changes of an applied command; fails after the operation timeout. */
    CompletableFuture<Void> delivered(Command command) {
        CompletableFuture<Void> held = released;
        if (held.isDone() || !isAwaited || !listener.isSynchronous() || !holdsChangesOf(command)) {
            return NOTHING_HELD;
        }
        long millis = router.directory().home().store().operationTimeout().toMillis();
        return held.copy().orTimeout(millis, TimeUnit.MILLISECONDS).exceptionally(timeout -> {
            throw new OutcomeUnknownException(
                    "the write was applied, but its synchronous listeners have waited " + millis
                            + " ms for the earlier events of a shard whose slots have moved",
                    timeout);
        });
    }

    private synchronized boolean holdsChangesOf(Command command) {
        if (command instanceof Command.Batch batch) {
            return merger.holdsAny(
                    batch.writes().stream().map(Command.Write::key).collect(Collectors.toSet()));
        }
        return !(command instanceof Command.Write write) || merger.holdsAny(Set.of(write.key()));
    }

    @Override
    public void close() {
        closed = true;
        onClose.accept(this);
        if (Thread.holdsLock(this)) {
            execute(this::unsubscribeAll); // called by the listener, for which another shard's stream may be waiting
        } else {
            unsubscribeAll();
        }
        released.complete(null);
    }

    private void unsubscribeAll() {
        subscriptions.values().forEach(subscription -> subscription.ifPresent(CacheStore.Subscription::close));
    }
}
