package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.core.value.WriteCheck;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The soft locks that transactions hold on keys, key prefixes and whole caches, by id. A lock is released by
 * {@link SoftLockCommand.SoftUnlock} or {@link SoftLockCommand.EndUpdate}, or expires. The owner of an expired lock may still commit, so loads of its keys are
 * refused for another TTL.
 */
final class SoftLocks {
    /** How long, on the replicated clock, the id of an expired or cancelled lock cannot be reused. */
    static final long ENDED_MILLIS = 600_000;

    /** The keys, caches and prefixes locked by one transaction. The sets grow in place. */
    record Lock(
            long deadlineMillis,
            long ttlMillis,
            SortedSet<Slot> slots,
            SortedSet<Long> caches,
            SortedSet<Slot> prefixes) {}

    private record ExpiryKey(long deadlineMillis, LockId id) implements Comparable<ExpiryKey> {
        private static final Comparator<ExpiryKey> ORDER =
                Comparator.comparingLong(ExpiryKey::deadlineMillis).thenComparing(ExpiryKey::id);

        @Override
        public int compareTo(ExpiryKey other) {
            return ORDER.compare(this, other);
        }
    }

    private final CacheState state;
    private final SortedMap<LockId, Lock> locks = new TreeMap<>();
    private final TreeSet<ExpiryKey> due = new TreeSet<>();
    /**
     * The ids of locks that expired or were unlocked before being acquired, each with the time at which it may be
     * forgotten.
     */
    private final Map<LockId, Long> ended = new LinkedHashMap<>();

    SoftLocks(CacheState state) {
        this.state = state;
    }

    /** Returns a copy of the locks that another thread may read. */
    SortedMap<LockId, Lock> copy() {
        SortedMap<LockId, Lock> copy = new TreeMap<>(locks);
        copy.replaceAll((id, lock) -> new Lock(
                lock.deadlineMillis,
                lock.ttlMillis,
                new TreeSet<>(lock.slots),
                new TreeSet<>(lock.caches),
                new TreeSet<>(lock.prefixes)));
        return copy;
    }

    /** Returns the expired and cancelled lock ids, oldest first. */
    Map<LockId, Long> ended() {
        return ended;
    }

    /** Returns how often a lock holds a key: individually, and with its cache. */
    int holdsOf(LockId id, Slot slot) {
        Lock lock = locks.get(id);
        return lock == null ? 0 : (lock.slots.contains(slot) ? 1 : 0) + (lock.caches.contains(slot.cacheId()) ? 1 : 0);
    }

    private void put(LockId id, Lock lock) {
        remove(id);
        locks.put(id, lock);
        due.add(new ExpiryKey(lock.deadlineMillis, id));
        state.dueBy(lock.deadlineMillis);
    }

    private @Nullable Lock remove(LockId id) {
        Lock lock = locks.remove(id);
        if (lock != null) {
            due.remove(new ExpiryKey(lock.deadlineMillis, id));
        }
        return lock;
    }

    /** Records that a lock with this id must no longer be acquired. */
    private void markEnded(LockId id, long nowMillis) {
        Iterator<Long> oldest = ended.values().iterator();
        while (oldest.hasNext() && oldest.next() <= nowMillis) {
            oldest.remove();
        }
        ended.putIfAbsent(id, nowMillis + ENDED_MILLIS);
    }

    void restoreEnded(LockId id, long forgetAtMillis) {
        ended.put(id, forgetAtMillis);
    }

    /** Returns the earliest lock expiry time, or {@link Expiry#NEVER}. */
    long nextDeadline() {
        return due.isEmpty() ? Expiry.NEVER : due.first().deadlineMillis;
    }

    void expireDue(long stamp) {
        while (nextDeadline() <= Stamp.millis(stamp)) {
            LockId id = due.first().id;
            expire(Objects.requireNonNull(remove(id)), stamp);
            markEnded(id, Stamp.millis(stamp));
        }
    }

    /** Creates a lock that holds nothing, or restarts the TTL of the existing one. */
    private Lock renew(LockId id, long ttlMillis, long stamp) {
        Lock before = locks.get(id);
        Lock lock = new Lock(
                Expiry.after(ttlMillis).deadline(Stamp.millis(stamp), Expiry.NEVER),
                ttlMillis,
                before == null ? new TreeSet<>() : before.slots,
                before == null ? new TreeSet<>() : before.caches,
                before == null ? new TreeSet<>() : before.prefixes);
        put(id, lock);
        return lock;
    }

