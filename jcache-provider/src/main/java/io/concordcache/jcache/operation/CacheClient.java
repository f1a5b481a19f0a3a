package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.Stamp;
import io.concordcache.raft.marshal.copy.DecodedValue;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import io.concordcache.raft.store.Answers;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.NearBounds;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Succession;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The store as one cache sees it: bytes and outcomes, failures of JCache. Waits, within the operation timeout, for locks
 * that others hold.
 */
public final class CacheClient {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** User code that takes longer does not count against the time of a call, so many times; then a call that keeps losing ends. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int MAX_SLOW_STEPS = 32;

    private final CacheStore store;
    private final long cacheId;
    private final String cacheName;
    private final ReadLevel level;
    private final EntryReader reader;
    private final Runnable gone;
    private final LoadCounters loads = new LoadCounters();
    private volatile @Nullable LegacyKeyResolver names;

    /**
     * Reads at this level unless another is named.
     *
     * @param near what may be kept of the cache where there is no replica; null for nothing
     * @param gone runs whenever a call finds that the cache has been destroyed, by whomever; must not block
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
        this.gone = gone;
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

    public LoadCounters loads() {
        return loads;
    }

    /** As {@link CacheStore#loadStamp}. */
    public long loadStamp() {
        return store.loadStamp();
    }

    /** The same for the holder of a lock, whose token is a stamp too; 0 for no lock. */
    long loadStamp(long token) {
        long stamp = loadStamp();
        return stamp == Stamp.ZERO ? Stamp.ZERO : Math.max(stamp, token);
    }

    /** The load stamp of a load that began so long before now, and no later than this stamp. */
    public long backdated(long stamp, Duration age) {
        if (age.isNegative()) {
            throw new IllegalArgumentException("the age of a source must not be negative: " + age);
        }
        return age.isZero() ? stamp : backdated(stamp, () -> age);
    }

    /** As {@link #backdated(long, Duration)} for an age that grows. It is taken after the time, so a pause in between only adds to it. */
    public long backdated(long stamp, Supplier<Duration> growingAge) {
        if (stamp == Stamp.ZERO) {
            return stamp;
        }
        long now = nowMillis();
        Duration age = growingAge.get();
        long began = age.compareTo(Duration.ofMillis(now)) < 0 ? now - age.toMillis() - 1 : 0;
        return Math.min(stamp, Stamp.next(Stamp.ZERO, began));
    }

    /** The condition of a load that began at this {@link #loadStamp}. */
    static Condition absentSince(long stamp) {
        return stamp == Stamp.ZERO ? Condition.ABSENT : new Condition.AbsentSince(stamp);
    }

    /** A write that changes nothing and needs no role to write; held if a load that began at the stamp would be stored. */
    Command.Write absenceCheck(Bytes key, long stamp, long token) {
        return new Command.Write(
                cacheId,
                key,
                absentSince(stamp),
                new Mutation.Touch(Expiry.BY_RULE),
                Command.Returning.VALUE_BEFORE,
                token);
    }

    /** Whether a load of the key that began at the stamp would be stored now. */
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

    /** The result of a write that the caller can do without; null if the store is full, and nothing was applied. */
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

    /** A time to wait at most, with growing and random pauses between attempts. */
    final class Patience {
        private int slowSteps;
        private long deadline = System.nanoTime() + store.operationTimeout().toNanos();
        private long pause = FIRST_PAUSE_NANOS;

        /** Runs user code, or waits for that of another thread, without counting its time. */
        <T> T excluding(Supplier<T> userCode) {
            long began = System.nanoTime();
            try {
                return userCode.get();
            } finally {
                long nanos = System.nanoTime() - began;
                if (nanos >= SLOW_NANOS && slowSteps++ < MAX_SLOW_STEPS) {
                    deadline += nanos;
                }
            }
        }

        /** Throws if there is no time left. */
        void check(String what) {
            if (System.nanoTime() - deadline >= 0) {
                throw translate(new StoreUnavailableException(
                        "not applied within " + store.operationTimeout().toMillis() + " ms: " + what + "; call again"));
            }
        }

