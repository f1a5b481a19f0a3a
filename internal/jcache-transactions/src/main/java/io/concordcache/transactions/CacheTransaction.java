package io.concordcache.transactions;

import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.spi.CacheAccess;
import io.concordcache.spi.ReadMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.integration.CacheWriterException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cache changes of one database transaction. A changed key is locked from its first change until the transaction ends, and values are
 * private until it commits. A null key stands for all entries. Thread-safe: an asynchronous result may arrive on another thread, and after the
 * end. Methods block for the store.
 */
public final class CacheTransaction {
    private static final Logger LOG = LoggerFactory.getLogger(CacheTransaction.class);

    /** What a transaction may do to its database. */
    public enum Mode {
        READ_WRITE,

        /** Its loads are shared at once, until it changes a cache or {@linkplain CacheTransaction#watchWrites may have written}. */
        READ_ONLY,

        /** The writes have been committed before the changes are made, so a failed change is not reported again. */
        COMMITTED
    }

    private enum State {
        ACTIVE,
        COMMITTED,
        ROLLED_BACK
    }

    /**
     * The transaction's own view of a key.
     *
     * @param value null for a miss
     * @param knownTypes those that earlier lookups have found the value to have, so that a hit need not visit its parts
     */
    public record Lookup(@Nullable Object value, Set<ValueType> knownTypes) {
        /** Returns the value, or null if a method of this type cannot return it. */
        public @Nullable Object valueOf(ValueType type) {
            if (value == null || !(knownTypes.contains(type) || type.admits(value, true))) {
                return null;
            }
            knownTypes.add(type);
            return value;
        }
    }

    private final Mode mode;
    private final PersistenceContexts contexts;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Cache<?, ?>, CacheChanges> caches = new LinkedHashMap<>();

    /** The changes that the store has not confirmed. The transaction bypasses their caches. */
    private final Set<TargetKey> unconfirmed = new LinkedHashSet<>();

    /** The caches whose results are outdated if the transaction commits. It bypasses them too. */
    private final Set<CacheTarget> outdated = new HashSet<>();

    /** The caches of {@link #hideResults}, once for each running method. */
    private final List<CacheTarget> hidden = new ArrayList<>(0);

    private final Set<String> bypassed = new HashSet<>();
    private final Set<TargetKey> reported = new HashSet<>();
    private final AtomicLong sequence = new AtomicLong();
    private final CompletableFuture<Boolean> completed = new CompletableFuture<>();
    private final LockRenewer renewer = new LockRenewer(completed, this::renew);
    private final BooleanSupplier hasSilentRollback;

    /** What to run, once, when a flush changes an entity. */
    private final List<Runnable> flushActions = new ArrayList<>(0);

    private boolean hasCopies;
    private boolean watchesFlushes;
    private volatile BooleanSupplier mayHaveWritten = () -> false;
    private volatile ReadMark began;
    private volatile State state = State.ACTIVE;
    private volatile boolean isEmpty = true;
    private boolean isInDoubt;

    /** The changes that the end has unlocked. The exception of a commit may arrive after its status. */
    private List<CacheChanges> released = List.of();

    CacheTransaction(ReadMark began, Mode mode, PersistenceContexts contexts) {
        this.contexts = contexts;
        this.began = began;
        this.mode = mode;
        this.hasSilentRollback = mode == Mode.COMMITTED ? () -> false : Providers.watchSilentRollbacks(began.nanos());
    }

    private <T extends @Nullable Object> T locked(Supplier<T> step) {
        lock.lock();
        try {
            return step.get();
        } finally {
            lock.unlock();
        }
    }

    private void runLocked(Runnable step) {
        var _ = locked(() -> {
            step.run();
            return true;
        });
    }

    public boolean hasEnded() {
        return state != State.ACTIVE;
    }

    /** Returns whether the transaction has neither changes nor values. */
    public boolean isEmpty() {
        return isEmpty;
    }

    /** Returns the number of changes so far, which identifies a savepoint. */
    public long sequence() {
        return sequence.get();
    }