    Outcome lock(SoftLockCommand.SoftLock request, long stamp, List<Change> changes) {
        if (ended.containsKey(request.id())) {
            return new Outcome(Outcome.Status.FAILED, 0, null, stamp);
        }
        if (!request.slots().stream().allMatch(slot -> state.exists(slot.cacheId()))
                || !request.caches().stream().allMatch(state::exists)
                || !request.prefixes().stream().allMatch(prefix -> state.exists(prefix.cacheId()))
                || !request.checks().stream()
                        .allMatch(check -> state.exists(check.slot().cacheId()))) {
            return Outcome.NO_CACHE;
        }
        Bytes failed = failedChecks(request.checks(), locks.get(request.id()));
        Lock lock = renew(request.id(), request.ttlMillis(), stamp);
        for (Slot slot : request.slots()) {
            CacheData cache = state.data(slot.cacheId());
            if (cache != null && lock.slots.add(slot)) {
                cache.softLock(slot.key(), stamp, changes);
            }
        }
        for (long cacheId : request.caches()) {
            if (lock.caches.add(cacheId)) {
                state.clear(cacheId, stamp, changes);
                Objects.requireNonNull(state.data(cacheId)).validator().holdAll();
            }
        }
        for (PrefixLock prefix : request.prefixes()) {
            CacheData cache = Objects.requireNonNull(state.data(prefix.cacheId()));
            if (lock.prefixes.add(new Slot(prefix.cacheId(), prefix.prefix()))) {
                cache.validator().holdPrefix(prefix.prefix());
            }
            CacheReader reader = state.reader(prefix.cacheId());
            if (reader != null && prefix.since() == 0) {
                reader.countClear(prefix.prefix());
            }
            cache.removeSelected(prefix, stamp, changes);
        }
        return new Outcome(Outcome.Status.HELD, 0, failed, stamp);
    }

    private @Nullable Bytes failedChecks(List<WriteCheck> checks, @Nullable Lock own) {
        BitSet failed = new BitSet();
        for (int i = 0; i < checks.size(); i++) {
            WriteCheck check = checks.get(i);
            failed.set(
                    i,
                    !Objects.requireNonNull(state.data(check.slot().cacheId()))
                            .passes(
                                    check,
                                    key -> own != null
                                            && own.slots.contains(
                                                    new Slot(check.slot().cacheId(), key))));
        }
        return failed.isEmpty() ? null : Bytes.wrap(failed.toByteArray());
    }

    Outcome begin(SoftLockCommand.BeginUpdate update, long stamp, List<Change> changes) {
        CacheData cache = state.data(update.cacheId());
        if (cache == null) {
            return Outcome.NO_CACHE;
        }
        if (ended.containsKey(update.id())) {
            return new Outcome(Outcome.Status.FAILED, 0, null, stamp);
        }
        SlotSet writable = writableSlots(update.cacheId(), stamp);
        List<Bytes> keys = update.keys().stream().filter(writable::containsKey).toList();
        if (update.wholeCache() ? writable.isEmpty() : keys.isEmpty()) {
            return applied(update.cacheId(), writable, 0, stamp);
        }
        Lock lock = renew(update.id(), update.ttlMillis(), stamp);
        if (update.wholeCache() && lock.caches.add(update.cacheId())) {
            cache.validator().holdAll();
            cache.reviseAll();
        }
        int removed = 0;
        for (Bytes key : keys) {
            if (!lock.caches.contains(update.cacheId()) && lock.slots.add(new Slot(update.cacheId(), key))) {
                cache.validator().hold(key);
            }
            state.shards().recordWrite(update.cacheId(), key, stamp);
            removed += cache.removeUnderSoftLock(key, stamp, changes) ? 1 : 0;
        }
        return applied(update.cacheId(), writable, removed, stamp);
    }

    Outcome end(SoftLockCommand.EndUpdate update, long stamp, List<Change> changes) {
        CacheData cache = state.data(update.cacheId());
        if (cache == null) {
            return Outcome.NO_CACHE;
        }
        SlotSet writable = writableSlots(update.cacheId(), stamp);
        int stored = 0;
        for (Command.Write write : update.writes()) {
            if (writable.containsKey(write.key()) && !(write.then() instanceof Mutation.Touch)) {
                state.shards().recordWrite(update.cacheId(), write.key(), stamp);
                stored += cache.writeOrRemove(write, stamp, changes) ? 1 : 0;
            }
        }
        unlock(new SoftLockCommand.SoftUnlock(update.id(), List.of(), List.of()), stamp, changes);
        if (update.wholeCache()) {
            state.shards().recordWrites(update.cacheId(), writable, stamp);
            cache.fenceLoads(List.of(), stamp); // in case the lock has expired
        }
        return applied(update.cacheId(), writable, stored, stamp);
    }

