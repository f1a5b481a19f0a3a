package io.concordcache.hibernate;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.core.Slot;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
final class TransactionSync implements CacheTransactionSynchronization {
    private record Place(RegionHandle region, Bytes key) {}

    private final SharedSessionContractImplementor session;
    private final RegionStore store;
    private final Map<Place, Optional<Bytes>> items = new LinkedHashMap<>();
    /** The state of entities that the transaction inserted, then refreshed, and has not changed since. */
    private final Map<Place, Bytes> refreshed = new HashMap<>();

    private final Set<RegionHandle> whole = new LinkedHashSet<>();
    private final Set<Place> spaces = new LinkedHashSet<>();
    /** Without a transaction: the locked keys whose change Hibernate has not yet reported as finished. */
    private final Set<Place> open = new HashSet<>();

    /** The regions whose record of sent loads this transaction has verified. */
    private final Set<RegionHandle> checked = new HashSet<>();

    /**
     * Set once the transaction continues without a lock because the store was unavailable. No further locks are
     * acquired.
     */
    private RegionRecovery.@Nullable UnlockedWrite unlocked;

    private final SharedTransaction.OfJta<TransactionSync> jtaTransactions;
    private SharedTransaction<TransactionSync> own;
    /** Whether the session owns its transaction, so that Hibernate reports its completion. */
    private boolean leads;
    /** Whether locks are deferred to {@link #transactionCompleting}. */
    private boolean collects;

    private boolean hearsOfTheEnd;
    private @Nullable LockId lock;

    TransactionSync(SharedSessionContractImplementor session, RegionStore store, SharedTransaction.OfJta<TransactionSync> jtaTransactions) {
        this.session = session;
        this.store = store;
        this.jtaTransactions = jtaTransactions;
        this.own = new SharedTransaction<>(store.now());
    }

    static TransactionSync of(SharedSessionContractImplementor session) {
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
        return shared().began();
    }

    @Override
    public void transactionJoined() {
        if (lock != null || unlocked != null) {
            end(true); // earlier work whose completion was never reported
        }
        checked.clear();
        own = jtaTransactions.joined(session, store::now);
        leads = isOrdinary();
        collects = leads;
    }

    @Override
    public void transactionCompleting() {
        collects = false; // later changes miss the batch and must lock immediately
        if (hasChanged()) {
            List<Place> places = new ArrayList<>(items.keySet());
            places.addAll(spaces);
            take(places, whole);
        }
    }

    @Override
    public void transactionCompleted(boolean successful) {
        end(successful);
        leads = false;
        collects = false;
    }

    private boolean hasChanged() {
        return !items.isEmpty() || !whole.isEmpty() || !spaces.isEmpty();
    }

    /** Avoids Hibernate's own {@code isEventSource} check, which joins the transaction; a join may be in progress. */
    private boolean isOrdinary() {
        return session instanceof EventSource;
    }

    /**
     * Returns whether the session sees the rows of all tenants. Its keys contain its own tenant id, so they do not
     * identify the entries that it reads and writes. Hibernate 7.4 also locks the owning tenant's keys; 6.6 does not.
     */
    boolean isOfAllTenants() {
        CurrentTenantIdentifierResolver<Object> resolver = session.getFactory().getCurrentTenantIdentifierResolver();
        return resolver != null && resolver.isRoot(session.getTenantIdentifierValue());
    }

    private boolean isClosed() {
        return !session.isOpenOrWaitingForAutoClose();
    }

    /** Returns whether the transaction has uncommitted changes, which its reads may include. */
    boolean hasPending() {
        return shared().hasChanged();
    }

    /** Returns true once per region and transaction. */
    boolean isFirstCheckOf(RegionHandle region) {
        return checked.add(region);
    }

    boolean isPending(RegionHandle region, Bytes key) {
        SharedTransaction<TransactionSync> shared = shared();
        if (!shared.hasChanged()) {
            return false;
        }
        Place place = new Place(region, key);
        return shared.changedBy(each -> each.whole.contains(region) || each.items.containsKey(place)) != null;
    }

    boolean isSpacePending(RegionHandle timestamps, Bytes space) {
        Place place = new Place(timestamps, space);
        return shared().changedBy(each -> each.spaces.contains(place)) != null;
    }