    /** Returns whether what the transaction computes may reflect uncommitted writes. */
    boolean isPrivate() {
        return state != State.COMMITTED && (!isReadOnly() || mayHaveWritten.getAsBoolean());
    }

    /** Returns whether it is declared read-only, and has changed no cache. */
    boolean isReadOnly() {
        return mode == Mode.READ_ONLY && sequence.get() == 0;
    }

    /** Sets how a read-only transaction learns of writes, which not every database refuses. Any thread may run the test. */
    public void watchWrites(BooleanSupplier mayHaveWritten) {
        this.mayHaveWritten = mayHaveWritten;
    }

    CompletableFuture<Boolean> completed() {
        return completed;
    }

    /** Declares that the writes which it stands for have not begun yet. */
    void restartAt(ReadMark mark) {
        began = mark;
        runLocked(() -> caches.values().forEach(CacheChanges::restart));
    }

    /** Returns the age of the oldest data that the transaction may see. */
    long sourceAgeNanos() {
        return System.nanoTime() - began.nanos();
    }

    long sourceStamp(CacheAccess access) {
        return access.stamp(began, Duration.ZERO);
    }

    private CacheChanges changesOf(CacheTarget target, CacheAccess access) {
        isEmpty = false;
        return caches.computeIfAbsent(access.cache(), cache -> new CacheChanges(target, access, contexts));
    }

    /** Returns what this transaction finds for a key; null if that is what the cache has. */
    public @Nullable Lookup lookUp(Cache<?, ?> cache, Object key) {
        return isEmpty
                ? null
                : this.<@Nullable Lookup>locked(() -> {
                    followSilentRollback();
                    CacheChanges changes = caches.get(cache);
                    if (bypassed.contains(cache.getName()) || isHidden(cache.getName(), key)) {
                        return new Lookup(null, Set.of());
                    }
                    return changes == null || hasEnded() ? null : changes.lookUp(key);
                });
    }

    /** Makes the results of a cache miss in this transaction, until the returned action runs. Direct puts are still found. */
    Runnable hideResults(CacheTarget target) {
        runLocked(() -> {
            isEmpty = false;
            hidden.add(target);
        });
        return () -> runLocked(() -> hidden.remove(target));
    }

    private boolean isHidden(String cacheName, Object key) {
        return !hidden.isEmpty()
                && hidden.stream().anyMatch(target -> target.name().equals(cacheName) && target.mayBeResult(key));
    }

    /** Removes now, and keeps old values out until the end. Returns whether there was an entry. */
    public boolean evict(CacheTarget target, @Nullable Object key, Eviction kind) {
        return change(target, key, (changes, access) -> changes.evict(key, kind, sequence.get()));
    }

    /** Like {@link #evict} with {@link Eviction#RESERVATION}, for the key of an annotation. */
    void lock(CacheTarget target, @Nullable Object key) {
        target.applyAnnotation(key, () -> evict(target, key, Eviction.RESERVATION), () -> lock(target, null));
    }

    /** Like {@link #lock}, but never fails: the change itself will. */
    public void reserve(CacheTarget target, @Nullable Object key) {
        quietly(target, key, () -> lock(target, key));
    }

    /** Like {@link #lock}, for a change that may never follow. The key must be that of a result; for all entries, the direct puts stay. */
    void lockResults(CacheTarget target, @Nullable Object key) {
        if (key != null || !target.hasSoftLocks()) {
            target.applyAnnotation(
                    key, () -> evict(target, key, Eviction.PRECAUTION), () -> reserveResults(target, null));
        } else if (target.hasDirectPuts()) { // a failure is not deferred, because a clear would remove them too
            var _ = target.open(access -> locked(() -> !hasEnded() && removeResults(changesOf(target, access))));
        } else {
            var _ = change(target, null, (changes, access) -> removeResults(changes));
        }
    }

    private boolean removeResults(CacheChanges changes) {
        countChange();
        changes.removeResults();
        return true;
    }