    private SlotSet writableSlots(long cacheId, long stamp) {
        Partition partition = state.shards().partition(cacheId);
        return partition == null
                ? SlotSet.ALL
                : partition.writableAt(stamp).intersection(state.shards().served(cacheId));
    }

    private static Outcome applied(long cacheId, SlotSet writable, int count, long stamp) {
        return new Outcome(
                Outcome.Status.HELD, count, Partition.isPartitionId(cacheId) ? writable.toBytes() : null, stamp);
    }

    /** Restores a soft lock from a snapshot. */
    void restore(LockId id, Lock lock) {
        forEachSlot(lock.slots, (cache, key) -> cache.validator().hold(key));
        forEachCache(lock, cache -> cache.validator().holdAll());
        put(id, lock);
    }

    /** Restores the prefixes of a soft lock from a snapshot. */
    void restorePrefixes(LockId id, List<Slot> prefixes) {
        Lock lock = locks.get(id);
        if (lock == null) {
            throw new IllegalStateException("snapshot contains prefixes of an unknown soft lock: " + id);
        }
        lock.prefixes.addAll(prefixes);
        forEachSlot(prefixes, (cache, prefix) -> cache.validator().holdPrefix(prefix));
    }

    Outcome unlock(SoftLockCommand.SoftUnlock unlock, long stamp, List<Change> changes) {
        Lock lock = remove(unlock.id());
        if (lock == null) {
            markEnded(unlock.id(), Stamp.millis(stamp));
            return new Outcome(Outcome.Status.FAILED, 0, null, stamp);
        }
        unlock.floors().forEach(floor -> applyFloor(lock, floor, stamp));
        Map<Slot, Bytes> fills = new HashMap<>();
        unlock.fills().forEach(fill -> fills.put(fill.slot(), fill.value()));
        for (Slot slot : lock.slots()) {
            CacheData cache = state.data(slot.cacheId());
            if (cache != null) {
                cache.softUnlock(slot.key(), fills.get(slot), stamp, changes);
            }
        }
        forEachCache(lock, cache -> cache.validator().releaseAll(stamp));
        forEachSlot(lock.prefixes, (cache, prefix) -> cache.validator().releasePrefix(prefix, stamp));
        for (Slot mark : unlock.marks()) {
            CacheData cache = state.data(mark.cacheId());
            if (cache != null) {
                cache.mark(mark.key(), stamp, changes);
            }
        }
        return new Outcome(Outcome.Status.HELD, 0, null, stamp);
    }

    private void applyFloor(Lock lock, SoftLockCommand.VersionFloor sent, long stamp) {
        CacheData cache = state.data(sent.slot().cacheId());
        if (cache == null) {
            return;
        }
        Bytes key = sent.slot().key();
        var floor = new VersionFloors.Floor(
                sent.rowVersion(), Expiry.after(sent.ttlMillis()).deadline(Stamp.millis(stamp), Expiry.NEVER));
        if (lock.slots.contains(sent.slot()) && cache.hasSoleWriter(key, stamp)) {
            cache.validator().versionFloors().set(key, floor);
        } else { // unlocks need not arrive in commit order
            cache.validator().versionFloors().raise(key, floor);
        }
    }

    /** Expires a soft lock. Its owner may still commit, so loads are refused for another TTL. */
    private void expire(Lock lock, long stamp) {
        long until = Stamp.next(stamp, Expiry.after(lock.ttlMillis()).deadline(Stamp.millis(stamp), Expiry.NEVER));
        forEachSlot(lock.slots, (cache, key) -> cache.validator().release(key, until));
        forEachCache(lock, cache -> cache.validator().releaseAll(until));
        forEachSlot(lock.prefixes, (cache, prefix) -> cache.validator().releasePrefix(prefix, until));
    }

    private void forEachSlot(Iterable<Slot> slots, BiConsumer<CacheData, Bytes> then) {
        for (Slot slot : slots) {
            CacheData cache = state.data(slot.cacheId());
            if (cache != null) { // null if it has since been destroyed
                then.accept(cache, slot.key());
            }
        }
    }

    private void forEachCache(Lock lock, Consumer<CacheData> then) {
        for (long cacheId : lock.caches()) {
            CacheData cache = state.data(cacheId);
            if (cache != null) {
                then.accept(cache);
            }
        }
    }
}
