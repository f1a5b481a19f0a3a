package io.concordcache.hibernate.region;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.BestEffort;
import io.concordcache.hibernate.store.OfferBatch;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.store.StoreFailures;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.adapter.RefusedLoadMonitor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the best-effort writes of one open region, and tracks them while they are in flight. Thread-safe. */
public final class RegionWriter {
    private static final CompletableFuture<List<Outcome>> DONE = CompletableFuture.completedFuture(List.of());
    static final int MIN_BATCH = 100;
    private static final int MAX_BATCH = 1_000;

    private final StoreConnection store;
    private final RegionHandle region;
    private final EntryReader reader;
    private final RegionCounters counters;
    private final RefusedLoadMonitor refusals;
    private final LoadEncoder encoder;

    /** Null on a member, and without a near cache. */
    private final @Nullable SentLoadTracker sent;

    private final Map<Bytes, PendingWrite> pending = new ConcurrentHashMap<>();

    /** The writes in flight that a read has stopped waiting for, and that may remove a stale entry. */
    private final Map<Bytes, PendingWrite> overdue = new ConcurrentHashMap<>();

    RegionWriter(
            StoreConnection store,
            RegionHandle region,
            EntryReader reader,
            @Nullable SentLoadTracker sent,
            RegionCounters counters,
            LoadEncoder encoder) {
        this.encoder = encoder;
        this.counters = counters;
        this.store = store;
        this.region = region;
        this.reader = reader;
        this.sent = sent;
        this.refusals = new RefusedLoadMonitor(
                "Region '" + region.getName() + "'",
                RegionSettings.PREFIX + "replica-lag (Spring Boot: concord.replica-lag)");
    }

    public LoadEncoder encoder() {
        return encoder;
    }

    /** Sends a command without waiting; local reads of the key wait for it. Returns false if it was dropped. */
    boolean offer(Bytes key, Command command) {
        return track(key, store.offer(region, command), () -> DONE);
    }

    /** Like {@link #offer}, for a query result. On a cluster, other threads miss instead of waiting. */
    boolean offerResult(Bytes key, Command.Write put, OfferBatch batch) {
        counters.onCached(key);
        CompletableFuture<List<Outcome>> offered = batch.add(region, put);
        if (!store.store().isClustered()) {
            return track(key, offered, () -> DONE);
        }
        if (offered != null) {
            rememberLoad(key, PendingWrite.awaitedByCaller(settle(key, offered, () -> DONE), false, cached -> false));
        }
        return offered != null;
    }

    /** Like {@link #offerResult}, for a load that the current entry may make unnecessary. Reads that entry without waiting. */
    void offerUnless(Bytes key, Predicate<@Nullable Entry> isEnough, LoadCommand.PutFromLoad load, OfferBatch batch) {
        boolean isLocal = !Boolean.FALSE.equals(store.read(region, () -> reader.isLocal(key)));
        if (isLocal && isEnough.test(store.readInTime(region, () -> reader.peek(key)))) {
            return;
        }
        CompletableFuture<List<@Nullable Entry>> read =
                isLocal || store.isSlow() ? null : store.read(region, () -> reader.prefetch(List.of(key)));
        CompletableFuture<List<Outcome>> offered = read == null
                ? Objects.requireNonNullElse(batch.add(region, load), DONE)
                : read.thenCompose(found -> isEnough.test(found.getFirst()) ? DONE : offerOrDrop(load));
        CompletableFuture<?> done = offered.exceptionally(_ -> List.of());
        rememberLoad(
                key,
                store.store().isClustered()
                        ? PendingWrite.awaitedByCaller(done, true, _ -> false)
                        : PendingWrite.awaitedByAll(done, true));
    }

    private CompletableFuture<List<Outcome>> offerOrDrop(Command command) {
        return Objects.requireNonNullElse(store.offer(region, command), DONE);
    }

    /** Like {@link #offer}, for the removal of an entry. */
    public boolean offerInvalidation(Bytes key) {
        forgetSent(key);
        return offer(key, new LoadCommand.Invalidate(region.slot(key)));
    }

    /** Evicts an entry unless it has been replaced. Does not wait; local reads of the key do. */
    public CompletableFuture<Void> evictVersion(Bytes key, long version) {
        forgetSent(key);
        CompletableFuture<List<Outcome>> eviction = store.store()
                .submit(new Command.Write(region.cacheId(), key, new Condition.VersionIs(version), Mutation.EVICT));
        var _ = track(key, eviction, () -> DONE);
        return CompletableFuture.allOf(eviction);
    }

