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
 * What one session has locked, and when its transaction began. For the thread of the session.
 *
 * <p>The locks of an ordinary session are collected, for they matter from the commit on only: one command takes them all at
 * {@link #transactionCompleting}, one ends them at {@link #transactionCompleted}. A stateless session, one that shares the
 * transaction of another, or one without a transaction is not told of the first; it takes each lock when it asks for it.
 */
final class TransactionSync implements CacheTransactionSynchronization {
    private record Place(StoreRegion region, Bytes key) {}

    private final SharedSessionContractImplementor session;
    private final RegionStore store;
    private final Map<Place, Optional<Bytes>> items = new LinkedHashMap<>();
    /** What was read again after the transaction had inserted it, and not changed since. */
    private final Map<Place, Bytes> refreshed = new HashMap<>();

    private final Set<StoreRegion> whole = new LinkedHashSet<>();
    private final Set<Place> spaces = new LinkedHashSet<>();
    /** Without a transaction: what is locked and was not heard of again. */
    private final Set<Place> open = new HashSet<>();

    /** The regions whose {@link SentLoads} this transaction has verified. */
    private final Set<StoreRegion> checked = new HashSet<>();

    /** Not null once the transaction goes on without a lock, because the store did not answer; no lock is taken any more. */
    private RegionRecovery.@Nullable UnlockedWrite unlocked;

    private final SharedTransaction.OfJta ofJta;
    private SharedTransaction own;
    /** The session leads its transaction, so it will be told of its end. */
    private boolean leads;
    /** There will be a {@link #transactionCompleting}. */
    private boolean collects;

    private boolean hearsOfTheEnd;
    private @Nullable LockId lock;

    TransactionSync(SharedSessionContractImplementor session, RegionStore store, SharedTransaction.OfJta ofJta) {
        this.session = session;
        this.store = store;
        this.ofJta = ofJta;
        this.own = new SharedTransaction(store.now());
    }

    static TransactionSync of(SharedSessionContractImplementor session) {
        return (TransactionSync) session.getCacheTransactionSynchronization();
    }

    /** That of the session whose connection this one uses, if it is a child; else its own. */
    private SharedTransaction shared() {
        JdbcCoordinator jdbc = session.getJdbcCoordinator(); // null while the session is made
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
            end(true); // of work before this transaction, of whose end nobody has told
        }
        checked.clear();
        own = ofJta.joined(session, store::now);
        leads = isOrdinary();
        collects = leads;
    }

    @Override
    public void transactionCompleting() {
        collects = false; // what comes now is too late for one command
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

    /** Not stateless. Hibernate's own question for that joins the transaction, which may be under way just now. */
    private boolean isOrdinary() {
        return session instanceof EventSource;
    }

    /**
     * The session sees the rows of all tenants, so its keys, which name its own, say nothing of what it reads and writes.
     * Hibernate 7.4 locks the keys of the owners of entities too, 6.6 does not.
     */
    boolean isOfAllTenants() {
        CurrentTenantIdentifierResolver<Object> resolver = session.getFactory().getCurrentTenantIdentifierResolver();
        return resolver != null && resolver.isRoot(session.getTenantIdentifierValue());
    }

    private boolean isClosed() {
        return !session.isOpenOrWaitingForAutoClose();
    }

    /** Whether the transaction has changed anything that others cannot see yet, so that what is read may be its own. */
    boolean hasPending() {
        return shared().hasChanged();
    }

    /** True once for each region and transaction. */
    boolean isFirstCheckOf(StoreRegion region) {
        return checked.add(region);
    }

    boolean isPending(StoreRegion region, Bytes key) {
        SharedTransaction shared = shared();
        if (!shared.hasChanged()) {
            return false;
        }
        Place place = new Place(region, key);
        return shared.changedBy(each -> each.whole.contains(region) || each.items.containsKey(place)) != null;
    }

    boolean isSpacePending(StoreRegion timestamps, Bytes space) {
        Place place = new Place(timestamps, space);
        return shared().changedBy(each -> each.spaces.contains(place)) != null;
    }

    void lock(StoreRegion region, Bytes key) {
        if (!mayWrite()) {
            // A refresh, which nobody says the end of.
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

    void lockAll(StoreRegion region) {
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
     * The session changes a query space. Told of it once before and once after the change; without a transaction, or if it
     * is told once only, the space stays locked until the lock ends by itself.
     */
    void touch(StoreRegion timestamps, Bytes space) {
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

    /** Takes back a change that was refused, so that the session asks for its lock again if it retries. */
    private void forget(Runnable removal) {
        removal.run();
        if (!hasChanged()) {
            shared().settled(this);
        }
    }

    /**
     * The value that the transaction gave to what it has locked, null if it gave none; whether it may get there. A session
     * is told of what its children wrote too.
     */
    boolean fill(StoreRegion region, Bytes key, @Nullable Bytes value) {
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

    /** What is in the database of an entity that this transaction has inserted; it gets there if nothing changes it again. */
    void refreshed(StoreRegion region, Bytes key, Bytes value) {
        Place place = new Place(region, key);
        if (items.containsKey(place)) {
            refreshed.put(place, value);
        }
    }

    /** Nothing more is heard of this lock; what the transaction had written there before, it has removed. */
    void release(StoreRegion region, Bytes key) {
        Place place = new Place(region, key);
        items.computeIfPresent(place, (same, before) -> Optional.ofNullable(refreshed.get(place)));
        settle(place);
    }

    private void settle(Place place) {
        if (open.remove(place) && open.isEmpty()) {
            end(true);
        }
    }

    private void take(Collection<Place> places, Set<StoreRegion> all) {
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
                // In an outage every writer gets here at once; only a lock that may be held needs a release with
                // retries.
                if (!(e instanceof StoreUnavailableException)) {
                    store.abandon(id);
                }
            }
            store.checkMayCommitUnlocked(e);
            // With this lock all that it held before is given up.
            List<Place> held = new ArrayList<>(items.keySet());
            held.addAll(spaces);
            goWithout(held, whole);
            if (!isFirst) {
                store.abandon(id);
            }
        }
    }

    private void acquire(LockId id, Collection<Place> places, Set<StoreRegion> all) {
        RegionStore.Locked locked = store.lock(command(id, places, all));
        if (locked == RegionStore.Locked.TOO_LARGE) {
            locked = takeWhole(id, places, regions(places, all));
        }
        if (locked == RegionStore.Locked.NO_REGION) {
            regions(places, all).forEach(StoreRegion::reopen);
            locked = store.lock(command(id, places, all));
        }
        switch (locked) {
            case YES -> {}
            case NO_REGION ->
                throw new CacheException("a region was destroyed while this transaction wrote to it; try again");
            case TOO_LARGE ->
                throw new CacheException("what this transaction changes is too much for one lock, in the regions "
                        + regions(places, all).stream()
                                .map(StoreRegion::getName)
                                .toList());
        }
    }

    /** In place of keys that are too large or too many their regions; of tables there are few. */
    private RegionStore.Locked takeWhole(LockId id, Collection<Place> places, Set<StoreRegion> regions) {
        Set<StoreRegion> all = new LinkedHashSet<>(regions);
        all.removeIf(region -> region instanceof SpacesRegion);
        whole.addAll(all);
        List<Place> tables = places.stream()
                .filter(place -> place.region instanceof SpacesRegion)
                .toList();
        return store.lock(command(id, tables, all));
    }

    private static Set<StoreRegion> regions(Collection<Place> places, Set<StoreRegion> all) {
        Set<StoreRegion> regions = new LinkedHashSet<>(all);
        places.forEach(place -> regions.add(place.region));
        return regions;
    }

    private void goWithout(Collection<Place> places, Set<StoreRegion> all) {
        Outbox outbox = store.outbox();
        if (outbox != null) {
            writeTo(outbox, places, all);
        }
        if (unlocked == null) {
            unlocked = store.beginUnlockedWrite();
        }
        unlocked.changes(regions(places, all));
    }

    private void writeTo(Outbox outbox, Collection<Place> places, Set<StoreRegion> all) {
        if (!session.isTransactionInProgress()) {
            throw new CacheException(
                    "the second-level cache did not acknowledge what is about to be changed, and without a"
                            + " transaction that cannot be made known afterwards; try again in a transaction (setting "
                            + RegionSettings.PREFIX + "on-unavailable)");
        }
        List<Outbox.Item> changed = new ArrayList<>();
        places.forEach(
                place -> changed.add(new Outbox.Item(place.region.cacheName(), place.key, spaces.contains(place))));
        all.forEach(region -> changed.add(new Outbox.Item(region.cacheName(), null, false)));
        outbox.write(session, changed);
    }

    private Command.SoftLock command(LockId id, Collection<Place> places, Set<StoreRegion> all) {
        List<Slot> slots = new ArrayList<>(places.size());
        places.forEach(place -> slots.add(place.region.slot(place.key)));
        return new Command.SoftLock(
                id,
                session.getFactory().getCache().getRegionFactory().getTimeout(),
                slots,
                all.stream().map(StoreRegion::cacheId).toList());
    }

    /** Sees to it that the locks end with a transaction that somebody else leads. */
    private void awaitEnd() {
        if (leads || hearsOfTheEnd || !session.isTransactionInProgress()) {
            return;
        }
        session.getTransactionCoordinator().getLocalSynchronizations().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                // the locks are there
            }

            @Override
            public void afterCompletion(int status) {
                hearsOfTheEnd = false;
                if (isOrdinary() && !isClosed()) {
                    return; // it hears of it by itself, after what it wrote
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