    /** Like {@link #lockResults}, for any key. Never fails. */
    void reserveResults(CacheTarget target, @Nullable Object key) {
        if (target.mayBeResult(key)) {
            quietly(target, key, () -> lockResults(target, key));
        }
    }

    /** Like {@link #reserveResults} for all entries, unless the transaction rolls back. */
    void reserveResultsAtCommit(CacheTarget target) {
        runLocked(() -> {
            isEmpty = false;
            outdated.add(target);
            bypassed.add(target.name());
        });
    }

    private void quietly(CacheTarget target, @Nullable Object key, Runnable locking) {
        try {
            locking.run();
        } catch (RuntimeException e) {
            runLocked(() -> reported.remove(new TargetKey(target, key)));
            LOG.debug("A transaction proceeds without a soft lock", e);
        }
    }

    /** Makes the round trips of {@link #lockResults} for all caches at once. Never fails: that method repeats what is missing. */
    void lockConcurrently(List<ExpectedChange> expected, boolean isInTransaction) {
        runLocked(() -> {
            Set<CacheChanges> known = Set.copyOf(caches.values());
            Map<CacheChanges, List<ExpectedChange>> byCache = new LinkedHashMap<>();
            for (ExpectedChange each : hasEnded() ? List.<ExpectedChange>of() : expected) {
                countChange();
                CacheTarget target = each.target();
                attempt(() -> target.open(
                        access -> byCache.computeIfAbsent(changesOf(target, access), changes -> new ArrayList<>())
                                .add(each)));
            }
            Set<CacheChanges> closed = ConcurrentHashMap.newKeySet();
            Concurrently.forEach(
                    List.copyOf(byCache.entrySet()),
                    cache -> attempt(() -> {
                        try {
                            cache.getKey().lockAhead(cache.getValue(), isInTransaction, sequence.get());
                        } catch (IllegalStateException e) {
                            closed.add(cache.getKey());
                        }
                    }));
            closed.removeAll(known);
            caches.values().removeAll(closed); // their end would remove the values of the reopened caches
        });
    }

    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.debug("A step for a soft lock has failed", e);
        }
    }

    /** Turns an eviction into a precaution, so that the end of the transaction leaves the direct puts that follow it. */
    void spareLaterDirectPuts(CacheTarget target, @Nullable Object key) {
        forChangesIn(target, changes -> changes.spareLaterDirectPuts(key));
    }

    /** Lets an entry that a precaution has removed come back at the end. Does nothing for all entries. */
    void restore(CacheTarget target, @Nullable Object key) {
        if (key != null) {
            forChangesIn(target, changes -> changes.markUnchanged(key));
        }
    }

    /** Keeps the value of an annotation's put from being stored. */
    void dropValue(CacheTarget target, @Nullable Object key) {
        if (key != null) {
            forChangesIn(target, changes -> changes.dropValue(key));
        }
    }

    /** Keeps all values from being stored. */
    void dropValues() {
        runLocked(() -> caches.values().forEach(CacheChanges::dropValues));
    }

    /** Keeps the puts from being stored that may have {@linkplain PendingValue#isCopy copied} the earlier state of an entity. */
    void dropCopies() {
        runLocked(() -> {
            hasCopies = false;
            caches.values().forEach(CacheChanges::dropCopies);
        });
    }

    /** See {@link PersistenceContexts#findOlderCopies}. Call on the transaction's thread. */
    Predicate<VersionCopy> findOlderCopies() {
        return contexts.findOlderCopies();
    }

    /** Keeps the puts of DTOs with such a version from being stored. */
    void dropVersions(Predicate<VersionCopy> isOlder) {
        runLocked(() -> caches.values().forEach(changes -> changes.dropVersions(isOlder)));
    }

    /** Runs the action if a later flush changes an entity. Call on the transaction's thread. */
    void onFlushedChange(Runnable action) {
        runLocked(() -> {
            flushActions.add(action);
            watchFlushes();
        });
    }

    private void watchFlushes() {
        watchesFlushes = watchesFlushes
                || contexts.watchFlushes(
                        () -> locked(() -> !hasEnded() && (hasCopies || !flushActions.isEmpty())),
                        () -> runLocked(() -> {
                            dropCopies();
                            flushActions.forEach(Runnable::run);
                            flushActions.clear();
                        }),
                        completed);
    }

    private void forChangesIn(CacheTarget target, Consumer<CacheChanges> step) {
        runLocked(() -> caches.values().stream()
                .filter(changes -> changes.target().name().equals(target.name()))
                .forEach(changes -> attempt(() -> step.accept(changes)))); // a key that cannot be stored has no entry
    }

    boolean hasChangesIn(CacheTarget target) {
        return locked(() -> changesIn(target).stream().anyMatch(CacheChanges::hasRemovals));
    }

    /** Removes now, and stores the {@linkplain PendingValue value} after the commit, unless somebody else has changed the key since the transaction began. */
    public void put(CacheTarget target, Object key, Object value) {
        put(target, key, value, PendingValue.Origin.ANNOTATION_PUT);
    }

    /** Like {@link #put}, but a later change of the value does not drop it. */
    public void putDirect(CacheTarget target, Object key, Object value) {
        put(target, key, value, PendingValue.Origin.DIRECT_PUT);
    }

    private void put(CacheTarget target, Object key, Object value, PendingValue.Origin origin) {
        var _ = change(target, key, (changes, access) -> {
            changes.put(key, value, origin, sourceStamp(access), sequence.get());
            if (mode != Mode.COMMITTED && changes.hasCopy(key)) {
                hasCopies = true;
                watchFlushes();
            }
            return true;
        });
    }

    /** Stores the object after the commit, whatever others do. Until then, and after a rollback, they find the old value. */
    public void putAtCommit(CacheTarget target, Object key, Object value) {
        var _ = change(target, key, (changes, access) -> {
            changes.putAtCommit(key, value, sequence.get());
            return true;
        });
    }

    /** Runs a put that stores its value for all, and returns whether it did. The transaction's earlier changes do not undo it. */
    boolean storeNow(CacheTarget target, Object key, BooleanSupplier put) {
        return locked(
                () -> { // so that a renewal does not remove it
                    boolean isStored = put.getAsBoolean();
                    if (isStored) {
                        changesIn(target).forEach(changes -> changes.recordStored(key));
                    }
                    return isStored;
                });
    }

    private List<CacheChanges> changesIn(CacheTarget target) {
        return caches.values().stream()
                .filter(changes -> changes.target().equals(target))
                .toList();
    }

    /** Takes over the locks that another transaction has in some caches, with its values, so that the two do not refuse each other's. */
    void adopt(CacheTransaction from, Predicate<CacheTarget> isAdopted) {
        runLocked(() -> from.runLocked(() -> {
            if (from.caches
                    .entrySet()
                    .removeIf(each -> isAdopted.test(each.getValue().target())
                            && each.getValue().hasRemovals()
                            && caches.putIfAbsent(each.getKey(), each.getValue()) == null)) {
                isEmpty = false;
                countChange();
                sequence.accumulateAndGet(from.sequence(), Math::max);
            }
        }));
    }

    private boolean change(CacheTarget target, @Nullable Object key, BiPredicate<CacheChanges, CacheAccess> change) {
        return locked(() -> {
            if (hasEnded()) {
                CacheTransaction late = new CacheTransaction(began, Mode.COMMITTED, contexts);
                try {
                    return late.change(target, key, change);
                } finally {
                    var _ = late.complete(state == State.COMMITTED);
                }
            }
            countChange();
            TargetKey slot = new TargetKey(target, key);
            AtomicReference<@Nullable CacheAccess> opened = new AtomicReference<>();
            try {
                Boolean result = target.change(key, access -> {
                    opened.set(access);
                    boolean isNew = !caches.containsKey(access.cache());
                    try {
                        return change.test(changesOf(target, access), access);
                    } catch (IllegalStateException e) {
                        if (isNew) { // it is closed, and its end would remove the value from the reopened cache
                            caches.remove(access.cache());
                        }
                        throw e;
                    }
                });
                if (result == null) {
                    addUnconfirmed(slot); // the cache may be created before the commit
                }
                return Objects.equals(result, true);
            } catch (RuntimeException e) {
                CacheAccess access = opened.get();
                if (access != null && key != null) {
                    slot = new TargetKey(target, access.copyKey(key)); // it is retried after its call
                }
                if (CacheFailures.isOutage(e) || CacheFailures.isStoreFull(e) || e instanceof CacheWriterException) {
                    addUnconfirmed(slot);
                }
                reported.add(slot);
                throw e;
            }
        });
    }

    private void countChange() {
        if (sequence.incrementAndGet() == 1) {
            renewer.start();
        }
    }

    private void addUnconfirmed(TargetKey slot) {
        isEmpty = false;
        unconfirmed.add(slot);
        bypassed.add(slot.target().name());
    }

    /** Stores a loaded value now, at the commit, or never. Returns false if it is known not to be stored. */
    boolean store(GuardedLoad.Start load, Object value, Predicate<Object> store) {
        Boolean isRetained = this.<@Nullable Boolean>locked(() -> isPrivate()
                ? (Boolean) (!hasEnded()
                        && !bypassed.contains(load.target().name())
                        && changesOf(load.target(), load.access()).retain(load, value, store))
                : null);
        return isRetained == null ? store.test(value) : isRetained;
    }

    void discardLoads(CacheTarget target, @Nullable Object key) {
        forChangesIn(target, changes -> changes.discardLoads(key));
    }

    /** Follows a rollback to the savepoint with this {@link #sequence}. */
    public void rollBackTo(long savepoint) {
        runLocked(() -> List.copyOf(caches.values())
                .forEach(changes -> changes.rollBackTo(savepoint).forEach(key -> reserve(changes.target(), key))));
    }

    /** Its extent is unknown, and PostgreSQL also discards what follows a failed statement. So later values are dropped too. */
    private void followSilentRollback() {
        if (!hasEnded() && hasSilentRollback.getAsBoolean()) {
            rollBackTo(Long.MAX_VALUE);
        }
    }

    /** Asks which entities of its values are managed, while their persistence contexts are open. */
    void inspectEntities() {
        runLocked(() -> {
            if (caches.values().stream().anyMatch(CacheChanges::hasVersions)) {
                dropVersions(findOlderCopies());
            }
            caches.values().forEach(CacheChanges::beforeCommit);
        });
    }

    /** Makes sure that the locks are held during the commit, as far as the store is available. Never fails. */
    void prepare() {
        runLocked(() -> List.copyOf(unconfirmed).forEach(slot -> reserve(slot.target(), slot.key())));
        runLocked(() -> outdated.forEach(target -> reserveResults(target, null)));
        renew();
    }

    /** See {@link LockRenewer#renewWhile}. */
    void renewWhile(BooleanSupplier isRunning) {
        renewer.renewWhile(isRunning);
    }

    void renew() {
        runLocked(() -> caches.values().forEach(changes -> attempt(changes::renew)));
    }

    /** Leaves the locks to expire, because the database may still commit. After the end, removes and locks the keys again. Never fails. */
    void markInDoubt() {
        runLocked(() -> {
            if (!isInDoubt && hasEnded()) {
                CacheTransaction again = new CacheTransaction(began, Mode.COMMITTED, contexts);
                again.markInDoubt();
                boolean wasInterrupted = Thread.interrupted();
                released.forEach(changes -> changes.relockIn(again));
                var _ = again.complete(false);
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
            isInDoubt = true;
        });
    }

    /**
     * Releases the locks and, after a commit, stores the values. A second call does nothing.
     *
     * @return the first failure that the application does not tolerate, which has been logged; null if there is none
     */
    public @Nullable RuntimeException complete(boolean isCommitted) {
        boolean wasInterrupted = Thread.interrupted();
        lock.lock();
        try {
            if (hasEnded()) {
                return null;
            }
            if (isCommitted) {
                followSilentRollback();
                // In case the commit was not announced.
                outdated.forEach(target -> reserveResults(target, null));
            }
            state = isCommitted ? State.COMMITTED : State.ROLLED_BACK;
            if (isEmpty) {
                return null;
            }
            boolean isUndone = !isCommitted && leavesNothingAfterRollback();
            return report(finish(isCommitted), isUndone);
        } finally {
            lock.unlock();
            completed.complete(isCommitted);
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean leavesNothingAfterRollback() {
        return !isInDoubt
                && mode != Mode.COMMITTED
                && caches.values().stream().noneMatch(CacheChanges::hasStoredUnguarded);
    }

    /** Returns the failures. The values of a database transaction stay on its thread, because they may be its entities. */
    private Map<CacheChanges, RuntimeException> release(boolean isCommitted) {
        Map<CacheChanges, RuntimeException> failures = new ConcurrentHashMap<>();
        Consumer<CacheChanges> release = changes -> {
            try {
                if (isInDoubt) {
                    changes.abandon();
                } else {
                    changes.release(isCommitted);
                }
            } catch (RuntimeException e) {
                failures.put(changes, e);
            }
        };
        if (mode == Mode.COMMITTED) {
            Concurrently.forEach(List.copyOf(caches.values()), release);
        } else {
            caches.values().forEach(release);
        }
        return failures;
    }

    private Map<TargetKey, RuntimeException> finish(boolean isCommitted) {
        Map<CacheChanges, RuntimeException> unreleased = release(isCommitted);
        Map<TargetKey, RuntimeException> failures = new LinkedHashMap<>();
        for (CacheChanges changes : caches.values()) {
            if (!isCommitted) {
                changes.unguardedKeys().forEach(key -> unconfirmed.add(new TargetKey(changes.target(), key)));
            }
            RuntimeException e = unreleased.get(changes);
            if (e instanceof CacheEntryListenerException) {
                List<@Nullable Object> keys = changes.removedKeys();
                failures.put(new TargetKey(changes.target(), keys.isEmpty() ? null : keys.get(0)), e);
            } else if (e != null) {
                // The removals succeed, for example in a reopened cache, or are deferred.
                changes.removedKeys().forEach(key -> unconfirmed.add(new TargetKey(changes.target(), key)));
            }
        }
        for (TargetKey slot : unconfirmed) {
            try {
                slot.target().invalidate(slot.key());
            } catch (RuntimeException e) {
                failures.put(slot, e);
            }
        }
        if (isCommitted) {
            caches.values()
                    .forEach(changes ->
                            changes.publish((key, e) -> failures.put(new TargetKey(changes.target(), key), e)));
        }
        released = List.copyOf(caches.values());
        caches.clear();
        return failures;
    }

    /** @param isUndone whether the old entries are still right, so that an outage leaves nothing stale */
    private @Nullable RuntimeException report(Map<TargetKey, RuntimeException> failures, boolean isUndone) {
        RuntimeException first = null;
        for (Map.Entry<TargetKey, RuntimeException> failure : failures.entrySet()) {
            TargetKey slot = failure.getKey();
            try {
                if (mode != Mode.COMMITTED || !reported.contains(slot)) {
                    slot.target().report(slot.key(), failure.getValue());
                }
            } catch (RuntimeException e) {
                if (first == null) {
                    first = e;
                    String message = "The cache '" + slot.target().name()
                            + "' could not be updated after a transaction ended, and may hold a stale entry"
                            + (CacheFailures.isOutage(e) ? " until a retry removes it" : "; clear it");
                    if (isUndone && CacheFailures.isOutage(e)) {
                        LOG.debug(message, e);
                    } else {
                        LOG.error(message, e);
                    }
                }
            }
        }
        return first;
    }
}
