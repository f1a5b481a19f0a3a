package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps old values out of one cache while one database transaction changes its source. Under its soft lock, the store refuses loads of its
 * keys until it ends, or for twice {@link #TTL} after its last command. Calls no cache writer. Not thread-safe; methods block and fail like
 * writes. See docs/adr/0041-transactions.md.
 */
public final class CacheUpdate {
    static final Duration TTL = Duration.ofSeconds(30);

    private static final Executor RETRY = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);
    private static final long OWNER = UUID.randomUUID().getLeastSignificantBits();
    private static final AtomicLong NUMBERS = new AtomicLong();

    /**
     * A value that is stored unless somebody else has changed its key after the load timestamp.
     *
     * @param expiry null for that of a new entry
     */
    public record Fill(Bytes value, long stamp, @Nullable Expiry expiry) {
        public Fill(Bytes value, long stamp) {
            this(value, stamp, null);
        }
    }

    /** The read of an entry, which began after a load timestamp. */
    private record Saved(CompletableFuture<@Nullable Entry> read, long stamp) {}

    private final CacheClient client;
    private final ExpiryEvaluator expiry;

    /** The keys that were removed individually. */
    private final Set<Bytes> keys = new LinkedHashSet<>();

    /** The keys that the transaction has put since it removed them. */
    private final Set<Bytes> kept = new HashSet<>();

    private final Map<Bytes, Saved> saved = new HashMap<>();

    /** See {@link #takeSwept}. Null unless the cache writes through. */
    private final @Nullable Set<Bytes> swept;

    private boolean wholeCache;

    /** Whether the store has confirmed the lock of the whole cache. */
    private boolean isWholeLocked;

    /** Whether {@link #removeSelected} has found no entry to leave in place, so that a clear has nothing more to remove. */
    private boolean hasSelectedAll;

    /** Chooses the entries to remove while the whole cache is locked. */
    private UnaryOperator<List<Bytes>> selection = UnaryOperator.identity();

    /** Matches the entries that are removed whatever the selection is. */
    private Predicate<Bytes> required = keys::contains;

    private final LongSupplier nanoTime;

    /** The keys whose lock was rejected, for example because they are too large. They are only removed. */
    private final Set<Bytes> unlockable = new HashSet<>();

    private LockId id = newId();

    /** When all keys were last locked. A command restarts the TTL only on the shards that it reaches. */
    private long lockedNanos;

    /** The timestamp of the last command that has locked keys; 0 in a partitioned cache. */
    private long lockStamp;

    /** Whether a command may have been applied. */
    private boolean mayBeLocked;

    public CacheUpdate(CacheClient client, ExpiryEvaluator expiry, LongSupplier nanoTime, boolean writesThrough) {
        this.swept = writesThrough ? new LinkedHashSet<>() : null;
        this.nanoTime = nanoTime;
        this.client = client;
        this.expiry = expiry;
    }

    /** Removes a key, or all if it is null, until {@link #end}. Returns the number of entries. */
    public int remove(@Nullable Bytes key) {
        if (key == null) {
            boolean isEmptied = isWholeLocked && hasSelectedAll && kept.isEmpty();
            hasSelectedAll = false;
            wholeCache = true;
            kept.clear();
            selection = UnaryOperator.identity();
            return isEmptied ? 0 : lockAll();
        }
        keys.add(key);
        kept.remove(key);
        return removeKey(key);
    }

    /**
     * Locks the whole cache, but removes only the keys that the function selects from each chunk. If it is locked already, the function only applies
     * from now on. Returns the number of entries.
     */
    public int removeSelected(UnaryOperator<List<Bytes>> selected) {
        wholeCache = true;
        hasSelectedAll = true;
        selection = chunk -> {
            List<Bytes> chosen = Stream.concat(chunk.stream().filter(required), selected.apply(chunk).stream())
                    .distinct()
                    .toList();
            hasSelectedAll &= chosen.size() == chunk.size();
            return chosen;
        };
        return isWholeLocked ? 0 : lockAll();
    }

    /** Locks the whole cache, and removes the matching keys besides those that were removed so far. Returns the number of entries. */
    public int removeAlso(Predicate<Bytes> matches) {
        required = required.or(matches);
        kept.removeIf(matches);
        return wholeCache ? lockAll() : removeSelected(_ -> List.of());
    }

    /** Returns the keys that the lock on the whole cache has removed since the last call, if the cache writes through. */
    public List<Bytes> takeSwept() {
        if (swept == null) {
            return List.of();
        }
        List<Bytes> taken = List.copyOf(swept);
        swept.clear();
        return taken;
    }

    /** Reads the entries of keys that are about to be removed, for {@link #restoration}. */
    public void save(List<Bytes> some) {
        long stamp = client.loadStamp();
        save(some, CompletableFuture.completedFuture(client.getAll(some, ReadLevel.LINEARIZABLE)), stamp);
    }

    /** Like {@link #save(List)}, but does not wait for a server. If the removal overtakes the read, nothing is saved. */
    public void saveInPassing(List<Bytes> some) {
        long stamp = client.loadStamp();
        save(
                some,
                client.getAllInBackground(some).exceptionally(failure -> Collections.nCopies(some.size(), null)),
                stamp);
    }

    private void save(List<Bytes> some, CompletableFuture<List<@Nullable Entry>> read, long stamp) {
        for (int i = 0; i < some.size(); i++) {
            int index = i;
            saved.put(some.get(i), new Saved(read.<@Nullable Entry>thenApply(entries -> entries.get(index)), stamp));
        }
    }

    /** Returns what puts a saved entry back with the rest of its lifetime; null if there is none with an acceptable version. */
    public @Nullable Fill restoration(Bytes key, LongPredicate isAcceptable) {
        Saved old = saved.get(key);
        Entry entry = old == null ? null : old.read.getNow(null);
        long now = client.nowMillis();
        if (old == null || entry == null || entry.isExpiredAt(now) || !isAcceptable.test(entry.version())) {
            return null;
        }
        long deadline = entry.expiresAtMillis();
        return new Fill(
                entry.value(), old.stamp, deadline == Expiry.NEVER ? Expiry.ETERNAL : Expiry.after(deadline - now));
    }

    /** Returns a load timestamp for a source that is read from now on, or 0. This node may not have applied it yet. */
    public long lockStamp() {
        return lockStamp;
    }

    /** Leaves the entry of a key in place, unless it is removed again. */
    public void keep(Bytes key) {
        kept.add(key);
    }

    /** Returns a test that a key is absent and unchanged by others since a load timestamp. Repeating it usually sends no message. */
    public BooleanSupplier watch(Bytes key, long stamp) {
        return new BooleanSupplier() {
            private BooleanSupplier isUntouched = () -> false;

            @Override
            public boolean getAsBoolean() {
                if (isUntouched.getAsBoolean()) {
                    return true;
                }
                BooleanSupplier next = client.watchAbsence(key);
                boolean holds = client.tryWrites(
                                List.of(write(key, unchangedSince(stamp), new Mutation.Touch(Expiry.BY_RULE))))
                        .get(0)
                        .held();
                isUntouched = holds ? next : () -> false;
                return holds;
            }
        };
    }

    private Command.Write write(Bytes key, Condition when, Mutation then) {
        return new Command.Write(client.cacheId(), key, when, then);
    }

    private Command.Write put(Bytes key, Fill fill) {
        return write(
                key,
                unchangedSince(fill.stamp),
                new Mutation.Put(fill.value, fill.expiry == null ? expiry.forCreation() : fill.expiry));
    }

    /** Stores values one by one, so that a rejection affects no other, and keeps them. Returns how many it stored. */
    private int storeEach(Map<Bytes, Fill> fills, Consumer<CacheRejectedException> onRejection) {
        int before = kept.size();
        fills.forEach((key, fill) -> {
            try {
                Outcome outcome = client.tryWrites(List.of(put(key, fill))).get(0);
                // Its shard may have applied a command that another shard has rejected.
                Entry present =
                        outcome.existed() ? client.getAllIfAllowed(List.of(key)).get(0) : null;
                if (outcome.held()
                        || (present != null
                                && present.version() == outcome.beforeVersion()
                                && present.value().equals(fill.value))) {
                    kept.add(key);
                }
            } catch (CacheRejectedException e) {
                onRejection.accept(e);
            }
        });
        return kept.size() - before;
    }

    /** Passes the keys of all entries that are not kept to a removal, in chunks. Returns the sum of its results. */
    private int sweep(ToIntFunction<List<Bytes>> removal) {
        return client.sweep(key -> !kept.contains(key), chunk -> removal.applyAsInt(selection.apply(chunk)));
    }

    private int removeNow(List<Bytes> some) {
        return (int)
                client
                        .writeAll(some.stream()
                                .distinct()
                                .map(key -> write(key, Condition.ANY, Mutation.REMOVE))
                                .toList())
                        .stream()
                        .filter(Outcome::existed)
                        .count();
    }

    private static LockId newId() {
        return new LockId(OWNER, NUMBERS.incrementAndGet());
    }

    private int removeKey(Bytes key) {
        Outcome outcome;
        try {
            outcome = begin(false, List.of(key));
        } catch (CacheRejectedException e) {
            unlockable.add(key);
            return removeNow(List.of(key));
        }
        if (!outcome.held()) {
            return lockAll();
        }
        renew();
        return (int) outcome.beforeVersion();
    }

    /** Extends the lock if it would end soon. */
    public void renew() {
        if (mayBeLocked && nanoTime.getAsLong() - lockedNanos > TTL.toNanos() / 3) {
            var _ = lockAll();
        }
    }

    /** Locks all that was removed. The first chunk of a whole cache carries its lock, and a second sweep finds what was loaded before that. */
    private int lockAll() {
        long started = nanoTime.getAsLong();
        int removed = wholeCache
                ? sweep(this::lock)
                : lock(keys.stream()
                        .filter(key -> !kept.contains(key) && !unlockable.contains(key))
                        .toList());
        if (wholeCache) {
            removed += (removed == 0 ? lock(List.of()) : 0) + sweep(this::lock);
        }
        lockedNanos = started;
        isWholeLocked = wholeCache;
        return removed;
    }

    private int lock(List<Bytes> some) {
        if (wholeCache && swept != null) {
            swept.addAll(some);
        }
        Outcome outcome = begin(wholeCache, some);
        if (!outcome.held()) {
            id = newId(); // that of an expired lock cannot be used again
            outcome = begin(wholeCache, some);
        }
        return (int) outcome.beforeVersion();
    }

    private Outcome begin(boolean isWhole, List<Bytes> some) {
        boolean wasLocked = mayBeLocked;
        if (!wasLocked) {
            lockedNanos = nanoTime.getAsLong();
        }
        mayBeLocked = true;
        try {
            Outcome outcome = client.requireCache(client.execute(
                    new SoftLockCommand.BeginUpdate(client.cacheId(), id, TTL.toMillis(), isWhole, some)));
            lockStamp = client.store().isPartitioned(client.cacheId()) ? 0 : outcome.afterVersion();
            return outcome;
        } catch (CacheException e) {
            mayBeLocked = wasLocked || !(e instanceof CacheUnavailableException);
            throw e;
        }
    }

    /** Returns the condition that nobody else has changed a key after a load timestamp. */
    private Condition unchangedSince(long stamp) {
        return new Condition.AbsentUnderSoftLock(stamp, id);
    }

    /**
     * Removes the keys again, or stores their new values. Returns how many it stored.
     *
     * @param onRejection receives the failure for each value that is too large or does not fit
     */
    public int end(Map<Bytes, Fill> fills, Consumer<CacheRejectedException> onRejection) {
        try {
            if (wholeCache) {
                renew(); // so that no load is stored behind the sweep
                if (fills.isEmpty()) {
                    unlockWhileSweeping();
                    return 0;
                }
                var _ = sweep(this::removeNow);
            }
            try {
                return unlock(fills);
            } catch (CacheRejectedException e) {
                return storeEach(fills, onRejection) + unlock(Map.of());
            }
        } catch (CacheUnavailableException | CacheOutcomeUnknownException e) {
            if (mayBeLocked) {
                kept.addAll(keys);
                unlockLater(endCommand(Map.of()), nanoTime.getAsLong() + TTL.toNanos());
            }
            throw e;
        }
    }

    /** Saves a round trip. A load that the sweep removes after the unlock costs only a miss. */
    private void unlockWhileSweeping() {
        CompletableFuture<List<Outcome>> unlocking = client.submit(endCommand(Map.of()));
        var _ = sweep(this::removeNow);
        if (!client.await(unlocking).held()) {
            var _ = unlock(Map.of()); // it may create a lost cache again
        }
    }

    private int unlock(Map<Bytes, Fill> fills) {
        return (int) client.requireCache(client.execute(endCommand(fills))).beforeVersion();
    }

    private Command endCommand(Map<Bytes, Fill> fills) {
        Map<Bytes, Command.Write> writes = new LinkedHashMap<>();
        keys.forEach(key -> writes.put(
                key,
                write(
                        key,
                        Condition.ANY,
                        kept.contains(key) ? new Mutation.Touch(Expiry.UNCHANGED) : Mutation.REMOVE)));
        fills.forEach((key, fill) -> writes.put(key, put(key, fill)));
        return new SoftLockCommand.EndUpdate(client.cacheId(), id, wholeCache, List.copyOf(writes.values()));
    }

    /** Lets hits resume soon after a failover. The caller defers the removals, so the entries are left unchanged. */
    private void unlockLater(Command unlock, long deadlineNanos) {
        var _ = CompletableFuture.completedFuture(unlock)
                .thenComposeAsync(client.store()::submit, RETRY)
                .whenComplete((outcomes, failure) -> {
                    if (failure != null
                            && !(Causes.of(failure) instanceof RequestRejectedException)
                            && nanoTime.getAsLong() - deadlineNanos < 0) {
                        unlockLater(unlock, deadlineNanos);
                    }
                });
    }
}
