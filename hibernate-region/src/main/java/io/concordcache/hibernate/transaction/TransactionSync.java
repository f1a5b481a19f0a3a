package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.core.Slot;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.hibernate.SessionEventListener;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.spi.CacheTransactionSynchronization;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one session's soft locks and the start time of its transaction. Confined to the session's thread.
 *
 * <p>Locks matter only from the commit on, so those of a stateful session are deferred: one command acquires them all
 * in {@link #transactionCompleting}, and one releases them in {@link #transactionCompleted}. Hibernate does not call
 * the former for a stateless session, a session that shares another's transaction, or a session without a transaction;
 * these acquire each lock immediately.
 */
public final class TransactionSync implements CacheTransactionSynchronization {
    private final SharedSessionContractImplementor session;
    private final StoreConnection store;
    private final TransactionLock lock;
    private final Map<LockTarget, Optional<Bytes>> items = new LinkedHashMap<>();
    /** The state of entities that the transaction inserted, then refreshed, and has not changed since. */
    private final Map<LockTarget, Bytes> refreshed = new HashMap<>();

    private final Set<RegionHandle> wholeRegions = new LinkedHashSet<>();
    private final Set<LockTarget> spaces = new LinkedHashSet<>();
    /** The spaces for which Hibernate has made the first of its two calls. */
    private final Set<LockTarget> reportedSpaces = new HashSet<>();
    /** Without a transaction: the locked keys whose change Hibernate has not yet reported as finished. */
    private final Set<LockTarget> unfinished = new HashSet<>();

    /** Created on first use. */
    private @Nullable SessionReads reads;

    private final SharedTransaction.JtaRegistry<TransactionSync> jtaTransactions;
    private SharedTransaction<TransactionSync> own;
    /** Whether the session owns its transaction, so that Hibernate reports its completion. */
    private boolean ownsTransaction;
    /** Whether locks are deferred to {@link #transactionCompleting}. */
    private boolean defersLocks;

    /** Whether a statement has changed cached data. Hibernate also locks entries for a refresh or a pessimistic lock. */
    private boolean hasWritten;

    /** Set while {@link #lockForStatement} collects locks. */
    private @Nullable LockRequest collected;

    private @Nullable DeferredLoads deferredLoads;
    private @Nullable String nativeSql;
    private boolean isRegistered;
    private boolean observesFlushes;

    public TransactionSync(
            SharedSessionContractImplementor session,
            StoreConnection store,
            SharedTransaction.JtaRegistry<TransactionSync> jtaTransactions) {
        this.session = session;
        this.store = store;
        this.lock = new TransactionLock(session, store, this::allLocks, wholeRegions);
        this.jtaTransactions = jtaTransactions;
        this.own = new SharedTransaction<>(store.now());
    }

    public static TransactionSync of(SharedSessionContractImplementor session) {
        return (TransactionSync) session.getCacheTransactionSynchronization();
    }

    /** Returns this session's transaction or, for a child session, that of the connection's owner. */
    private SharedTransaction<TransactionSync> shared() {
        JdbcCoordinator jdbc = session.getJdbcCoordinator(); // null while the session is being constructed
        return jdbc != null
                        && jdbc.getJdbcSessionOwner() instanceof SharedSessionContractImplementor owner
                        && owner != session
                ? of(owner).shared()
                : own;
    }

    @Override
    public long getCachingTimestamp() {
        return shared().startTimestamp();
    }

    @Override
    public void transactionJoined() {
        if (lock.needsRelease()) {
            complete(true); // earlier work whose completion was never reported
        }
        resetReads();
        deferredLoads = null;
        own = jtaTransactions.join(session, store::now);
        ownsTransaction = isStateful();
        defersLocks = ownsTransaction;
    }

    @Override
    public void transactionCompleting() {
        defersLocks = false; // later changes miss the batch and must lock immediately
        if (ownsTransaction && deferredLoads != null) {
            deferredLoads.beforeCompletion();
        }
        if (hasWritten && hasChanged()) {
            lock.acquireOrProceed(allLocks());
        } else if (hasChanged() && !lock.tryAcquire()) {
            complete(false);
        }
    }

    private LockRequest allLocks() {
        List<LockTarget> places = new ArrayList<>(items.keySet());
        places.addAll(spaces);
        return new LockRequest(places, wholeRegions);
    }

    /** Returns the native query whose rows Hibernate may be reading, or null if it reads those of its own SQL. */
    public @Nullable String nativeSql() {
        return nativeSql;
    }

    public void setNativeSql(@Nullable String sql) {
        nativeSql = sql;
    }

    /** Records a write of cached data, also one that needs no lock: the session must not cache its uncommitted inserts. */
    public void recordWrite() {
        hasWritten = true;
        shared().addWriter(this);
    }

    /**
     * Takes the locks that {@code locking} requests for one statement, with one command at most.
     *
     * @return what to run after the statement: without a transaction, it releases the locks unless Hibernate holds others
     */
    public Runnable lockForStatement(Runnable locking) {
        if (defersLocks) {
            locking.run();
            return () -> {};
        }
        if (isLeftOver()) {
            complete(true);
        }
        boolean wasIdle = !hasChanged();
        LockRequest locks = new LockRequest(new ArrayList<>(), new LinkedHashSet<>());
        collected = locks;
        try {
            locking.run();
            if (!locks.keys().isEmpty() || !locks.wholeRegions().isEmpty()) {
                lock.acquireOrProceed(locks);
            }
            if (hasWritten) {
                registerForCompletion();
            }
        } catch (RuntimeException e) {
            revert(() -> {
                locks.keys().forEach(items::remove);
                locks.keys().forEach(spaces::remove);
                wholeRegions.removeAll(locks.wholeRegions());
            });
            throw e;
        } finally {
            collected = null;
        }
        return wasIdle && !ownsTransaction && !isRegistered ? () -> complete(true) : () -> {};
    }

    /** Without a transaction, releases the locks of statements when the flush ends, unless Hibernate holds others. */
    public void releaseAfterFlush() {
        if (ownsTransaction || observesFlushes) {
            return;
        }
        observesFlushes = true;
        session.getEventListenerManager().addListener(new SessionEventListener() {
            @Override
            public void flushEnd(int entities, int collections) {
                if (!ownsTransaction && !isRegistered && unfinished.isEmpty() && reportedSpaces.isEmpty()) {
                    complete(true);
                }
            }
        });
    }

    /** Returns whether a stateless session without a transaction still has the lock of an earlier write, which may expire during the next. */
    private boolean isLeftOver() {
        return !isStateful() && !isRegistered && lock.isHalfExpired();
    }

    @Override
    public void transactionCompleted(boolean successful) {
        complete(successful);
        if (ownsTransaction && deferredLoads != null) {
            deferredLoads.afterCompletion(successful ? Status.STATUS_COMMITTED : Status.STATUS_ROLLEDBACK);
            deferredLoads = null;
        }
        ownsTransaction = false;
        defersLocks = false;
        resetReads();
    }

    private boolean hasChanged() {
        return !items.isEmpty() || !wholeRegions.isEmpty() || !spaces.isEmpty();
    }

    /** Avoids Hibernate's own {@code isEventSource} check, which joins the transaction; a join may be in progress. */
    private boolean isStateful() {
        return session instanceof EventSource;
    }

    /**
     * Returns whether the session sees the rows of all tenants. Its keys contain its own tenant id, so they do not
     * identify the entries that it reads and writes. Hibernate 7.4 also locks the owning tenant's keys; 6.6 does not.
     */
    public boolean isRootTenant() {
        CurrentTenantIdentifierResolver<Object> resolver = session.getFactory().getCurrentTenantIdentifierResolver();
        return resolver != null && resolver.isRoot(session.getTenantIdentifierValue());
    }

    private boolean isClosed() {
        return !session.isOpenOrWaitingForAutoClose();
    }

    /** Returns whether the transaction has uncommitted changes, which its reads may include. */
    public boolean hasPending() {
        return shared().hasWriters();
    }

    public SessionReads reads() {
        if (reads == null) {
            reads = new SessionReads(store.loads(), () -> ownsTransaction);
        }
        return reads;
    }

    /** Sends a loaded value when the transaction has committed, or without one at once. Returns false if it was dropped. */
    public boolean sendAfterCommit(Bytes value, BooleanSupplier send) {
        if (!session.isTransactionInProgress()) {
            return !DeferredLoads.mayBeInUnjoinedTransaction(session) && send.getAsBoolean();
        }
        DeferredLoads loads = deferredLoads;
        if (loads == null || loads.hasEnded()) {
            loads = new DeferredLoads(session);
            deferredLoads = loads;
            if (!ownsTransaction) {
                session.getTransactionCoordinator().getLocalSynchronizations().registerSynchronization(loads);
            }
        }
        return loads.add(value, () -> {
            var unused = send.getAsBoolean();
        });
    }

    /** See {@link RegionReads#takeArrival}. */
    public boolean takeArrival(RegionHandle region, Bytes key) {
        return reads != null && reads.of(region).takeArrival(key);
    }

    private void resetReads() {
        if (reads != null) {
            reads.reset();
        }
    }

    public boolean isPending(RegionHandle region, Bytes key) {
        SharedTransaction<TransactionSync> shared = shared();
        if (!shared.hasWriters()) {
            return false;
        }
        LockTarget place = new LockTarget(region, key);
        return shared.findWriter(each -> each.wholeRegions.contains(region) || each.items.containsKey(place)) != null;
    }

    public boolean isSpacePending(RegionHandle timestamps, Bytes space) {
        LockTarget place = new LockTarget(timestamps, space);
        return hasPending() && shared().findWriter(each -> each.spaces.contains(place)) != null;
    }

    public void lock(RegionHandle region, Bytes key) {
        if (!mayWrite()) {
            // A refresh outside a transaction, whose completion is never reported.
            try {
                region.invalidate(key);
            } catch (CacheException e) {
                store.clearLater(Set.of(region));
            }
            return;
        }
        LockTarget place = new LockTarget(region, key);
        refreshed.remove(place);
        shared().addWriter(this);
        if (items.putIfAbsent(place, Optional.empty()) == null && !defersLocks) {
            lockNow(place);
        }
    }

    /** Returns false for a stateful session without a transaction, which locks only to refresh. */
    public boolean mayWrite() {
        return session.isTransactionInProgress()
                || !session.isEventSource()
                || session.getFactory().getSessionFactoryOptions().isAllowOutOfTransactionUpdateOperations();
    }

    public void lockAll(RegionHandle region) {
        shared().addWriter(this);
        if (!wholeRegions.add(region) || defersLocks) {
            return;
        }
        if (collected != null) {
            collected.wholeRegions().add(region);
        } else {
            try {
                lock.acquireOrProceed(new LockRequest(List.of(), Set.of(region)));
            } catch (CacheException e) {
                revert(() -> wholeRegions.remove(region));
                throw e;
            }
            registerForCompletion();
        }
    }

    /**
     * Marks a query space as changed. Called once before and once after the change. Without a transaction, a space that
     * is reported only once stays locked until the lock expires.
     */
    public void markSpaceChanged(RegionHandle timestamps, Bytes space) {
        LockTarget place = new LockTarget(timestamps, space);
        if (reportedSpaces.contains(place)) {
            finishChange(place);
            return;
        }
        lockSpace(timestamps, space);
        reportedSpaces.add(place);
        if (!ownsTransaction && !isRegistered) {
            unfinished.add(place);
        }
    }

    public void lockSpace(RegionHandle timestamps, Bytes space) {
        LockTarget place = new LockTarget(timestamps, space);
        recordWrite();
        if (spaces.add(place) && !defersLocks) {
            lockNow(place);
        }
    }

    private void lockNow(LockTarget place) {
        if (collected != null) {
            collected.keys().add(place);
            return;
        }
        try {
            lock.acquireOrProceed(new LockRequest(List.of(place), Set.of()));
        } catch (CacheException e) {
            revert(() -> {
                items.remove(place);
                spaces.remove(place);
            });
            throw e;
        }
        registerForCompletion();
        if (!ownsTransaction && !isRegistered) {
            unfinished.add(place);
        }
    }

    /** Reverts a rejected change, so that the session requests the lock again if it retries. */
    private void revert(Runnable removal) {
        removal.run();
        if (!hasChanged() && !isRegistered) {
            shared().removeWriter(this);
        }
    }

    /**
     * Records the value to cache when the key is unlocked, or null for none, and returns whether it may be cached.
     * Hibernate also reports a child session's writes to its parent.
     */
    public boolean fill(RegionHandle region, Bytes key, @Nullable Bytes value) {
        LockTarget place = new LockTarget(region, key);
        if (!items.containsKey(place)) {
            TransactionSync holder = shared().findWriter(each -> each.items.containsKey(place));
            return holder != null && holder.fill(region, key, value);
        }
        Bytes last = refreshed.getOrDefault(place, value);
        boolean locked = items.computeIfPresent(place, (same, before) -> Optional.ofNullable(last)) != null;
        finishChange(place);
        return locked && last != null;
    }

    /**
     * Records the refreshed state of an entity that this transaction inserted. It is cached unless the entity changes
     * again.
     */
    public void recordRefresh(RegionHandle region, Bytes key, Bytes value) {
        LockTarget place = new LockTarget(region, key);
        if (items.containsKey(place)) {
            refreshed.put(place, value);
        }
    }

    /** Marks the change of a key as finished, and discards any value that the transaction wrote to it earlier. */
    public void release(RegionHandle region, Bytes key) {
        LockTarget place = new LockTarget(region, key);
        items.computeIfPresent(place, (same, before) -> Optional.ofNullable(refreshed.get(place)));
        finishChange(place);
    }

    private void finishChange(LockTarget place) {
        if (unfinished.remove(place) && unfinished.isEmpty()) {
            complete(true);
        }
    }

    /** Arranges to release the locks when a transaction that this session does not own completes. */
    private void registerForCompletion() {
        if (ownsTransaction || isRegistered || !session.isTransactionInProgress()) {
            return;
        }
        session.getTransactionCoordinator().getLocalSynchronizations().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                // the locks are already held
            }

            @Override
            public void afterCompletion(int status) {
                isRegistered = false;
                if (isStateful() && !isClosed()) {
                    return; // Hibernate notifies this session itself, after reporting its writes
                }
                complete(status == Status.STATUS_COMMITTED);
            }
        });
        isRegistered = true;
    }

    private void complete(boolean successful) {
        LockId held = lock.heldId();
        if (held != null) {
            List<StoreConnection.WrittenValue> written = new ArrayList<>();
            if (successful) {
                items.forEach((place, value) -> {
                    if (value.isPresent() && place.region().isOpen() && !wholeRegions.contains(place.region())) {
                        Slot slot = place.region().slot(place.key());
                        written.add(
                                new StoreConnection.WrittenValue(place.region(), new Command.Fill(slot, value.get())));
                    }
                });
            }
            store.unlock(
                    held,
                    written,
                    spaces.stream()
                            .filter(place -> place.region().isOpen())
                            .map(place -> place.region().slot(place.key()))
                            .toList(),
                    allLocks().regions());
        }
        lock.reset();
        items.clear();
        refreshed.clear();
        wholeRegions.clear();
        spaces.clear();
        reportedSpaces.clear();
        hasWritten = false;
        unfinished.clear();
        shared().removeWriter(this);
    }
}
