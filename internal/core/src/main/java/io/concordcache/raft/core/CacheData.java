package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.core.value.WriteCheck;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one cache. Single writer; {@link #get}, {@link #size} and iteration may run concurrently with it.
 *
 * <p>While a {@link StateView} is open, the writer passes replaced entries to it.
 */
final class CacheData {
    private record ExpiryKey(long deadline, Bytes key) implements Comparable<ExpiryKey> {
        @Override
        public int compareTo(ExpiryKey other) {
            int order = Long.compare(deadline, other.deadline);
            return order != 0 ? order : key.compareTo(other.key);
        }
    }

    record Lock(long token, long deadlineMillis) {}

    /** Callbacks to the {@link CacheState} that contains this cache. */
    interface Owner {
        /** Returns the rule that {@link Expiry#BY_RULE} currently refers to. */
        ExpiryRule expiryRule();

        /** Returns whether readers send extensions with {@link Condition.NotRemoved}. */
        default boolean hasInheritedExtensions() {
            return false;
        }

        /** See {@link SoftLocks#holdsOf}. */
        int holdsOf(LockId id, Bytes key);

        /** Reports an entry's expiry time. */
        void scheduleExpiry(long millis);

        /** Records the last write of a key that has no entry to carry the timestamp. */
        void recordAbsentWrite(Bytes key, long written);

        /** See {@link WriteHistory#isRecordedAfter}. */
        boolean isRecordedAfter(Bytes key, long stamp);

        /** Returns whether a key without an entry has certainly not been written after this timestamp. */
        boolean isUnwrittenSince(Bytes key, long stamp);

        /** See {@link WriteHistory#lastWrite}. */
        long lastAbsentWrite(Bytes key);

        /** See {@link LoadHistory#record}. */
        void recordLoad(Bytes key, long lastWrite, long stamp);
    }

    private final CacheInfo info;
    private final Owner owner;
    private final Revisions revisions;
    private final Footprint total;
    private final CacheFootprint footprint;
    private final EvictionHistory evictions;
    /** Replaced by a copy when most of its table is empty. */
    private volatile Map<Bytes, Entry> entries;

    /** The same object as {@link #entries} in a partition; otherwise null. */
    private final @Nullable SlotMap<Entry> bySlot;
    /**
     * Expiry index. The value is the key instance in {@link #entries}, so that an update does not retain a second one.
     */
    private final TreeMap<ExpiryKey, Bytes> due = new TreeMap<>();

    /** In a partition, another thread reads these for a move. */
    private final SortedMap<Bytes, Lock> locks;

    /** A lower bound on the lock deadlines; not exact after an unlock or a restore. */
    private long firstLockDeadline;

    /** An upper bound on the versions of the entries. It may differ between replicas. */
    private long newestVersion;

    private volatile @Nullable RetainedEntries retained;
    /** Null until the first load, soft lock or clear. */
    private @Nullable PutFromLoadValidator guard;

    /** Creates an empty cache that reports each change to {@code revisions}. */
    CacheData(CacheInfo info, Owner owner, Revisions revisions, Footprint total) {
        this.total = total;
        this.footprint = new CacheFootprint(total, info.definition());
        this.evictions = new EvictionHistory(info.definition());
        this.info = info;
        this.owner = owner;
        this.revisions = revisions;
        this.bySlot = Partition.isPartitionId(info.id()) ? new SlotMap<>() : null;
        this.entries = bySlot == null ? new ConcurrentHashMap<>() : bySlot;
        this.locks = bySlot == null ? new TreeMap<>() : new ConcurrentSkipListMap<>();
    }

    CacheInfo info() {
        return info;
    }

    /** Returns the stored entry, which may have expired. */
    @Nullable
    Entry get(Bytes key) {
        return entries.get(key);
    }

    int size() {
        return entries.size();
    }

    long bytes() {
        return footprint.payloadBytes();
    }

    CacheFootprint footprint() {
        return footprint;
    }

    EvictionHistory evictions() {
        return evictions;
    }

    Map<Bytes, Entry> entries() {
        return entries;
    }

    SortedMap<Bytes, Lock> locks() {
        return locks;
    }

    Outcome write(Command.Write write, long stamp, List<Change> changes) {
        Bytes key = write.key();
        if (isLockedAgainst(write, stamp)) {
            return new Outcome(Outcome.Status.LOCKED, 0, null, 0);
        }
        Entry before = unexpiredEntry(key, stamp, changes);
        long beforeVersion = before == null ? 0 : before.version();
        Bytes returned = before == null || write.returning() == Command.Returning.NOTHING ? null : before.value();
        if (!write.when().holds(before)
                || isStale(key, write.when())
                || (write.when() instanceof Condition.NotRemoved seen
                        && seen.version() != beforeVersion
                        && isRemovedSince(key, seen, stamp))
                || (write.when() instanceof Condition.AbsentUnderLock && !holdsLock(key, write.lock(), stamp))) {
            return new Outcome(Outcome.Status.FAILED, beforeVersion, returned, beforeVersion);
        }
        if (write.then() instanceof Mutation.Extend extend) {
            Entry extended = extend.applyTo(before, owner.expiryRule(), stamp);
            if (!Objects.equals(before, extended)) {
                set(key, before, extended);
            }
            return new Outcome(Outcome.Status.HELD, beforeVersion, returned, beforeVersion);
        }
        boolean isCheck =
                (write.when() instanceof Condition.AbsentSince || write.when() instanceof Condition.UnwrittenSince)
                        && write.then() instanceof Mutation.Touch;
        if (write.lock() != 0 && !isCheck) {
            locks.remove(key);
        }
        if (write.lock() == Command.Write.LOAD && write.then() instanceof Mutation.Put) {
            owner.recordLoad(key, Math.max(beforeVersion, lastWrite(key)), stamp);
        }
        Entry after = write.then().applyTo(before, owner.expiryRule(), stamp);
        if (before != null || after != null) {
            set(key, before, after);
            recordChange(write.then(), key, before, after, stamp, changes);
        }
        if (after == null) {
            // Eviction and touch are not writes, so they do not make a concurrent load stale.
            boolean isWrite = write.then() instanceof Mutation.Put || write.then() instanceof Mutation.Remove;
            if (isWrite) {
                owner.recordAbsentWrite(key, stamp);
                revise(key);
            } else if (before != null) {
                recordEviction(key, beforeVersion, stamp);
                evictions.onEviction(write);
            }
        }
        return new Outcome(Outcome.Status.HELD, beforeVersion, returned, after == null ? 0 : after.version());
    }

    private boolean isStale(Bytes key, Condition when) {
        return (when instanceof Condition.AbsentSince absent && isWrittenSince(key, absent.stamp(), 0))
                || (when instanceof Condition.AbsentUnderSoftLock locked
                        && isWrittenSince(key, locked.stamp(), owner.holdsOf(locked.own(), key)))
                || (when instanceof Condition.UnwrittenSince unwritten && isWrittenSince(key, unwritten.stamp(), 0));
    }

    private boolean isRemovedSince(Bytes key, Condition.NotRemoved seen, long stamp) {
        long seenAt = Math.max(seen.version(), Stamp.next(Stamp.ZERO, Stamp.millis(stamp) - seen.withinMillis()));
        // Eviction and expiry record the entry's version instead of their own time.
        boolean isEvicted =
                owner.isRecordedAfter(key, seen.version() - 1) && !owner.isRecordedAfter(key, seen.version());
        return isEvicted
                || owner.isRecordedAfter(key, seenAt)
                || owner.isRecordedAfter(evictionKey(key), seenAt)
                || (guard != null && !guard.isNewer(key, seenAt + 1));
    }

    /** Records the version of an evicted or expired entry. If the history would lose that before an extension arrives, also records the time. */
    private void recordEviction(Bytes key, long version, long stamp) {
        if (owner.hasInheritedExtensions()
                && (Stamp.millis(stamp) - Stamp.millis(version) > WriteHistory.RETENTION_MILLIS / 2
                        || !owner.isUnwrittenSince(key, version - 1))) {
            owner.recordAbsentWrite(evictionKey(key), stamp);
        }
        owner.recordAbsentWrite(key, version);
    }

    /** The key that has the time of an eviction in the write history, where it refuses no load of the key. Part of the snapshot format. */
    private static Bytes evictionKey(Bytes key) {
        byte[] marked = Arrays.copyOf(key.unwrap(), key.length() + 1);
        marked[key.length()] = (byte) 0xfe;
        return Bytes.wrap(marked);
    }

    private boolean isWrittenSince(Bytes key, long stamp, int ownHolds) {
        return !owner.isUnwrittenSince(key, stamp)
                || (bySlot != null && !owner.isUnwrittenSince(slotRangeKey(SlotSet.slotOf(key)), stamp))
                || (guard == null ? stamp < info.id() : guard.holds(key) > ownHolds || !guard.isNewer(key, stamp + 1));
    }

    /** Returns the earliest timestamp for which {@link #isWrittenSince} is false, if the key has no soft lock. */
    private long lastWrite(Bytes key) {
        long last = Math.max(owner.lastAbsentWrite(key), guard == null ? info.id() : guard.lastWrite(key));
        return bySlot == null ? last : Math.max(last, owner.lastAbsentWrite(slotRangeKey(SlotSet.slotOf(key))));
    }

    /** In a partition: refuses the loads of these slots, and of others in their ranges, that began before the timestamp. */
    void fenceLoads(SlotSet slots, long stamp) {
        Arrays.stream(slots.toArray())
                .mapToObj(CacheData::slotRangeKey)
                .distinct()
                .forEach(range -> owner.recordAbsentWrite(range, stamp));
    }

    /** The key that stands for 16 neighbouring slots in the write history, so that a move adds at most 1,024. Part of the snapshot format. */
    private static Bytes slotRangeKey(int slot) {
        return Bytes.wrap(new byte[] {(byte) 0xff, (byte) (slot >> 8), (byte) (slot & 0xf0)});
    }

    Outcome fenceLoads(List<Bytes> keys, long stamp) {
        if (keys.isEmpty()) {
            validator().clear(stamp);
            reviseAll();
        }
        keys.forEach(this::revise);
        keys.forEach(key -> owner.recordAbsentWrite(key, stamp));
        return new Outcome(Outcome.Status.HELD, 0, null, stamp);
    }

    /** Records the change. A put that expires immediately yields an update followed by an expiration. */
    private void recordChange(
            Mutation then, Bytes key, @Nullable Entry before, @Nullable Entry after, long stamp, List<Change> changes) {
        if (after == null && then instanceof Mutation.Put put) {
            Entry ended = Entry.of(put.value(), stamp, Stamp.millis(stamp));
            changes.add(new Change(Change.Kind.UPDATED, info.id(), key, before, ended, stamp));
            changes.add(new Change(Change.Kind.EXPIRED, info.id(), key, ended, null, stamp));
        } else {
            changes.add(new Change(then.kind(before, after), info.id(), key, before, after, stamp));
        }
    }

    /** Returns the unexpired entry, or null. An expired entry is removed first, as a separate change. */
    private @Nullable Entry unexpiredEntry(Bytes key, long stamp, List<Change> changes) {
        Entry entry = entries.get(key);
        if (entry == null || !entry.isExpiredAt(Stamp.millis(stamp))) {
            return entry;
        }
        expire(key, entry, stamp, changes);
        return null;
    }

    private void expire(Bytes key, Entry entry, long stamp, List<Change> changes) {
        set(key, entry, null);
        recordEviction(key, entry.version(), stamp);
        evictions.onExpiry(key);
        changes.add(new Change(Change.Kind.EXPIRED, info.id(), key, entry, null, stamp));
    }

    /** Removes up to {@code limit} expired entries, by deadline, then key; returns how many. */
    int expireDue(long stamp, int limit, List<Change> changes) {
        long now = Stamp.millis(stamp);
        int count = 0;
        while (count < limit && nextDeadline() <= now) {
            Bytes key = due.firstKey().key();
            expire(key, Objects.requireNonNull(entries.get(key)), stamp, changes);
            count++;
        }
        return count;
    }

    /** Returns the earliest expiry time, or {@link Expiry#NEVER}. */
    long nextDeadline() {
        return due.isEmpty() ? Expiry.NEVER : due.firstKey().deadline();
    }

    /** Returns the entries of one hash slot of a partition. */
    Map<Bytes, Entry> slot(int slot) {
        return Objects.requireNonNull(bySlot).slot(slot);
    }

    /** Removes the entries of these hash slots. Listeners learn only of those that have expired. */
    void detach(SlotSet slots, long stamp, List<Change> changes) {
        for (int slot : slots.toArray()) {
            if (slot(slot).isEmpty()) {
                continue;
            }
            for (Bytes key : new TreeSet<>(slot(slot).keySet())) {
                Entry entry = unexpiredEntry(key, stamp, changes);
                if (entry != null) {
                    set(key, entry, null);
                    changes.add(new Change(Change.Kind.DETACHED, info.id(), key, entry, null, stamp));
                }
            }
        }
    }

    /** Stores an entry that has moved here, with its version and expiry time. */
    void attach(Bytes key, Entry entry, long stamp, List<Change> changes) {
        set(key, entries.get(key), entry);
        changes.add(new Change(Change.Kind.ATTACHED, info.id(), key, null, entry, stamp));
    }

    void addLock(Bytes key, Lock lock) {
        locks.put(key, lock);
        firstLockDeadline = Math.min(firstLockDeadline, lock.deadlineMillis());
    }

    /** Restores an entry from a snapshot. */
    void restore(Bytes key, Entry entry) {
        set(key, null, entry);
    }

    private void set(Bytes key, @Nullable Entry before, @Nullable Entry after) {
        RetainedEntries kept = retained;
        if (kept != null && before != null) {
            kept.replacing(key, before);
        }
        Bytes stored = key;
        if (before != null) {
            footprint.removed(key, before);
            if (before.expiresAtMillis() != Expiry.NEVER) {
                stored = Objects.requireNonNullElse(due.remove(new ExpiryKey(before.expiresAtMillis(), key)), key);
            }
        }
        revisions.changing(key, entries.size());
        if (after == null) {
            entries.remove(key);
        } else {
            footprint.added(key, after);
            newestVersion = Math.max(newestVersion, after.version());
            if (after.expiresAtMillis() != Expiry.NEVER) {
                due.put(new ExpiryKey(after.expiresAtMillis(), stored), stored);
                owner.scheduleExpiry(after.expiresAtMillis());
            }
            entries.put(key, after);
            evictions.onWrite(key);
        }
        revisions.changed(key);
        if (bySlot != null) {
            footprint.slotTablesResized(bySlot.overheadBytes());
        } else if (after == null && retained == null && Footprint.isSparse(entries.size(), footprint.peakEntries())) {
            entries = new ConcurrentHashMap<>(entries);
            footprint.compacted();
        }
    }

    boolean isLockedAgainst(Command.Write write, long stamp) {
        Lock lock = locks.get(write.key());
        return lock != null
                && lock.token() != write.lock()
                && lock.deadlineMillis() > Stamp.millis(stamp)
                && !(write.then() instanceof Mutation.Evict || write.then() instanceof Mutation.Extend);
    }

    Outcome lock(Bytes key, long ttlMillis, long stamp, List<Change> changes) {
        long now = Stamp.millis(stamp);
        if (firstLockDeadline <= now) {
            locks.values().removeIf(lock -> lock.deadlineMillis() <= now);
            firstLockDeadline = locks.values().stream()
                    .mapToLong(Lock::deadlineMillis)
                    .min()
                    .orElse(Expiry.NEVER);
        }
        if (locks.containsKey(key)) {
            return new Outcome(Outcome.Status.LOCKED, 0, null, 0);
        }
        long deadline = Expiry.after(ttlMillis).deadline(now, Expiry.NEVER);
        addLock(key, new Lock(stamp, deadline));
        Entry entry = unexpiredEntry(key, stamp, changes);
        return entry == null
                ? new Outcome(Outcome.Status.HELD, 0, null, stamp)
                : new Outcome(Outcome.Status.HELD, entry.version(), entry.value(), stamp);
    }

    /** Returns the validator, creating it lazily. Loads that started before the cache was created are stale. */
    PutFromLoadValidator validator() {
        if (guard == null) {
            guard = new PutFromLoadValidator(info.id(), total);
        }
        return guard;
    }

    @Nullable
    PutFromLoadValidator validatorOrNull() {
        return guard;
    }

    /** Takes over the validator of the cache that this one replaces. */
    CacheData withValidator(PutFromLoadValidator from) {
        guard = from;
        return this;
    }

    private void remove(Bytes key, long stamp, List<Change> changes) {
        Entry before = unexpiredEntry(key, stamp, changes);
        evictions.onWrite(key);
        if (before != null) {
            set(key, before, null);
            changes.add(new Change(Change.Kind.REMOVED, info.id(), key, before, null, stamp));
        }
    }

    private void fill(Bytes key, Bytes value, long stamp, List<Change> changes) {
        Entry before = unexpiredEntry(key, stamp, changes);
        Mutation put = new Mutation.Put(value, Expiry.BY_RULE);
        Entry after = put.applyTo(before, owner.expiryRule(), stamp);
        if (before != null || after != null) {
            set(key, before, after);
            recordChange(put, key, before, after, stamp, changes);
        }
    }

    /** Changes the revision of a key that may have no entry, for readers that watch its absence. */
    private void revise(Bytes key) {
        revisions.changing(key, entries.size());
        revisions.changed(key);
    }

    void reviseAll() {
        revisions.changeAll();
        revisions.changeAll();
    }

    /** Returns whether there was an entry. The removal counts as a write only when the lock ends, so that its holder can still store a value. */
    boolean removeUnderSoftLock(Bytes key, long stamp, List<Change> changes) {
        Entry before = unexpiredEntry(key, stamp, changes);
        if (before != null) {
            remove(key, stamp, changes);
            owner.recordAbsentWrite(key, before.version());
        }
        revise(key);
        return before != null;
    }

    /** Applies a write or, if it is refused, removes the key. Returns whether it stored a value. */
    boolean writeOrRemove(Command.Write write, long stamp, List<Change> changes) {
        Outcome outcome = write(write, stamp, changes);
        if (!outcome.held()) {
            removeUnderSoftLock(write.key(), stamp, changes);
            owner.recordAbsentWrite(write.key(), stamp);
        }
        return outcome.held() && outcome.afterVersion() != 0;
    }

    void softLock(Bytes key, long stamp, List<Change> changes) {
        validator().hold(key);
        remove(key, stamp, changes);
    }

    /** Removes the entries that a prefix lock selects, in key order, and the version floors if it selects all. */
    void removeSelected(PrefixLock lock, long stamp, List<Change> changes) {
        if (lock.since() == 0) {
            validator().versionFloors().dropPrefix(lock.prefix());
            evictions.onClear();
        }
        if (!lock.mayRemove(newestVersion)) {
            return;
        }
        BiPredicate<Bytes, Entry> selector = lock.selector();
        List<Bytes> selected = new ArrayList<>();
        entries.forEach((key, entry) -> {
            if (selector.test(key, entry)) {
                selected.add(key);
            }
        });
        Collections.sort(selected);
        selected.forEach(key -> remove(key, stamp, changes));
    }

    boolean passes(WriteCheck check, Predicate<Bytes> isOwn) {
        if (guard == null) {
            return check.since() > info.id();
        }
        Bytes key = check.slot().key();
        return check.isPrefix()
                ? guard.acceptsAll(key, check.since(), isOwn)
                : guard.accepts(key, check.since(), isOwn);
    }

    /** Returns whether only the key's one lock holder can have changed it. */
    boolean hasSoleWriter(Bytes key, long stamp) {
        return validator().isHeldAlone(key) && validator().isNewer(key, stamp);
    }

    /** Releases one soft lock on the key; {@code value} is null if the holder has no value or does not know it. */
    void softUnlock(Bytes key, @Nullable Bytes value, long stamp, List<Change> changes) {
        boolean sure = hasSoleWriter(key, stamp);
        validator().release(key, stamp);
        if (sure && value != null) {
            fill(key, value, stamp, changes);
        }
    }

    /** Stores an empty value unless the key is soft-locked, so that its version is the time of the last change. */
    void mark(Bytes key, long stamp, List<Change> changes) {
        if (!validator().isHeld(key) && validator().isNewer(key, stamp + 1)) {
            fill(key, Bytes.EMPTY, stamp, changes);
        }
    }

    Outcome putFromLoad(LoadCommand.PutFromLoad load, long stamp, List<Change> changes) {
        Bytes key = load.slot().key();
        Bytes value = load.value();
        if (validator().isHeld(key)) {
            return new Outcome(Outcome.Status.LOCKED, 0, null, stamp);
        }
        if (!validator().isNewer(key, load.began())) {
            return new Outcome(Outcome.Status.FAILED, 0, null, stamp);
        }
        Entry before = unexpiredEntry(key, stamp, changes);
        if (!validator().versionFloors().admit(load, before, Stamp.millis(stamp))) {
            return new Outcome(Outcome.Status.FAILED, 0, null, stamp);
        }
        ExpiryRule rule = owner.expiryRule();
        boolean hasNewTtl = !rule.equals(ExpiryRule.ETERNAL)
                && !rule.equals(info.definition().expiry());
        if (before == null
                || hasNewTtl
                || before.expiresAtMillis() != Expiry.NEVER
                || !before.value().equals(value)) {
            fill(key, value, stamp, changes);
        }
        Bytes replaced = load.isVersioned() && before != null && !before.value().equals(value) ? before.value() : null;
        return new Outcome(Outcome.Status.HELD, 0, replaced, stamp);
    }

    Outcome invalidate(Bytes key, long stamp, List<Change> changes) {
        validator().contend(key);
        validator().write(key, stamp);
        validator().versionFloors().drop(key);
        remove(key, stamp, changes);
        return new Outcome(Outcome.Status.HELD, 0, null, stamp);
    }

    private boolean holdsLock(Bytes key, long token, long stamp) {
        Lock lock = locks.get(key);
        return lock != null && lock.token() == token && lock.deadlineMillis() > Stamp.millis(stamp);
    }

    Outcome unlock(Bytes key, long token, long stamp) {
        boolean held = holdsLock(key, token, stamp);
        if (held) {
            locks.remove(key);
        }
        return new Outcome(held ? Outcome.Status.HELD : Outcome.Status.FAILED, 0, null, 0);
    }

    /** Starts passing replaced and removed entries to a view. */
    void startRetaining(RetainedEntries kept) {
        retained = kept;
    }

    /** Called when a clear or destroy has removed this object from the state. */
    void detached() {
        RetainedEntries kept = retained;
        if (kept != null) {
            kept.detached(footprint.entryBytes());
        }
    }

    void stopRetaining() {
        retained = null;
    }
}
