package io.concordcache.transactions;

import io.concordcache.spi.CacheAccess;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.cache.CacheException;
import javax.cache.event.CacheEntryListenerException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One transaction's removals from one open cache, and the values that wait for its commit. Keys are {@link CacheAccess#id}s. Not thread-safe. */
final class CacheChanges {
    private static final Logger LOG = LoggerFactory.getLogger(CacheTransaction.class);

    /** Further loads are not cached, so that a batch job cannot fill the heap. */
    private static final long MAX_LOADED_BYTES = 32 << 20;

    private static final int LOAD_OVERHEAD_BYTES = 400;

    /** Stands for all keys. */
    private static final Object ALL = new Object();

    private record Removal(@Nullable Object key, Eviction kind, long sequence) {}

    private sealed interface Value {
        default @Nullable PendingValue value() {
            return null;
        }
    }

    /** An annotation's put, which is stored unless somebody else has changed the key after the timestamp. */
    private record GuardedPut(PendingValue value, long stamp, Function<Object, @Nullable Object> prepare)
            implements Value {}

    /** A direct put that is stored at the commit in any case, and as it is then, as by Spring's decorator. */
    private record DeferredPut(Object key, Object object, long sequence) implements Value {}

    /** A direct put that is in the cache. */
    private record StoredPut() implements Value {}