    void lock(RegionHandle region, Bytes key) {
        if (!mayWrite()) {
            // A refresh outside a transaction, whose completion is never reported.
            region.invalidate(key);
            return;
        }
        Place place = new Place(region, key);
        refreshed.remove(place);
        shared().changes(this);
        if (items.putIfAbsent(place, Optional.empty()) == null && !collects) {
            takeNow(place);
        }
    }

    private boolean mayWrite() {
        return session.isTransactionInProgress()
                || !session.isEventSource()
                || session.getFactory().getSessionFactoryOptions().isAllowOutOfTransactionUpdateOperations();
    }

    void lockAll(RegionHandle region) {
        shared().changes(this);
        if (whole.add(region) && !collects) {
            try {
                take(List.of(), Set.of(region));
            } catch (CacheException e) {
                forget(() -> whole.remove(region));
                throw e;
            }
            awaitEnd();
        }
    }

    /**
     * Marks a query space as changed. Called once before and once after the change. Without a transaction, a space that
     * is reported only once stays locked until the lock expires.
     */
    void touch(RegionHandle timestamps, Bytes space) {
        Place place = new Place(timestamps, space);
        shared().changes(this);
        if (!spaces.add(place)) {
            settle(place);
        } else if (!collects) {
            takeNow(place);
        }
    }

    private void takeNow(Place place) {
        try {
            take(List.of(place), Set.of());
        } catch (CacheException e) {
            forget(() -> {
                items.remove(place);
                spaces.remove(place);
            });
            throw e;
        }
        awaitEnd();
        if (!leads && !hearsOfTheEnd) {
            open.add(place);
        }
    }

    /** Reverts a rejected change, so that the session requests the lock again if it retries. */
    private void forget(Runnable removal) {
        removal.run();
        if (!hasChanged()) {
            shared().settled(this);
        }
    }

    /**
     * Records the value to cache when the key is unlocked, or null for none, and returns whether it may be cached.
     * Hibernate also reports a child session's writes to its parent.
     */
    boolean fill(RegionHandle region, Bytes key, @Nullable Bytes value) {
        Place place = new Place(region, key);
        if (!items.containsKey(place)) {
            TransactionSync holder = shared().changedBy(each -> each.items.containsKey(place));
            return holder != null && holder.fill(region, key, value);
        }
        Bytes last = refreshed.getOrDefault(place, value);
        boolean locked = items.computeIfPresent(place, (same, before) -> Optional.ofNullable(last)) != null;
        settle(place);
        return locked && last != null;
    }

    /**
     * Records the refreshed state of an entity that this transaction inserted. It is cached unless the entity changes
     * again.
     */
    void refreshed(RegionHandle region, Bytes key, Bytes value) {
        Place place = new Place(region, key);
        if (items.containsKey(place)) {
            refreshed.put(place, value);
        }
    }

    /** Marks the change of a key as finished, and discards any value that the transaction wrote to it earlier. */
    void release(RegionHandle region, Bytes key) {
        Place place = new Place(region, key);
        items.computeIfPresent(place, (same, before) -> Optional.ofNullable(refreshed.get(place)));
        settle(place);
    }

    private void settle(Place place) {
        if (open.remove(place) && open.isEmpty()) {
            end(true);
        }
    }

    private void take(Collection<Place> places, Set<RegionHandle> all) {
        if (unlocked != null) {
            goWithout(places, all);
            return;
        }
        boolean isFirst = lock == null;
        LockId id = lock == null ? store.newLockId() : lock;
        lock = id;
        try {
            acquire(id, places, all);
        } catch (StoreException e) {
            if (isFirst) {
                lock = null;
                // In an outage every writer gets here at once, so retry the release only if the lock may be held.
                if (!(e instanceof StoreUnavailableException)) {
                    store.abandon(id);
                }
            }
            store.checkMayCommitUnlocked(e);
            // Abandoning the lock also gives up all the keys that it already held.
            List<Place> held = new ArrayList<>(items.keySet());
            held.addAll(spaces);
            goWithout(held, whole);
            if (!isFirst) {
                store.abandon(id);
            }
        }
    }

