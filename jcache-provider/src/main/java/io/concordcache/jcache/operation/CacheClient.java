package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.core.value.Suspension;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import io.concordcache.raft.near.DecodedValue;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.adapter.Answers;
import io.concordcache.raft.store.adapter.StoreCacheHandle;
import io.concordcache.raft.store.memory.NearBounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Byte-level access to the store for one cache, with failures translated to JCache exceptions. Waits for key locks held
 * by others, up to the operation timeout. Reads pass through {@link SuspendedReads}, unless they say otherwise.
 */
public final class CacheClient implements LegacyKeyResolver.Entries {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * User code that runs at least this long does not count against the timeout. The number of such extensions is
     * limited, so a call that keeps losing races still times out.
     */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int MAX_SLOW_STEPS = 32;

    /** The keys of one command while a cache is emptied. */
    private static final int SWEEP_CHUNK = 1_000;

    private final CacheStore store;
    private final long cacheId;
    private final String cacheName;
    private final ReadLevel level;
    private final EntryReader reader;
    private final SuspendedReads suspended;
    private final Runnable gone;
    private final LoadCounters loads = new LoadCounters();
    private final LoadObserver loadObserver;
    private volatile @Nullable LegacyKeyResolver names;

    /**
     * Creates a client.
     *
     * @param level the default read level
     * @param near the bounds of the near cache on a node without a replica; null for no near cache
     * @param gone runs whenever a call finds that the cache has been destroyed; must not block
     */
    public CacheClient(
            CacheStore store,
            long cacheId,
            String cacheName,
            ReadLevel level,
            @Nullable NearBounds near,
            Runnable gone) {
        this.store = store;
        this.cacheId = cacheId;
        this.cacheName = cacheName;
        this.level = level;
        this.reader = store.reader(cacheId, near);
        this.suspended = new SuspendedReads(store, cacheId);
        this.gone = gone;
        this.loadObserver = new LoadObserver(store, cacheName);
    }

    public long cacheId() {
        return cacheId;
    }

    public CacheStore store() {
        return store;
    }

    String cacheName() {
        return cacheName;
    }

    public LoadObserver loadObserver() {
        return loadObserver;
    }

    public LoadCounters loads() {
        return loads;
    }

    /** See {@link CacheStore#loadStamp}. */
    public long loadStamp() {
        return loadStamp(0);
    }

    /** Returns the load timestamp for the holder of a lock, or of none if the token is 0. */
    long loadStamp(long token) {
        return store.loadStamp(cacheId, token);
    }

    /** Returns the load timestamp of a load that began {@code age} ago, but no later than {@code stamp}. */
    public long backdated(long stamp, Duration age) {
        if (age.isNegative()) {
            throw new IllegalArgumentException("the age of a source must not be negative: " + age);
        }
        if (age.isZero()) {
            return stamp;
        }
        loadObserver.onBackdated(age);
        return backdated(stamp, () -> age);
    }

    /**
     * Like {@link #backdated(long, Duration)}, for an age that grows. The age is read after the clock, so a pause in
     * between only moves the result further back.
     */
    public long backdated(long stamp, Supplier<Duration> growingAge) {

        long now = nowMillis();
        Duration age = growingAge.get();
        long began = age.compareTo(Duration.ofMillis(now)) < 0 ? now - age.toMillis() - 1 : 0;
        return Math.min(stamp, Stamp.next(Stamp.ZERO, began));
    }

    /** Invalidates the in-flight loads of these keys, or of all if there are none. Returns the load timestamp after that. */
    public long fenceLoads(List<Bytes> keys) {

        long fenced = execute(new LoadCommand.FenceLoads(cacheId, keys)).afterVersion();
        // The fence of a partitioned cache has no single timestamp, but a new load timestamp covers it on every shard.
        return fenced == 0 ? loadStamp() : fenced;
    }

    /**
     * Returns a no-op write that needs no write role. Its condition holds if a load that began at the timestamp would
     * be stored.
     */
    Command.Write absenceCheck(Bytes key, long stamp, long token) {
        return new Command.Write(
                cacheId,
                key,
                new Condition.AbsentSince(stamp),
                new Mutation.Touch(Expiry.BY_RULE),
                Command.Returning.VALUE_BEFORE,
                token);
    }

    /** Returns whether a load of the key that began at the timestamp would be stored now. */
    public boolean isAbsentSince(Bytes key, long stamp) {
        return tryWrites(List.of(absenceCheck(key, stamp, 0))).get(0).held();
    }

