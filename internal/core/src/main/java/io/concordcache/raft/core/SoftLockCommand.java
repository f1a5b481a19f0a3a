package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.WriteCheck;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A command that takes or releases the soft lock of a database transaction. */
public sealed interface SoftLockCommand extends Command {

    /**
     * Soft-locks the keys and caches that a transaction is about to change in a database, until its {@link SoftUnlock}.
     * Their entries are removed, and loads are refused. The lock is not exclusive, because the database orders
     * conflicting transactions. It must be applied before the database commits.
     *
     * <p>Commands with the same id extend one lock, and each restarts its TTL. On success {@code afterVersion} is the
     * timestamp. Fails if the lock has expired or was cancelled, in which case its owner must not commit. If one of the
     * caches does not exist, the status is {@link Outcome.Status#NO_CACHE} and nothing is locked.
     *
     * @param ttlMillis the time until the lock expires, in milliseconds of the replicated clock
     * @param slots the individual keys to lock
     * @param caches the ids of the caches to lock entirely
     * @param prefixes the key prefixes to lock
     * @param checks evaluated before anything is locked; the lock is acquired even if they fail. The {@code beforeValue} is
     *     the {@link java.util.BitSet#toByteArray() bit set} of the indices of the failed ones, or null if none failed
     */
    record SoftLock(
            LockId id,
            long ttlMillis,
            List<Slot> slots,
            List<Long> caches,
            List<PrefixLock> prefixes,
            List<WriteCheck> checks)
            implements SoftLockCommand {
        public SoftLock {
            slots = List.copyOf(slots);
            caches = List.copyOf(caches);
            prefixes = List.copyOf(prefixes);
            checks = List.copyOf(checks);
            if (ttlMillis < 0) {
                throw new IllegalArgumentException("lock TTL must not be negative: " + ttlMillis + " ms");
            }
        }

        /** Creates a lock without prefixes and checks, which every feature level supports. */
        public SoftLock(LockId id, long ttlMillis, List<Slot> slots, List<Long> caches) {
            this(id, ttlMillis, slots, caches, List.of(), List.of());
        }

        @Override
        public int level() {
            return prefixes.isEmpty() && checks.isEmpty() ? FeatureLevel.INITIAL : FeatureLevel.PREFIX_LOCKS;
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
            slots.forEach(slot -> needs.role(Role.WRITE, slot.cacheId()));
            caches.forEach(cacheId -> needs.role(Role.WRITE, cacheId));
            prefixes.forEach(prefix -> needs.role(Role.WRITE, prefix.cacheId()));
            checks.forEach(check -> needs.role(Role.WRITE, check.slot().cacheId()));
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.softLocks().lock(this, stamp, changes));
        }

        @Override
        public boolean isAtomicOverKeys() {
            return slots.size() > 1 || !caches.isEmpty() || !prefixes.isEmpty();
        }