    /** As {@link StoreConnection#syncClock}, within the read deadline. */
    public void advanceClock() {
        if (offerInvalidation(Bytes.EMPTY)) {
            awaitPending(Bytes.EMPTY);
        }
    }

    /**
     * Like {@link #offer}, for state that a transaction has loaded, which is sent in a batch. On a cluster only the calling thread
     * waits for it, because the database answers the others sooner.
     *
     * @param replaces whether the state has another row version than a cached value, which is then a miss for other threads
     * @param followUp runs on a store thread, and must not block; reads that wait for the load also wait for its result, unless that is null
     */
    public boolean offerLoad(
            Bytes key,
            Bytes value,
            long rowVersion,
            TransactionSync transaction,
            Predicate<Object> replaces,
            Function<Outcome, @Nullable CompletableFuture<Void>> followUp) {
        if (!store.acceptsLoad(region)) {
            return false;
        }
        recordSent(key, value);
        LoadCommand.PutFromLoad load = load(key, value, rowVersion, transaction);
        long lagMillis = transaction.view().lagMillis();
        CompletableFuture<List<Outcome>> queued = store.loads()
                .add(region, load, transaction.view().nextLoad(load.began()))
                .thenCompose(outcomes -> {
                    counters.onLoadOutcome(key, hasMetWriter(load, lagMillis, outcomes.get(0)));
                    if (!outcomes.get(0).held()) {
                        counters.onRefused(key, load.began());
                    }
                    monitor(load.began(), lagMillis, outcomes.get(0));
                    CompletableFuture<Void> next = followUp.apply(outcomes.get(0));
                    return next == null
                            ? CompletableFuture.completedFuture(outcomes)
                            : next.thenApply(none -> outcomes);
                });
        CompletableFuture<?> done = settle(key, queued, () -> DONE);
        rememberLoad(
                key,
                store.store().isClustered()
                        ? PendingWrite.awaitedByCaller(done, true, replaces)
                        : PendingWrite.awaitedByAll(done, true));
        transaction.reads().onLoadQueued();
        return true;
    }

    /**
     * A backdated load, as from a replica, is also refused without a concurrent write. An outcome without a timestamp is that of a load
     * which this node has dropped before its own write.
     */
    private static boolean hasMetWriter(LoadCommand.PutFromLoad load, long lagMillis, Outcome outcome) {
        boolean isBackdated = lagMillis > 0 || load.began() == Stamp.ZERO;
        return outcome.afterVersion() != 0
                && (isBackdated ? outcome.status() == Outcome.Status.LOCKED : !outcome.held());
    }

    /** Ignores the loads that met a lock, that this node has dropped, or that READ UNCOMMITTED forbids, which has its own warning. */
    private void monitor(long began, long lagMillis, Outcome outcome) {
        if (outcome.held()) {
            refusals.onStored();
        } else if (outcome.status() == Outcome.Status.FAILED && outcome.afterVersion() != 0 && began != Stamp.ZERO) {
            refusals.onRefused(Stamp.millis(began), lagMillis, Stamp.millis(outcome.afterVersion()));
        }
    }

    private LoadCommand.PutFromLoad load(Bytes key, Bytes value, long rowVersion, TransactionSync transaction) {
        return new LoadCommand.PutFromLoad(region.slot(key), transaction.getCachingTimestamp(), value, rowVersion);
    }

    /** Like {@link #offerLoad}, but follows all earlier loads, and evicts the current entry if it does not replace it. */
    public boolean refresh(Bytes key, Bytes value, long rowVersion, TransactionSync transaction) {
        store.loads().flush();
        recordSent(key, value);
        boolean isSent = track(key, offerOverLock(load(key, value, rowVersion, transaction)), () -> evict(key));
        if (!isSent) {
            discard(key);
        }
        return isSent;
    }

    /** As {@link #discard}, for a refresh whose state cannot be stored. */
    public void discardRefreshed(Bytes key) {
        if (store.store().isClustered()) {
            // The store refuses a load without a timestamp, but tells whether the key is locked.
            var _ = offerOverLock(new LoadCommand.PutFromLoad(region.slot(key), Stamp.ZERO, Bytes.EMPTY));
        }
        discard(key);
    }