    /** Runs a bounded step whose result others depend on, even if the thread was interrupted before; the flag stays set. */
    static <T> T uninterruptibly(Supplier<T> step) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            return step.get();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Runs an optional write. Returns null if the store is full, in which case nothing was applied. */
    public static <T> @Nullable T unlessFull(Supplier<T> write) {
        try {
            return write.get();
        } catch (CacheRejectedException e) {
            if (CacheRejectedException.isStoreFull(e)) {
                return null;
            }
            throw e;
        }
    }

    /** The deadline of a call, with randomized exponential backoff between attempts. */
    final class Deadline {
        private int slowSteps;
        private long deadlineNanos =
                System.nanoTime() + store.operationTimeout().toNanos();
        private long pause = FIRST_PAUSE_NANOS;

        /** Runs user code, or waits for another thread's, without counting that time against the deadline. */
        <T> T excluding(Supplier<T> userCode) {
            long began = System.nanoTime();
            try {
                return userCode.get();
            } finally {
                long nanos = System.nanoTime() - began;
                if (nanos >= SLOW_NANOS && slowSteps++ < MAX_SLOW_STEPS) {
                    deadlineNanos += nanos;
                }
            }
        }

        /** Throws if the deadline has passed. */
        void check(String what) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw translate(new StoreUnavailableException(
                        "not applied within " + store.operationTimeout().toMillis() + " ms: " + what + "; retry"));
            }
        }

        /** Backs off; throws if the deadline has passed. */
        void pause(String what) {
            check(what);
            LockSupport.parkNanos(pause / 2 + ThreadLocalRandom.current().nextLong(pause));
            pause = Math.min(pause * 2, LONGEST_PAUSE_NANOS);
        }
    }

    private RuntimeException translate(StoreException failure) {
        if (StoreCacheHandle.isMissing(failure)) {
            gone.run();
        }

        return ExceptionTranslator.translate(failure, cacheName);
    }

    <T extends @Nullable Object> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    RuntimeException destroyed() {
        return translate(RequestRejectedException.noSuchCache(cacheId));
    }

    Outcome requireCache(Outcome outcome) {
        if (outcome.status() == Outcome.Status.NO_CACHE) {
            throw destroyed();
        }
        return outcome;
    }

    /**
     * Returns the unexpired entry or null, from the near cache if the level allows it. A null level means the cache's
     * default.
     */
    @Nullable
    Entry get(Bytes key, @Nullable ReadLevel of) {
        try {
            ReadLevel chosen = of == null ? level : of;
            Entry entry = reader.get(key, chosen);
            return SuspendedReads.isSuspended(entry)
                    ? suspended.resolve(key, entry, () -> reader.get(key, chosen))
                    : entry;
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** See {@link EntryReader#getAllAsync}. Fails early, to leave time for the blocking read, which can change servers. */
    @Nullable
    CompletableFuture<List<@Nullable Entry>> attemptGet(Bytes key) {
        CompletableFuture<List<@Nullable Entry>> attempt = reader.getAllAsync(List.of(key), level);
        return attempt == null
                ? null
                : attempt.thenApply(CacheClient::requireUnsuspended)
                        .orTimeout(store.operationTimeout().toNanos() / 4, TimeUnit.NANOSECONDS);
    }

    private static List<@Nullable Entry> requireUnsuspended(List<@Nullable Entry> entries) {
        if (SuspendedReads.isAnySuspended(entries)) {
            throw new StoreUnavailableException("a cache writer is changing the entry");
        }
        return entries;
    }

    /** Declares that a miss is loaded, so that no read needs to wait for a cache writer. */
    public void expectLoader() {
        suspended.expectLoader();
    }

    /** Reads linearizably without waiting for a server. A key that the near cache lacks is not added to it, since its next write would have to wait for that. */
    CompletableFuture<List<@Nullable Entry>> getAllInBackground(List<Bytes> keys) {
        if (!keys.stream().allMatch(reader::isLocal)) {
            return CompletableFuture.supplyAsync(
                    () -> getAll(keys, ReadLevel.LINEARIZABLE), Thread::startVirtualThread);
        }
        return CompletableFuture.completedFuture(getAllCached(keys, ReadLevel.LINEARIZABLE));
    }

    /** See {@link ReadDeadline#check}. */
    void checkReadDeadline() {
        try {
            ReadDeadline.check();
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** See {@link EntryReader#revision}. */
    long revision(Bytes key) {
        return reader.revision(key);
    }

    /** See {@link EntryReader#watchAbsence}. */
    BooleanSupplier watchAbsence(Bytes key) {
        BooleanSupplier watch = call(() -> reader.watchAbsence(key));
        return () -> call(watch::getAsBoolean);
    }

    /** See {@link DecodedValue#isCurrent}. A null level means the cache's default. */
    boolean isCurrent(DecodedValue<?> known, Bytes key, @Nullable ReadLevel of) {
        try {
            return known.isCurrent(reader, key, of == null ? level : of);
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** See {@link EntryReader#copy}. A null level means the cache's default. */
    @Nullable
    Entry copy(Bytes key, @Nullable ReadLevel of) {
        try {
            return Suspension.hide(reader.copy(key, of == null ? level : of));
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** Returns the unexpired entry or null, bypassing the near cache; for reads that a write depends on. */
    @Nullable
    Entry getFromReplica(Bytes key) {
        try {
            Entry entry = store.get(cacheId, key, level);
            return SuspendedReads.isSuspended(entry)
                    ? suspended.resolve(key, entry, () -> store.get(cacheId, key, level))
                    : entry;
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** Returns the number of reads that a client served from its near cache. */
    public long copyHits() {
        return reader.copyHits();
    }

    /** Releases the near-cache entries, and the subscription of the key resolver. */
    public void close() {
        reader.close();
        LegacyKeyResolver known = names;
        if (known != null) {
            known.close();
        }
    }

    public List<@Nullable Entry> getAll(List<Bytes> keys) {
        return getAll(keys, level);
    }

    List<@Nullable Entry> getAll(List<Bytes> keys, ReadLevel of) {
        Supplier<List<@Nullable Entry>> read = () -> store.getAll(cacheId, keys, of);
        return call(() -> suspended.resolveAll(keys, read.get(), read));
    }

    /** Reads linearizably, and also returns suspended entries. */
    List<@Nullable Entry> getAllStored(List<Bytes> keys) {
        return call(() -> store.getAll(cacheId, keys, ReadLevel.LINEARIZABLE));
    }

    /** Like {@link #getAll}, through the near cache. Sees all changes of a cache writer or none, also if there is a loader. */
    List<@Nullable Entry> getAllCached(List<Bytes> keys) {
        List<@Nullable Entry> entries = getAllIfNear(keys, level);
        Supplier<List<@Nullable Entry>> read = () -> store.getAll(cacheId, keys, level);
        return entries != null ? entries : call(() -> suspended.resolveTogether(keys, read.get(), read));
    }

    private List<@Nullable Entry> getAllCached(List<Bytes> keys, ReadLevel of) {
        List<@Nullable Entry> entries = getAllIfNear(keys, of);
        return entries != null ? entries : getAll(keys, of);
    }

    /** Returns null without a near cache, and if an entry is suspended. */
    private @Nullable List<@Nullable Entry> getAllIfNear(List<Bytes> keys, ReadLevel of) {
        List<@Nullable Entry> entries = this.<@Nullable List<@Nullable Entry>>call(() -> reader.getAll(keys, of));
        return entries != null && !SuspendedReads.isAnySuspended(entries) ? entries : null;
    }

    /** Returns the keys, one encoding each; see {@link LegacyKeyResolver}. */
    public Iterator<Bytes> keys() {
        Iterator<Bytes> stored = call(() -> store.keys(cacheId, level));
        Iterator<Bytes> all = new Iterator<>() { // the store may read more at any step
                    @Override
                    public boolean hasNext() {
                        return call(stored::hasNext);
                    }

                    @Override
                    public Bytes next() {
                        return call(stored::next);
                    }
                };
        LegacyKeyResolver known = names;
        return known == null ? all : known.distinct(all);
    }

    /** Passes the matching keys of a linearizable scan to a removal, in chunks. Returns the sum of its results. */
    int sweep(Predicate<Bytes> matches, ToIntFunction<List<Bytes>> removal) {
        return call(() -> {
            int removed = 0;
            List<Bytes> chunk = new ArrayList<>();
            for (Iterator<Bytes> all = store.keys(cacheId, ReadLevel.LINEARIZABLE); all.hasNext(); ) {
                Bytes key = all.next();
                if (matches.test(key)) {
                    chunk.add(key);
                }
                if (chunk.size() == SWEEP_CHUNK) {
                    removed += removal.applyAsInt(chunk);
                    chunk.clear();
                }
            }
            return removed + (chunk.isEmpty() ? 0 : removal.applyAsInt(chunk));
        });
    }

    /** Installs and returns the resolver for a cache whose equal keys may have several encodings. */
    LegacyKeyResolver installKeyResolver(KeyMarshaller keys, Executor executor) {
        LegacyKeyResolver known = new LegacyKeyResolver(this, keys, executor);
        names = known;
        return known;
    }

    /** Like {@link #getAll}, but also returns suspended entries, and only nulls if the client lacks read permission. */
    @Override
    public List<@Nullable Entry> getAllIfAllowed(List<Bytes> keys) {
        return ifAllowed(() -> store.getAll(cacheId, keys, level), Collections.nCopies(keys.size(), null));
    }

    /** Visits all keys of a cache that may hold 0.1 encodings. Does nothing if the client lacks read permission. */
    @Override
    public void forEachLegacyName(Consumer<Bytes> action) {
        var _ = ifAllowed(
                () -> {
                    CacheInfo info = store.cache(cacheName);
                    if (info != null && !LegacyKeyResolver.areCanonical(info.definition())) {
                        store.keys(cacheId, ReadLevel.LINEARIZABLE).forEachRemaining(action);
                    }
                    return true;
                },
                false);
    }

    /** Visits all keys, unless the client lacks read permission. A read deadline would keep a long scan from ever ending. */
    @Override
    public void forEachName(Consumer<Bytes> action) {
        var _ = ifAllowed(
                () -> {
                    ReadDeadline.check();
                    return ReadDeadline.exempt(() -> {
                        store.keys(cacheId, ReadLevel.LINEARIZABLE).forEachRemaining(action);
                        return true;
                    });
                },
                false);
    }

    @Override
    public CacheStore.Subscription subscribeIfAllowed(ChangeListener listener) {
        return ifAllowed(() -> store.subscribe(cacheId, listener), () -> {});
    }

    /**
     * Evicts the entry if it has this version, without a JCache event. Does nothing if the client lacks write
     * permission.
     */
    @Override
    public void evict(Bytes key, long version) {
        Command.Write evict = new Command.Write(cacheId, key, new Condition.VersionIs(version), Mutation.EVICT);
        var _ = ifAllowed(() -> requireCache(store.execute(evict)).held(), false);
    }

    private <T> T ifAllowed(Supplier<T> call, T otherwise) {
        try {
            return call.get();
        } catch (StoreException e) {
            if (e instanceof RequestRejectedException rejected
                    && rejected.reason() == RequestRejectedException.Reason.FORBIDDEN) {
                return otherwise;
            }
            throw translate(e);
        }
    }

    /** Writes one key. The outcome contains the previous value. */
    public Outcome write(Bytes key, Condition when, Mutation then) {
        return write(new Command.Write(cacheId, key, when, then, Command.Returning.VALUE_BEFORE, 0));
    }

    Outcome write(Command.Write write) {
        Outcome outcome = requireCache(execute(write));
        if (outcome.status() != Outcome.Status.LOCKED) {
            return outcome;
        }
        Deadline deadline = new Deadline();
        while (outcome.status() == Outcome.Status.LOCKED) {
            deadline.pause("another client holds the lock of the key");
            outcome = requireCache(execute(write));
        }
        return outcome;
    }

    /** Sends a write, without waiting for it or for locks. */
    CompletableFuture<List<Outcome>> submit(Command.Write write, Succession succession) {
        return call(() -> store.submit(write, succession));
    }

    /** Sends a command without waiting for it. */
    CompletableFuture<List<Outcome>> submit(Command command) {
        return call(() -> store.submit(command));
    }

    /** Writes loaded values of distinct keys, skipping those that are locked. */
    List<Outcome> tryWrites(List<Command.Write> writes) {
        if (writes.isEmpty()) {
            return List.of();
        }
        return uninterruptibly(() -> {
            if (writes.size() == 1) {
                return List.of(requireCache(execute(writes.get(0))));
            }
            List<Outcome> outcomes = call(() -> store.executeAll(new Command.Batch(cacheId, writes)));
            requireCache(outcomes.get(0));
            List<CompletableFuture<List<Outcome>>> singly = new ArrayList<>();
            for (int i = 0; i < writes.size(); i++) {
                singly.add(
                        outcomes.get(i).status() == Outcome.Status.LOCKED
                                ? submit(writes.get(i))
                                : CompletableFuture.completedFuture(List.of(outcomes.get(i))));
            }
            return singly.stream().map(this::await).toList();
        });
    }

    /** Waits for the outcome of a submitted write. */
    Outcome await(CompletableFuture<List<Outcome>> outcomes) {
        return call(() -> Answers.await(outcomes, store.operationTimeout())).get(0);
    }

    /** Executes a command without waiting for locks or interpreting its outcome. */
    public Outcome execute(Command command) {
        try {
            return store.execute(command);
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** Like {@link #submit(Command)}, but reports every failure through the future. */
    CompletableFuture<List<Outcome>> send(Command command) {
        try {
            return store.submit(command);
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Keeps only the last write for each key: unequal keys may have equal bytes. */
    static List<Command.Write> distinct(Collection<Command.Write> writes) {
        Map<Bytes, Command.Write> byKey = new LinkedHashMap<>();
        writes.forEach(write -> byKey.put(write.key(), write));
        return List.copyOf(byKey.values());
    }

    /** Writes distinct keys in one batch; does nothing for an empty list. */
    public List<Outcome> writeAll(List<Command.Write> writes) {
        if (writes.isEmpty()) {
            return List.of();
        }
        Command.Batch batch = new Command.Batch(cacheId, writes);
        Deadline deadline = new Deadline();
        List<Outcome> outcomes = call(() -> store.executeAll(batch));
        requireCache(outcomes.get(0));
        // In a partitioned cache a lock holds back only the writes for its shard; the others must not be repeated.
        for (int[] locked = lockedIn(outcomes); locked.length > 0; locked = lockedIn(outcomes)) {
            deadline.pause("another client holds the lock of one of the keys");
            Command.Batch rest = new Command.Batch(
                    cacheId, Arrays.stream(locked).mapToObj(writes::get).toList());
            List<Outcome> retried = call(() -> store.executeAll(rest));
            outcomes = new ArrayList<>(outcomes);
            for (int i = 0; i < locked.length; i++) {
                outcomes.set(locked[i], requireCache(retried.get(i)));
            }
        }
        return outcomes;
    }

    private static int[] lockedIn(List<Outcome> outcomes) {
        return IntStream.range(0, outcomes.size())
                .filter(i -> outcomes.get(i).status() == Outcome.Status.LOCKED)
                .toArray();
    }

    /** Acquires the lock of a key. The outcome contains the token and the value. */
    Outcome lock(Bytes key) {
        long millis = lockMillis();
        Deadline deadline = new Deadline();
        Outcome outcome = tryLock(key, millis);
        while (outcome.status() == Outcome.Status.LOCKED) {
            deadline.pause("another client holds the lock of the key");
            outcome = tryLock(key, millis);
        }
        return outcome;
    }

    /** Returns the TTL of a key lock. */
    long lockMillis() {
        return 2 * store.operationTimeout().toMillis();
    }

    /** Like {@link #lock}, but with the given lock TTL, and without waiting for the current holder. */
    Outcome tryLock(Bytes key, long millis) {
        Command lock = new Command.LockKey(cacheId, key, millis);
        CompletableFuture<List<Outcome>> asked = submit(lock);
        Outcome outcome;
        try {
            outcome = await(asked);
        } catch (RuntimeException e) {
            unlockIfGranted(key, asked);
            throw e;
        }
        return outcome.status() == Outcome.Status.NO_CACHE
                ? requireCache(execute(lock))
                : outcome; // execute may recreate a lost cache
    }

    /** Releases a lock that is granted after its requester stopped waiting, for example after an interrupt. */
    void unlockIfGranted(Bytes key, CompletableFuture<List<Outcome>> asked) {
        var _ = asked.thenAccept(outcomes -> {
            if (outcomes.get(0).held()) {
                unlock(key, outcomes.get(0).afterVersion());
            }
        });
    }

    /** Releases a lock asynchronously; if that fails, the lock expires. */
    void unlock(Bytes key, long token) {
        var _ = store.submit(new Command.UnlockKey(cacheId, key, token));
    }

    Deadline newDeadline() {
        return new Deadline();
    }

    /** Returns the replicated clock as known to this node. */
    public long nowMillis() {
        return store.nowMillis();
    }
}