    private record Loaded(
            PendingValue value,
            long stamp,
            BooleanSupplier isCurrent,
            Predicate<Object> store,
            long loadedNanos,
            long ttlMillis)
            implements Value {
        long ageMillis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - loadedNanos);
        }

        /** The TTL starts again when it is stored. */
        @Nullable
        Object toStore(CacheAccess access) {
            if (ageMillis() <= ttlMillis / 4) {
                return value.toStore();
            }
            access.recordOutlivedLoad();
            return null;
        }
    }

    private final CacheTarget target;
    private final CacheAccess access;
    private final PersistenceContexts contexts;
    private final CacheAccess.Update update;
    private final SavedEntries saved;
    private final Map<Object, Removal> removals = new LinkedHashMap<>();
    private final Map<Object, Value> values = new LinkedHashMap<>();

    /** The loads that were stored at once, because the cache cannot guard them. A rollback removes them. */
    private final List<Object> unguardedKeys = new ArrayList<>();

    private boolean hasStoredUnguarded;
    private long loadedBytes;

    /** The writes behind the annotations' puts began after this timestamp. */
    private long startStamp;

    /** Whether the whole cache is locked, although its direct puts were not removed. */
    private boolean hasRemovedResults;

    /** Whether the store has confirmed {@link #hasRemovedResults}. */
    private boolean areResultsLocked;

    /** A listener's failure on a precaution. It does not keep the method from running, so the end reports it. */
    private @Nullable CacheEntryListenerException listenerFailure;

    CacheChanges(CacheTarget target, CacheAccess access, PersistenceContexts contexts) {
        this.contexts = contexts;
        this.target = target;
        this.access = access;
        this.update = access.beginUpdate();
        this.saved = new SavedEntries(update);
    }

    CacheTarget target() {
        return target;
    }

    private @Nullable Removal removalOf(Object id) {
        return removals.getOrDefault(id, removals.get(ALL));
    }

    /** See {@link CacheTransaction#lookUp}. */
    CacheTransaction.@Nullable Lookup lookUp(Object key) {
        Object id = access.id(key);
        keepIfPutDirectly(id, removals.get(id));
        Value own = values.get(id);
        Object found = null;
        PendingValue pending = null;
        if (own instanceof GuardedPut put) {
            pending = put.value;
            found = put.value.toRead();
        } else if (own instanceof DeferredPut put) {
            found = put.object;
        } else if (own instanceof Loaded loaded) {
            pending = loaded.value;
            found = loaded.ageMillis() < loaded.ttlMillis && loaded.isCurrent.getAsBoolean()
                    ? loaded.value.toRead()
                    : null;
            if (found == null) {
                values.remove(id);
                loadedBytes -= loaded.value.bytes() + LOAD_OVERHEAD_BYTES;
            }
        }
        if (found != null) {
            access.recordHit();
        }
        return found == null && (own instanceof StoredPut || removalOf(id) == null)
                ? null
                : new CacheTransaction.Lookup(found, pending == null ? new HashSet<>() : pending.knownTypes);
    }

    /** Returns whether the transaction could see an entry. */
    boolean evict(@Nullable Object key, Eviction kind, long sequence) {
        boolean wasWritten = !kind.isReservation() && access.writesThrough() && removeWithWriter(key);
        return remove(key, kind, sequence) || wasWritten;
    }

    private boolean removeWithWriter(@Nullable Object key) {
        if (key == null) {
            update.deleteSwept();
        }
        return CacheTarget.removeWithWriter(access, key);
    }

    /** Locks the whole cache, and removes all but its direct puts. */
    void removeResults() {
        values.values().removeIf(own -> own.value() != null);
        saved.forgetAll();
        if (!areResultsLocked && !removals.containsKey(ALL)) {
            hasRemovedResults = true;
            update.removeResults(target.tracksOrigins() ? target.directPuts() : null);
            areResultsLocked = true;
        }
    }

    /** Takes the precautions of one call, after saving the entries that may have to come back. */
    void lockAhead(List<ExpectedChange> expected, boolean isInTransaction, long sequence) {
        Map<Object, Object> keys = new LinkedHashMap<>();
        List<Object> toSave = new ArrayList<>();
        for (ExpectedChange change : expected) {
            Object key = change.key();
            if (key != null && !KeyConversions.wouldClear(target, access, key)) {
                Object id = access.id(key);
                saved.forget(id);
                boolean mayBeUndone = change.certainty() != ExpectedChange.Certainty.CERTAIN;
                if (keys.put(id, key) == null && removalOf(id) == null && mayBeUndone) {
                    toSave.add(id);
                }
            }
        }
        try {
            saved.save(toSave, isInTransaction);
            keys.values().forEach(key -> remove(key, Eviction.PRECAUTION, sequence));
            if (expected.stream().anyMatch(change -> change.key() == null)) {
                removeResults();
            }
        } catch (CacheEntryListenerException e) {
            listenerFailure = e;
        }
    }

    /** See {@link CacheTransaction#spareLaterDirectPuts}. */
    void spareLaterDirectPuts(@Nullable Object key) {
        if (key != null) {
            removals.computeIfPresent(
                    access.id(key), (id, removal) -> new Removal(key, Eviction.PRECAUTION, removal.sequence));
        } else if (removals.remove(ALL) != null) {
            areResultsLocked = false;
            removeResults();
        }
    }

    /** See {@link CacheTransaction#restartAt}. */
    void restart() {
        startStamp = update.lockStamp();
    }

    void markUnchanged(Object key) {
        saved.markUnchanged(access.id(key));
    }

    void dropValue(Object key) {
        values.computeIfPresent(access.id(key), (id, own) -> own instanceof GuardedPut ? null : own);
    }

    void dropValues() {
        values.values().removeIf(own -> !(own instanceof StoredPut));
    }

    boolean hasCopy(Object key) {
        return isCopy(values.get(access.id(key)));
    }

    void dropCopies() {
        values.values().removeIf(CacheChanges::isCopy);
    }

    void dropVersions(Predicate<VersionCopy> isOlder) {
        values.values().removeIf(own -> own instanceof GuardedPut put && put.value.hasVersion(isOlder));
    }

    boolean hasVersions() {
        return values.values().stream()
                .anyMatch(own -> own instanceof GuardedPut put && put.value.hasVersion(_ -> true));
    }

    private static boolean isCopy(@Nullable Value own) {
        return own instanceof GuardedPut put && put.value.isCopy();
    }

    /** Notices the direct puts of other threads. */
    private void keepIfPutDirectly(Object id, @Nullable Removal removal) {
        if (removal != null
                && removal.key != null
                && removal.kind == Eviction.PRECAUTION
                && !values.containsKey(id)
                && mayBeDirectPut(id)) {
            keepStored(id);
        }
    }

    /** An outage must not keep the transaction from releasing its lock. */
    private boolean mayBeDirectPut(Object id) {
        try {
            return target.isDirectPut(access, id);
        } catch (CacheException e) {
            return true;
        }
    }

    private void keepDirectPuts() {
        if (target.hasDirectPuts()) {
            removals.forEach(this::keepIfPutDirectly);
        }
    }

    private boolean remove(@Nullable Object key, Eviction kind, long sequence) {
        Object id = key == null ? ALL : access.id(key);
        Removal before = removals.get(id);
        target.forgetDirectPut(access, key);
        boolean hadValue = key == null ? !values.isEmpty() : values.remove(id) != null;
        if (key == null) {
            values.clear();
            removals.clear();
            saved.forgetAll();
        } else if (!kind.isReservation()) {
            saved.forget(id);
        }
        if (key != null) {
            discardSpellings(key);
        }
        boolean isReserved = before != null && before.kind.isReservation() && !hadValue;
        removals.put(id, new Removal(key, Eviction.ANY_TIME, sequence)); // in case the store fails
        boolean existed = !isReserved && update.remove(key);
        removals.put(id, new Removal(key, kind, sequence));
        return existed || hadValue;
    }

    void put(Object key, Object value, PendingValue.Origin origin, long stamp, long sequence) {
        Object id = access.id(key);
        if (removalOf(id) == null || values.get(id) instanceof StoredPut) {
            var _ = remove(key, Eviction.ANY_TIME, sequence);
        } else {
            values.remove(id);
            discardSpellings(key);
            saved.forget(id);
            target.forgetDirectPut(access, key);
            removals.put(id, new Removal(key, Eviction.ANY_TIME, sequence));
            update.renew();
        }
        Function<Object, @Nullable Object> prepare =
                state -> origin == PendingValue.Origin.DIRECT_PUT ? state : target.prepare(access, key, state);
        if (access.writesThrough()) {
            access.callWriter(key, value); // it takes part in the transaction, and may store something else
            return;
        }
        Object prepared = prepare.apply(value);
        if (prepared != null) {
            target.recordResult(access, key, value);
            values.put(
                    id,
                    new GuardedPut(
                            new PendingValue(prepared, origin, access, contexts),
                            Math.max(stamp, startStamp),
                            prepare));
        }
    }

    void putAtCommit(Object key, Object value, long sequence) {
        target.recordDirectPut(access, key, value);
        discardSpellings(key);
        values.put(access.id(key), new DeferredPut(access.copyKey(key), value, sequence));
    }

    void recordStored(Object key) {
        Object id = access.id(key);
        if (removalOf(id) == null && !hasRemovedResults) {
            values.remove(id);
        } else {
            keepStored(id);
        }
    }

    private void keepStored(Object id) {
        values.put(id, new StoredPut());
        saved.forget(id);
        update.keep(id);
    }

    /** Keeps a loaded value until the commit, unless it may predate the transaction's own writes. Returns whether it did. */
    boolean retain(GuardedLoad.Start load, Object value, Predicate<Object> store) {
        Removal removal = removalOf(load.id());
        Value own = values.get(load.id());
        boolean mayBeStale = mayHaveEvictedEqualKey(load.key())
                || (removal != null && (removal.sequence > load.sequence() || removal.kind != Eviction.AFTER_WRITES));
        if (mayBeStale || (own != null && !(own instanceof Loaded)) || loadedBytes > MAX_LOADED_BYTES) {
            return false;
        }
        if (load.sourceStamp() == 0 && removal == null) {
            // At the commit, it could overwrite any eviction since the load.
            loadedBytes += LOAD_OVERHEAD_BYTES;
            unguardedKeys.add(access.copyKey(load.key()));
            hasStoredUnguarded = true;
            return store.test(value);
        }
        PendingValue.Origin origin =
                load.transaction().isReadOnly() ? PendingValue.Origin.READ_ONLY_LOAD : PendingValue.Origin.LOAD;
        PendingValue pending = new PendingValue(value, origin, access, contexts);
        loadedBytes += pending.bytes() + LOAD_OVERHEAD_BYTES;
        values.put(
                load.id(),
                new Loaded(
                        pending,
                        load.sourceStamp(),
                        Objects.requireNonNullElseGet(
                                load.isUnrefreshed(), () -> update.watch(load.id(), load.stamp())),
                        store,
                        System.nanoTime(),
                        access.ttlMillis()));
        update.renew();
        return true;
    }

    /** The transaction's writes can still follow such an eviction. */
    private boolean mayHaveEvictedEqualKey(Object key) {
        return !removals.isEmpty() && KeyConversions.hasSpellings(target, access, key);
    }

    /** Forgets the values that may belong to another spelling of the key. */
    private void discardSpellings(Object key) {
        if (KeyConversions.hasSpellings(target, access, key)) {
            values.values().removeIf(own -> own instanceof DeferredPut put ? key.equals(put.key) : own.value() != null);
            saved.forgetAll();
        }
    }

    /** Forgets the loads of a key, or of all, that the store would refuse. */
    void discardLoads(@Nullable Object key) {
        if (key == null) {
            values.values().removeIf(Loaded.class::isInstance);
        } else {
            values.computeIfPresent(access.id(key), (id, own) -> own instanceof Loaded ? null : own);
        }
    }

    /**
     * Forgets the values that a rollback to a savepoint may have made wrong; earlier objects may have been changed since. Returns the keys to evict: of
     * unguarded loads, and of dropped direct puts, each of which may have replaced an earlier one.
     */
    List<Object> rollBackTo(long sequence) {
        List<Object> dropped = new ArrayList<>(unguardedKeys);
        unguardedKeys.clear();
        values.values()
                .removeIf(own -> own instanceof DeferredPut put
                        ? put.sequence > sequence && dropped.add(put.key)
                        : !(own instanceof StoredPut));
        return dropped;
    }

    void beforeCommit() {
        values.values().stream().map(Value::value).filter(Objects::nonNull).forEach(PendingValue::beforeCommit);
    }

    void renew() {
        keepDirectPuts();
        update.renew();
    }

    List<Object> unguardedKeys() {
        return unguardedKeys;
    }

    /** Stays true after a rollback to a savepoint, whose evictions may have failed. */
    boolean hasStoredUnguarded() {
        return hasStoredUnguarded;
    }

    boolean hasRemovals() {
        return hasRemovedResults || !removals.isEmpty();
    }

    /** Returns the removed keys; null stands for all. */
    List<@Nullable Object> removedKeys() {
        List<@Nullable Object> keys = new ArrayList<>();
        (removals.containsKey(ALL) ? Map.of(ALL, removals.get(ALL)) : removals)
                .forEach((id, removal) -> keys.add(removal.key == null ? null : access.restoreKey(removal.key, id)));
        return keys;
    }

    /** Releases the removed keys, after a commit with their new values. */
    void release(boolean isCommitted) {
        if (!hasRemovals()) {
            return;
        }
        keepDirectPuts();
        if (isCommitted) {
            values.forEach((id, own) -> optionally(() -> fill(id, own)));
        }
        saved.restore();
        update.end(this::warnOfRejection);
        if (listenerFailure != null) {
            throw listenerFailure;
        }
    }

    /** Leaves the lock to expire. Without one, removes the keys again. */
    void abandon() {
        if (update.hasLock()) {
            update.abandon();
        } else {
            release(false);
        }
    }

    /** Lets another transaction lock the keys that this one has released. */
    void relockIn(CacheTransaction other) {
        removedKeys().forEach(key -> other.reserveResults(target, key));
        if (hasRemovedResults) {
            other.reserveResults(target, null);
        }
    }

    /** A load that follows the eviction of its key stays private: the flush may still have changed its row. */
    private void fill(Object id, Value own) {
        if (own instanceof GuardedPut put) {
            fill(id, put.value.toStore(put.prepare), put.stamp);
        } else if (own instanceof Loaded loaded
                && removals.containsKey(ALL)
                && !removals.containsKey(id)
                && update.hasLock()
                && !access.writesThrough()) {
            fill(id, loaded.toStore(access), loaded.stamp);
        }
    }

    private void fill(Object id, @Nullable Object value, long stamp) {
        if (value != null) {
            update.fill(id, value, stamp);
        }
    }

    /** Stores the values that need no lock, after a commit. */
    void publish(BiConsumer<Object, RuntimeException> onFailure) {
        values.forEach((id, own) -> {
            if (own instanceof DeferredPut put) {
                try {
                    var _ = target.putDirect(put.key, put.object);
                } catch (RuntimeException e) {
                    onFailure.accept(put.key, e);
                }
            } else if (own instanceof Loaded loaded && removalOf(id) == null) {
                optionally(() -> {
                    Object value = loaded.toStore(access);
                    var _ = value != null && loaded.store.test(value);
                });
            }
        });
    }

    private void optionally(Runnable caching) {
        try {
            caching.run();
        } catch (RuntimeException e) {
            warnOfRejection(e);
        }
    }

    private void warnOfRejection(RuntimeException failure) {
        if (!CacheFailures.isOutage(failure)
                && !CacheFailures.isStoreFull(failure)
                && !target.isUncacheable(null, failure)) {
            LOG.warn("A value of a committed transaction was not cached in '" + target.name() + "': "
                    + failure.getMessage());
        }
    }
}