    /** On a cluster, a commit that has returned may still hold its lock. Its unlock must not cache a state that is older than a refresh. */
    private @Nullable CompletableFuture<List<Outcome>> offerOverLock(LoadCommand.PutFromLoad load) {
        CompletableFuture<List<Outcome>> offered = store.offer(region, load);
        return offered == null || !store.store().isClustered()
                ? offered
                : offered.thenCompose(outcomes -> outcomes.get(0).status() == Outcome.Status.LOCKED
                        ? store.store()
                                .submit(new LoadCommand.Invalidate(load.slot()))
                                .thenApply(none -> outcomes)
                        : CompletableFuture.completedFuture(outcomes));
    }

    /** Evicts an entry that may be stale. Waits only if too many loads are in flight. */
    public void discard(Bytes key) {
        store.loads().flush();
        forgetSent(key);
        counters.onEviction(key);
        if (offer(key, eviction(key))) {
            return;
        }
        if (store.isSlow() && store.isUsable(region)) {
            var _ = track(key, evict(key), () -> DONE);
        } else {
            var _ = store.read(region, () -> store.store().execute(eviction(key)));
        }
    }

    /** Evicts an entry without waiting, also during a recovery. The fallback runs if the store is unavailable, and must not block. */
    void evictOrElse(Bytes key, Runnable fallback) {
        forgetSent(key);
        CompletableFuture<List<Outcome>> eviction = evict(key).whenComplete((_, failure) -> {
            if (failure != null && !(Causes.of(failure) instanceof RequestRejectedException)) {
                fallback.run();
            }
        });
        var _ = track(key, eviction, () -> DONE);
    }

    /** Evicts many distinct keys in batches. Does not wait; local reads of the keys do. */
    void discardAll(List<Bytes> keys) {
        store.loads().flush();
        keys.forEach(this::forgetSent);
        keys.forEach(counters::onEviction);
        for (int from = 0; from < keys.size(); from += MAX_BATCH) {
            List<Bytes> part = keys.subList(from, Math.min(keys.size(), from + MAX_BATCH));
            PendingWrite batch = PendingWrite.awaitedByAll(evictAll(part), false);
            part.forEach(key -> remember(key, batch));
        }
    }

    /** One oversized key makes the store reject the whole batch. */
    private CompletableFuture<?> evictAll(List<Bytes> keys) {
        return store.store()
                .submit(new Command.Batch(
                        region.cacheId(), keys.stream().map(this::eviction).toList()))
                .exceptionallyCompose(failure -> Causes.of(failure) instanceof RequestRejectedException
                        ? CompletableFuture.allOf(keys.stream().map(this::evict).toArray(CompletableFuture<?>[]::new))
                                .thenCompose(all -> DONE)
                        : DONE);
    }

    /** Tracks a command while it is in flight. Returns false if it was dropped. */
    private boolean track(
            Bytes key,
            @Nullable CompletableFuture<List<Outcome>> offered,
            Supplier<CompletableFuture<List<Outcome>>> ifRefused) {
        if (offered != null) {
            remember(key, PendingWrite.awaitedByAll(settle(key, offered, ifRefused), false));
        }
        return offered != null;
    }

    private void remember(Bytes key, PendingWrite write) {
        pending.put(key, write);
        forgetWhenDone(key, write);
    }

    private void rememberLoad(Bytes key, PendingWrite load) {
        forgetWhenDone(key, pending.merge(key, load, PendingWrite::followedBy));
    }

    private void forgetWhenDone(Bytes key, PendingWrite write) {
        var _ = write.done()
                .whenComplete((outcomes, failure) -> pending.computeIfPresent(
                        key, (same, last) -> last.done().isDone() ? null : last));
    }

    /** Lets the write in flight stand for a load that this thread then omits. Returns false if there is none. */
    boolean joinPending(Bytes key) {
        return pending.computeIfPresent(key, (same, write) -> write.joined()) != null;
    }

    @Nullable
    PendingWrite inFlight(Bytes key) {
        PendingWrite write = pending.get(key);
        return write == null || write.done().isDone() ? null : write;
    }

    /** Returns whether only other threads wait for the key's write in flight. */
    boolean isLoadedByOthers(Bytes key) {
        PendingWrite write = pending.get(key);
        if (write == null) {
            return false;
        }
        CompletableFuture<?> own = write.awaited();
        return (own == null || own.isDone()) && !write.done().isDone();
    }