        /** Waits a little; throws if there is no time left. */
        void pause(String what) {
            check(what);
            LockSupport.parkNanos(pause / 2 + ThreadLocalRandom.current().nextLong(pause));
            pause = Math.min(pause * 2, LONGEST_PAUSE_NANOS);
        }
    }

    private RuntimeException translate(StoreException failure) {
        if (failure instanceof RequestRejectedException rejected
                && rejected.reason() == RequestRejectedException.Reason.NO_SUCH_CACHE) {
            gone.run();
        }
        return Failures.translate(failure, cacheName);
    }

    private <T extends @Nullable Object> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    RuntimeException destroyed() {
        return translate(RequestRejectedException.noSuchCache(cacheId));
    }

    private Outcome existing(Outcome outcome) {
        if (outcome.status() == Outcome.Status.NO_CACHE) {
            throw destroyed();
        }
        return outcome;
    }

    /** The live entry, null for none; at the level of the cache if none is named. May be a copy, as the level allows. */
    @Nullable
    Entry get(Bytes key, @Nullable ReadLevel of) {
        try {
            return reader.get(key, of == null ? level : of);
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** As {@link EntryReader#revision}. */
    long revision(Bytes key) {
        return reader.revision(key);
    }

    /** As {@link DecodedValue#isCurrent}; at the level of the cache if none is named. */
    boolean isCurrent(DecodedValue<?> known, Bytes key, @Nullable ReadLevel of) {
        try {
            return known.isCurrent(reader, key, of == null ? level : of);
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** As {@link EntryReader#copy}; at the level of the cache if none is named. */
    @Nullable
    Entry copy(Bytes key, @Nullable ReadLevel of) {
        try {
            return reader.copy(key, of == null ? level : of);
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** The live entry as a replica has it, null for none: for what is decided by it. */
    @Nullable
    Entry getFromReplica(Bytes key) {
        try {
            return store.get(cacheId, key, level);
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** How many reads a copy answered. */
    public long copyHits() {
        return reader.copyHits();
    }

    /** The cache is closed: keeps no copies any more. */
    public void close() {
        reader.close();
    }

    public List<@Nullable Entry> getAll(List<Bytes> keys) {
        return call(() -> store.getAll(cacheId, keys, level));
    }

    /** The keys, each by one name: see {@link LegacyKeyResolver}. */
    public Iterator<Bytes> keys() {
        Iterator<Bytes> all = call(() -> store.keys(cacheId, level));
        LegacyKeyResolver known = names;
        return known == null ? all : known.distinct(all);
    }

    /** Hands over who knows the canonical name of a key, for caches whose equal keys may lie under several. */
    LegacyKeyResolver nameKeys(KeyMarshaller keys) {
        LegacyKeyResolver known = new LegacyKeyResolver(this, keys);
        names = known;
        return known;
    }

    /** As {@link #getAll}, but without an entry for a client that may not read. */
    List<@Nullable Entry> look(List<Bytes> keys) {
        return ifAllowed(() -> store.getAll(cacheId, keys, level), Collections.nCopies(keys.size(), null));
    }

    /** Tells of all names in a cache that 0.1 may have made, but for a client that may not read. */
    void forEachOldName(Consumer<Bytes> action) {
        var unused = ifAllowed(
                () -> {
                    CacheInfo info = store.cache(cacheName);
                    if (info != null && !LegacyKeyResolver.areCanonical(info.definition())) {
                        store.keys(cacheId, ReadLevel.LINEARIZABLE).forEachRemaining(action);
                    }
                    return true;
                },
                false);
    }

    /** Removes an entry of this version without an event; a client that may not write leaves it. */
    void drop(Bytes key, long version) {
        Command.Write evict = new Command.Write(cacheId, key, new Condition.VersionIs(version), Mutation.EVICT);
        var unused = ifAllowed(() -> existing(store.execute(evict)).held(), false);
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

    /** Writes one key; the value before comes back. */
    public Outcome write(Bytes key, Condition when, Mutation then) {
        return write(new Command.Write(cacheId, key, when, then, Command.Returning.VALUE_BEFORE, 0));
    }

    Outcome write(Command.Write write) {
        Outcome outcome = existing(execute(write));
        if (outcome.status() != Outcome.Status.LOCKED) {
            return outcome;
        }
        Patience patience = new Patience();
        while (outcome.status() == Outcome.Status.LOCKED) {
            patience.pause("another client holds the lock of the key");
            outcome = existing(execute(write));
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

    /** Writes loaded values of distinct keys; those that are locked are left out. */
    List<Outcome> tryWrites(List<Command.Write> writes) {
        if (writes.isEmpty()) {
            return List.of();
        }
        return uninterruptibly(() -> {
            if (writes.size() == 1) {
                return List.of(existing(execute(writes.get(0))));
            }
            List<Outcome> outcomes = call(() -> store.executeAll(new Command.Batch(cacheId, writes)));
            if (existing(outcomes.get(0)).status() != Outcome.Status.LOCKED) {
                return outcomes;
            }
            List<CompletableFuture<List<Outcome>>> singly =
                    writes.stream().map(this::submit).toList();
            return singly.stream().map(this::await).toList();
        });
    }

    /** Waits for the outcome of a write that was sent. */
    Outcome await(CompletableFuture<List<Outcome>> outcomes) {
        return call(() -> Answers.await(outcomes, store.operationTimeout())).get(0);
    }

    /** Sends a command that names no key, or whose outcome decides nothing. */
    public Outcome execute(Command command) {
        try {
            return store.execute(command);
        } catch (StoreException e) {
            throw translate(e);
        }
    }

    /** Sends a write without waiting for it or for locks. */
    void send(Command.Write write, Runnable done) {
        var unused = store.submit(write).whenComplete((outcomes, failure) -> done.run());
    }

    /** One write for each key, the last: keys that are not equal may have equal bytes. */
    static List<Command.Write> distinct(Collection<Command.Write> writes) {
        Map<Bytes, Command.Write> byKey = new LinkedHashMap<>();
        writes.forEach(write -> byKey.put(write.key(), write));
        return List.copyOf(byKey.values());
    }

    /** Writes several distinct keys at once; an empty list does nothing. */
    public List<Outcome> writeAll(List<Command.Write> writes) {
        if (writes.isEmpty()) {
            return List.of();
        }
        Command.Batch batch = new Command.Batch(cacheId, writes);
        Patience patience = new Patience();
        while (true) {
            List<Outcome> outcomes = call(() -> store.executeAll(batch));
            Outcome first = existing(outcomes.get(0));
            if (first.status() != Outcome.Status.LOCKED) {
                return outcomes;
            }
            patience.pause("another client holds the lock of one of the keys");
        }
    }

    /** Takes the lock of a key; the outcome has the token and the value. */
    Outcome lock(Bytes key) {
        long millis = lockMillis();
        Patience patience = new Patience();
        Outcome outcome = tryLock(key, millis);
        while (outcome.status() == Outcome.Status.LOCKED) {
            patience.pause("another client holds the lock of the key");
            outcome = tryLock(key, millis);
        }
        return outcome;
    }

    /** After how long a lock ends by itself. */
    long lockMillis() {
        return 2 * store.operationTimeout().toMillis();
    }

    /** As {@link #lock}, for so long at most, and without waiting for who has it. */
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
                ? existing(execute(lock))
                : outcome; // which may create it again
    }

    /** Releases a lock that nobody waits for any more, as after an interrupt. */
    void unlockIfGranted(Bytes key, CompletableFuture<List<Outcome>> asked) {
        var unused = asked.thenAccept(outcomes -> {
            if (outcomes.get(0).held()) {
                unlock(key, outcomes.get(0).afterVersion());
            }
        });
    }

    /** Gives a lock back; if that fails it ends by itself. */
    void unlock(Bytes key, long token) {
        var unused = store.submit(new Command.UnlockKey(cacheId, key, token));
    }

    Patience patience() {
        return new Patience();
    }

    /** The replicated clock as far as known here. */
    public long nowMillis() {
        return store.nowMillis();
    }
}