        @Override
        public void touches(Touched touched) {
            slots.forEach(slot -> touched.key(slot.cacheId(), slot.key()));
            caches.forEach(touched::cache);
            prefixes.forEach(prefix -> touched.cache(prefix.cacheId()));
        }
    }

    /**
     * Releases a {@link SoftLock} after the database has committed or rolled back. Fails if there is no such lock, and
     * then prevents a delayed one with this id. Idempotent.
     *
     * @param fills new values; each is stored only if no other transaction can have changed the key since it was
     *     locked, otherwise the key stays absent
     * @param marks slots that, unless still locked by others, get an empty value whose version is this command's
     *     timestamp: the last update of a query space. Like the fills, they must be locked. All slots must be distinct,
     *     or two values would have the same version
     * @param floors each replaces its key's floor if a fill would be stored, and otherwise can only raise it. Other keys
     *     keep theirs
     */
    record SoftUnlock(LockId id, List<Fill> fills, List<Slot> marks, List<VersionFloor> floors)
            implements SoftLockCommand {
        public SoftUnlock {
            floors = List.copyOf(floors);
            fills = List.copyOf(fills);
            marks = List.copyOf(marks);
            Set<Slot> slots = new HashSet<>(marks);
            fills.forEach(fill -> slots.add(fill.slot()));
            if (slots.size() < fills.size() + marks.size()) {
                throw new IllegalArgumentException("duplicate slot in unlock of " + id);
            }
        }

        /** Creates an unlock without version floors. */
        public SoftUnlock(LockId id, List<Fill> fills, List<Slot> marks) {
            this(id, fills, marks, List.of());
        }

        @Override
        public int level() {
            return floors.isEmpty() ? FeatureLevel.INITIAL : FeatureLevel.VERSION_FLOORS;
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole(); // otherwise the lock id, which only its owner knows, is sufficient
            fills.forEach(fill -> needs.role(Role.WRITE, fill.slot().cacheId()));
            marks.forEach(mark -> needs.role(Role.WRITE, mark.cacheId()));
            floors.forEach(floor -> needs.role(Role.WRITE, floor.slot().cacheId()));
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.softLocks().unlock(this, stamp, changes));
        }

        @Override
        public boolean isAtomicOverKeys() {
            return fills.size() + marks.size() > 1;
        }

        @Override
        public void touches(Touched touched) {
            fills.forEach(fill -> touched.key(fill.slot().cacheId(), fill.slot().key()));
            marks.forEach(mark -> touched.key(mark.cacheId(), mark.key()));
        }
    }

    /**
     * A {@link SoftLock} in one cache that also takes plain writes, has listeners, or is partitioned. It removes the keys, also if the lock
     * already holds them. The {@code beforeVersion} is the number of removed entries. A {@link Partition} skips the slots that refuse writes, and
     * returns the others in the {@code beforeValue}.
     *
     * @param wholeCache whether to lock all keys; the sender lists those with entries, in as many commands as it needs
     */
    record BeginUpdate(long cacheId, LockId id, long ttlMillis, boolean wholeCache, List<Bytes> keys)
            implements SoftLockCommand {
        public BeginUpdate {
            keys = List.copyOf(keys);
            if (ttlMillis < 0) {
                throw new IllegalArgumentException("lock TTL must not be negative: " + ttlMillis + " ms");
            }
        }

        @Override
        public int level() {
            return FeatureLevel.ANNOTATION_LOCKS;
        }

        @Override
        public void needs(Needs needs) {
            needs.role(Role.WRITE, cacheId);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.softLocks().begin(this, stamp, changes));
        }

        @Override
        public boolean isAtomicOverKeys() {
            return keys.size() > 1;
        }

        @Override
        public void touches(Touched touched) {
            if (wholeCache) {
                touched.cache(cacheId);
            } else {
                keys.forEach(key -> touched.key(cacheId, key));
            }
        }
    }

    /**
     * Applies writes, and releases the lock of a {@link BeginUpdate}. Succeeds also if the lock has expired. The {@code beforeVersion} is the number
     * of stored values; the {@code beforeValue} is as for {@link BeginUpdate}.
     *
     * @param writes one for each key that was locked individually, and any for other keys. One that does not apply removes its key; a {@link Mutation.Touch} leaves it unchanged
     */
    record EndUpdate(long cacheId, LockId id, boolean wholeCache, List<Write> writes) implements SoftLockCommand {
        public EndUpdate {
            writes = new Batch(cacheId, writes).writes();
        }

        @Override
        public int level() {
            return writes.stream().mapToInt(Write::level).reduce(FeatureLevel.ANNOTATION_LOCKS, Math::max);
        }

        @Override
        public void needs(Needs needs) {
            needs.role(Role.WRITE, cacheId);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.softLocks().end(this, stamp, changes));
        }

        @Override
        public boolean isAtomicOverKeys() {
            return writes.size() > 1;
        }

        @Override
        public void touches(Touched touched) {
            if (wholeCache) {
                touched.cache(cacheId);
            } else {
                writes.forEach(write -> touched.key(cacheId, write.key()));
            }
        }
    }

    /** The new value of a slot. */
    record Fill(Slot slot, Bytes value) {}

    /**
     * The lowest row version that a {@link LoadCommand.PutFromLoad} may store in a slot. It is dropped by {@link LoadCommand.Invalidate},
     * {@link Clear}, and a {@link SoftLock} that removes all entries of the cache or of a prefix.
     *
     * @param ttlMillis after this time on the replicated clock, it applies only while the key has an entry
     */
    record VersionFloor(Slot slot, long rowVersion, long ttlMillis) {
        public VersionFloor {
            if (ttlMillis < 0) {
                throw new IllegalArgumentException("version floor TTL must not be negative: " + ttlMillis + " ms");
            }
        }
    }
}