    /** @param ifRefused runs on a store thread if the command fails or its condition does not hold; must not block */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose awaits the nested future
    private CompletableFuture<?> settle(
            Bytes key, CompletableFuture<List<Outcome>> offered, Supplier<CompletableFuture<List<Outcome>>> ifRefused) {
        return offered.handle((outcomes, failure) -> {
                    if (failure == null && outcomes.get(0).status() == Outcome.Status.HELD) {
                        return DONE;
                    }
                    forgetSent(key);
                    if (failure != null
                            && Causes.of(failure) instanceof RequestRejectedException e
                            && e.reason() == RequestRejectedException.Reason.VALUE_TOO_LARGE) {
                        encoder.onRejected(key, String.valueOf(e.getMessage()));
                    }
                    // A query result may also have been meant to replace the entry.
                    return failure != null && StoreFailures.isFull(failure) ? evict(key) : ifRefused.get();
                })
                .thenCompose(next -> next);
    }

    private CompletableFuture<List<Outcome>> evict(Bytes key) {
        return store.store().submit(eviction(key));
    }

    private Command.Write eviction(Bytes key) {
        return new Command.Write(region.cacheId(), key, Condition.PRESENT, Mutation.EVICT);
    }

    /** Returns a view of the keys with a write in flight. */
    Set<Bytes> pendingKeys() {
        return pending.keySet();
    }

    public boolean isPending(Bytes key) {
        return pending.containsKey(key);
    }

    /** Waits for this node's eviction or this thread's load of the key, if one is in flight. After a timeout, nobody waits for the loads now in flight. */
    public void awaitPending(Bytes key) {
        PendingWrite write = pending.get(key);
        if (write == null) {
            return;
        }
        CompletableFuture<?> awaited = write.awaited();
        if (awaited == null) {
            store.loads().flushInBackground(); // readers miss for as long as the load is queued
        } else {
            await(key, write, awaited, store::awaitInTime);
        }
    }

    /** Returns whether the key must be a miss, because its eviction or replacement has outlasted a wait. */
    boolean isOverdue(Bytes key) {
        PendingWrite write = overdue.get(key);
        return write != null && !write.done().isDone();
    }

    /**
     * Also waits for the loads of other threads.
     *
     * @param wait returns false after a timeout
     */
    void awaitPending(Bytes key, Predicate<CompletableFuture<?>> wait) {
        PendingWrite write = pending.get(key);
        if (write != null) {
            await(key, write, write.done(), wait);
        }
    }

    private void await(
            Bytes key, PendingWrite write, CompletableFuture<?> awaited, Predicate<CompletableFuture<?>> wait) {
        if (!awaited.isDone()) {
            long began = System.nanoTime();
            store.loads().flush();
            if (!wait.test(awaited)) {
                if (!write.isLoad() && !write.equals(overdue.put(key, write))) {
                    var _ = write.done().whenComplete((outcomes, failure) -> overdue.remove(key, write));
                }
                pending.values().removeIf(PendingWrite::isLoad);
            }
            region.recordWaitSince(began);
        }
    }

    void awaitAllPending() {
        store.loads().flush();
        BestEffort.await(CompletableFuture.allOf(
                pending.values().stream().map(PendingWrite::done).toArray(CompletableFuture<?>[]::new)));
    }

    /**
     * Returns whether this client has already stored the same value and the entry is probably still there. Another node
     * may have cleared the region since, so each transaction verifies the first such entry in the background.
     */
    public boolean wasSent(Bytes key, Bytes value, TransactionSync transaction) {
        SentLoadTracker tracker = sent;
        if (tracker == null || !tracker.contains(key, value)) {
            return false;
        }
        if (joinPending(key)
                || store.isSlow()
                || !transaction.reads().of(region).isFirstVerification()) {
            return true;
        }
        CompletableFuture<List<@Nullable Entry>> read = store.read(region, () -> reader.prefetch(List.of(key)));
        if (read != null) {
            var _ = read.thenAccept(found -> {
                if (found.get(0) == null) {
                    tracker.clear();
                }
            });
        } else if (store.readInTime(region, () -> reader.get(key, ReadLevel.LINEARIZABLE)) == null
                && !store.isSlow()) { // without read leases
            tracker.clear();
        }
        return tracker.contains(key, value);
    }

    /** Records that this node is storing a value; see {@link #wasSent}. */
    public void recordSent(Bytes key, Bytes value) {
        counters.onCached(key);
        if (sent != null) {
            sent.add(key, value);
        }
    }

    public void forgetSent(Bytes key) {
        if (sent != null) {
            sent.remove(key);
        }
    }

    void forgetAllSent() {
        if (sent != null) {
            sent.clear();
        }
    }

    void close() {
        if (sent != null) {
            sent.close();
        }
    }
}