    private void acquire(LockId id, Collection<Place> places, Set<RegionHandle> all) {
        RegionStore.Locked locked = store.lock(command(id, places, all));
        if (locked == RegionStore.Locked.TOO_LARGE) {
            locked = takeWhole(id, places, regions(places, all));
        }
        if (locked == RegionStore.Locked.NO_REGION) {
            regions(places, all).forEach(RegionHandle::reopen);
            locked = store.lock(command(id, places, all));
        }
        switch (locked) {
            case YES -> {}
            case NO_REGION ->
                throw new CacheException("a region was destroyed while this transaction was writing to it; retry the transaction");
            case TOO_LARGE ->
                throw new CacheException("this transaction's changes are too large for one soft lock, in the regions "
                        + regions(places, all).stream()
                                .map(RegionHandle::getName)
                                .toList());
        }
    }

    /**
     * Locks whole regions instead of keys that are too large or too many. Query spaces are few, and keep their own
     * locks.
     */
    private RegionStore.Locked takeWhole(LockId id, Collection<Place> places, Set<RegionHandle> regions) {
        Set<RegionHandle> all = new LinkedHashSet<>(regions);
        all.removeIf(RegionHandle::isTimestamps);
        whole.addAll(all);
        List<Place> tables = places.stream()
                .filter(place -> place.region.isTimestamps())
                .toList();
        return store.lock(command(id, tables, all));
    }

    private static Set<RegionHandle> regions(Collection<Place> places, Set<RegionHandle> all) {
        Set<RegionHandle> regions = new LinkedHashSet<>(all);
        places.forEach(place -> regions.add(place.region));
        return regions;
    }

    private void goWithout(Collection<Place> places, Set<RegionHandle> all) {
        Outbox outbox = store.outbox();
        if (outbox != null) {
            writeTo(outbox, places, all);
        }
        if (unlocked == null) {
            unlocked = store.beginUnlockedWrite();
        }
        unlocked.changes(regions(places, all));
    }

    private void writeTo(Outbox outbox, Collection<Place> places, Set<RegionHandle> all) {
        if (!session.isTransactionInProgress()) {
            throw new CacheException(
                    "the second-level cache did not acknowledge this change, and the outbox cannot record it without a" + " transaction; retry in a transaction (setting "
                            + RegionSettings.PREFIX + "on-unavailable)");
        }
        List<Outbox.Item> changed = new ArrayList<>();
        places.forEach(
                place -> changed.add(new Outbox.Item(place.region.cacheName(), place.key, spaces.contains(place))));
        all.forEach(region -> changed.add(new Outbox.Item(region.cacheName(), null, false)));
        outbox.write(session, changed);
    }

    private Command.SoftLock command(LockId id, Collection<Place> places, Set<RegionHandle> all) {
        List<Slot> slots = new ArrayList<>(places.size());
        places.forEach(place -> slots.add(place.region.slot(place.key)));
        return new Command.SoftLock(
                id,
                session.getFactory().getCache().getRegionFactory().getTimeout(),
                slots,
                all.stream().map(RegionHandle::cacheId).toList());
    }

    /** Arranges to release the locks when a transaction that this session does not own completes. */
    private void awaitEnd() {
        if (leads || hearsOfTheEnd || !session.isTransactionInProgress()) {
            return;
        }
        session.getTransactionCoordinator().getLocalSynchronizations().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                // the locks are already held
            }

            @Override
            public void afterCompletion(int status) {
                hearsOfTheEnd = false;
                if (isOrdinary() && !isClosed()) {
                    return; // Hibernate notifies this session itself, after reporting its writes
                }
                end(status == Status.STATUS_COMMITTED);
            }
        });
        hearsOfTheEnd = true;
    }

    private void end(boolean successful) {
        if (lock != null && unlocked == null) {
            List<RegionStore.Written> written = new ArrayList<>();
            if (successful) {
                items.forEach((place, value) -> {
                    if (value.isPresent() && place.region.isOpen() && !whole.contains(place.region)) {
                        Slot slot = place.region.slot(place.key);
                        written.add(new RegionStore.Written(place.region, new Command.Fill(slot, value.get())));
                    }
                });
            }
            store.unlock(
                    lock,
                    written,
                    spaces.stream()
                            .filter(place -> place.region.isOpen())
                            .map(place -> place.region.slot(place.key))
                            .toList());
        }
        if (unlocked != null) {
            unlocked.end();
        }
        lock = null;
        unlocked = null;
        items.clear();
        refreshed.clear();
        whole.clear();
        spaces.clear();
        open.clear();
        shared().settled(this);
    }
}
