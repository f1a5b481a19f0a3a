package io.concordcache.raft.core;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A replicated command. Commands are immutable and carry data, never code.
 *
 * <p>A cache operation is a condition plus a mutation, so the log format does not depend on the methods of any API. An
 * expected failure is never thrown; it is reported in the {@link Outcome}.
 */
public sealed interface Command {

    /**
     * Applies this command. Returns one outcome per key, or a single outcome for a command without keys. Called by the
     * state machine.
     */
    List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes);

    /** Returns whether this command changes several keys that readers must see change atomically. */
    default boolean isAtomicOverKeys() {
        return false;
    }

    /** Returns the lowest {@link FeatureLevel} at which the log may contain this command. */
    default int level() {
        return FeatureLevel.INITIAL;
    }

    /** Reports the permissions that the sender needs. */
    void needs(Needs needs);

    /** Receives the keys and caches that a command may change. */
    interface Touched {
        void key(long cacheId, Bytes key);

        void cache(long cacheId);
    }

    /**
     * Reports the keys and caches that this command may change, possibly more than once. A {@link Part} and a
     * {@link Mutation.Extend} report nothing.
     */
    default void touches(Touched touched) {
        // most commands change no entry
    }

    /** Whether a write returns the previous value. */
    enum Returning {
        NOTHING,
        VALUE_BEFORE
    }

    /**
     * A conditional write of one key.
     *
     * @param lock the token of a {@link LockKey}, which a successful write releases; 0 or {@link #LOAD} for none
     */
    record Write(long cacheId, Bytes key, Condition when, Mutation then, Returning returning, long lock)
            implements Command {
        /** A token that no lock has, which marks a loaded value for the {@link LoadHistory}. Every release applies it like any other such token. */
        public static final long LOAD = 1;

        public Write(long cacheId, Bytes key, Condition when, Mutation then) {
            this(cacheId, key, when, then, Returning.NOTHING, 0);
        }

        /** Returns a copy with the given condition. */
        public Write when(Condition other) {
            return new Write(cacheId, key, other, then, returning, lock);
        }

        @Override
        public int level() {
            if (when instanceof Condition.NotRemoved || (then instanceof Mutation.Put put && put.hasTwoTtls())) {
                return FeatureLevel.EXACT_EXPIRY;
            }
            if (then instanceof Mutation.Extend) {
                return FeatureLevel.DEFERRED_ACCESS;
            }
            if (when instanceof Condition.AbsentUnderSoftLock) {
                return FeatureLevel.ANNOTATION_LOCKS;
            }
            if (when instanceof Condition.AbsentUnderLock) {
                return FeatureLevel.PARTITIONED_CACHES;
            }
            return when instanceof Condition.AbsentSince || when instanceof Condition.UnwrittenSince
                    ? FeatureLevel.GUARDED_LOADS
                    : FeatureLevel.INITIAL;
        }

        @Override
        public void needs(Needs needs) {
            Expiry ttl = then instanceof Mutation.Touch touch
                    ? touch.expiry()
                    : then instanceof Mutation.Extend extend ? extend.expiry() : null;
            if (ttl == null) {
                needs.role(Role.WRITE, cacheId);
            } else if (ttl.equals(Expiry.BY_RULE)) {
                needs.role(Role.READ, cacheId); // readers extend the TTL on access
            } else {
                needs.ttlChange(cacheId, then);
            }
            if (returning == Returning.VALUE_BEFORE) {
                needs.role(Role.READ, cacheId);
            }
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            CacheData cache = state.data(cacheId);
            if (!state.shards().admit(this, stamp)) {
                return List.of(Outcome.MOVED);
            }
            return List.of(cache == null ? Outcome.NO_CACHE : cache.write(this, stamp, changes));
        }

        @Override
        public void touches(Touched touched) {
            boolean isCheck = (when instanceof Condition.AbsentUnderSoftLock || when instanceof Condition.AbsentSince)
                    && then instanceof Mutation.Touch
                    && returning == Returning.NOTHING;
            if (!isCheck) { // which must not invalidate its sender's cached miss
                touchKey(touched);
            }
        }

        private void touchKey(Touched touched) {
            if (!(then instanceof Mutation.Extend)) {
                touched.key(cacheId, key);
            }
        }
    }

    /**
     * Writes several keys of one cache, each with its own condition. Readers see all of the writes or none. Nothing is
     * written if any key is locked. Keys must be distinct, or two values of a key would have the same version.
     */
    record Batch(long cacheId, List<Write> writes) implements Command {
        public Batch {
            writes = List.copyOf(writes);
            Set<Bytes> keys = new HashSet<>(writes.size() * 2);
            for (Write write : writes) {
                if (!keys.add(write.key())) {
                    throw new IllegalArgumentException("duplicate key in batch: " + write.key());
                }
                if (write.cacheId() != cacheId) {
                    throw new IllegalArgumentException("all writes of a batch must be to the same cache");
                }
            }
        }

        @Override
        public int level() {
            int level = FeatureLevel.INITIAL;
            for (Write write : writes) {
                level = Math.max(level, write.level());
            }
            return level;
        }

        @Override
        public void needs(Needs needs) {
            if (writes.isEmpty()) {
                needs.role(Role.WRITE, cacheId);
            }
            writes.forEach(write -> write.needs(needs));
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            CacheData cache = state.data(cacheId);
            if (cache == null) {
                return Collections.nCopies(writes.size(), Outcome.NO_CACHE);
            }
            for (Write write : writes) {
                if (cache.isLockedAgainst(write, stamp)) {
                    return Collections.nCopies(writes.size(), new Outcome(Outcome.Status.LOCKED, 0, null, 0));
                }
            }
            return writes.stream()
                    .map(write ->
                            state.shards().admit(write, stamp) ? cache.write(write, stamp, changes) : Outcome.MOVED)
                    .toList();
        }

        @Override
        public boolean isAtomicOverKeys() {
            return writes.size() > 1;
        }

        @Override
        public void touches(Touched touched) {
            writes.forEach(write -> write.touchKey(touched));
        }
    }

    /**
     * Removes all entries of a cache without a change per entry (JSR-107 {@code Cache.clear}). Loads by transactions
     * that started earlier are refused afterwards, see {@link PutFromLoad}.
     */
    record Clear(long cacheId) implements Command {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.WRITE, cacheId);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.clear(cacheId, stamp, changes));
        }

        @Override
        public void touches(Touched touched) {
            touched.cache(cacheId);
        }
    }

    /**
     * Refuses the loads that started before this command, and keeps the entries. The {@code afterVersion} is its
     * timestamp. For a {@link Partition}, the {@code beforeValue} is the set of slots that it covers.
     *
     * @param keys empty for all keys of the cache
     */
    record FenceLoads(long cacheId, List<Bytes> keys) implements Command {
        public FenceLoads {
            keys = List.copyOf(keys);
        }

        /** Creates a fence for all keys. */
        public FenceLoads(long cacheId) {
            this(cacheId, List.of());
        }

        @Override
        public int level() {
            return FeatureLevel.GUARDED_LOADS;
        }

        @Override
        public void needs(Needs needs) {
            needs.role(Role.WRITE, cacheId);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            CacheData cache = state.data(cacheId);
            Outcome fenced = cache == null ? Outcome.NO_CACHE : cache.fenceLoads(keys, stamp);
            Partition partition = state.shards().partition(cacheId);
            return List.of(
                    partition == null
                            ? fenced
                            : new Outcome(
                                    fenced.status(),
                                    0,
                                    state.shards().served(cacheId).toBytes(),
                                    stamp));
        }

        /** Reported as a change so that a later miss on any node has a later timestamp. */
        @Override
        public void touches(Touched touched) {
            if (keys.isEmpty()) {
                touched.cache(cacheId);
            }
            keys.forEach(key -> touched.key(cacheId, key));
        }
    }

    /**
     * Raises the {@link FeatureLevel}; fails if it is already that high. Only the leader appends it, after querying all
     * members.
     *
     * @param target from 2 to {@link FeatureLevel#LATEST}
     */
    record SetLevel(int target) implements Command {
        public SetLevel {
            if (target <= FeatureLevel.INITIAL || target > FeatureLevel.LATEST) {
                throw new IllegalArgumentException("feature level " + target + "; this release can raise it to "
                        + FeatureLevel.LATEST + " at most");
            }
        }

        @Override
        public void needs(Needs needs) {
            needs.membership();
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.raiseLevel(target, stamp));
        }
    }

    /** Creates a cache. Fails if the name is in use; {@code beforeVersion} is then the id of the existing cache. */
    record CreateCache(CacheDefinition definition) implements Command {
        @Override
        public int level() {
            return definition.isPartitioned() ? FeatureLevel.PARTITIONED_CACHES : FeatureLevel.INITIAL;
        }

        @Override
        public void needs(Needs needs) {
            String amended = Amendment.of(definition);
            needs.role(Role.ADMIN, amended == null ? definition.name() : amended);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.create(definition, stamp));
        }
    }

    /** Destroys a cache and its entries. */
    record DestroyCache(long cacheId) implements Command {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.ADMIN, cacheId);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.destroy(cacheId, stamp, changes));
        }

        @Override
        public void touches(Touched touched) {
            touched.cache(cacheId);
            touched.cache(Partition.idOf(cacheId)); // if it is partitioned
        }
    }

    /** Only advances the replicated clock, which expires the entries that are due. From {@link FeatureLevel#ANNOTATION_LOCKS}, the {@code afterVersion} is its timestamp. */
    record Tick() implements Command {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(new Outcome(
                    Outcome.Status.HELD, 0, null, state.level() < FeatureLevel.ANNOTATION_LOCKS ? 0 : stamp));
        }
    }

    /**
     * Locks a key for a bounded time, so that a caller that keeps losing optimistic updates makes progress. While the
     * lock is held, other callers' writes of the key fail with {@link Outcome.Status#LOCKED}; reads, expiry, eviction,
     * clear and destroy are not blocked. The outcome includes the current value.
     *
     * @param ttlMillis the time until the lock expires, in milliseconds of the replicated clock
     */
    record LockKey(long cacheId, Bytes key, long ttlMillis) implements Command {
        public LockKey {
            if (ttlMillis < 0) {
                throw new IllegalArgumentException("lock TTL must not be negative: " + ttlMillis + " ms");
            }
        }

        @Override
        public void needs(Needs needs) {
            needs.role(Role.WRITE, cacheId);
            needs.role(Role.READ, cacheId); // the outcome includes the value
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            CacheData cache = state.data(cacheId);
            if (state.shards().refusesWrite(cacheId, key, stamp)) {
                return List.of(Outcome.MOVED);
            }
            return List.of(cache == null ? Outcome.NO_CACHE : cache.lock(key, ttlMillis, stamp, changes));
        }
    }

    /** Releases a lock; fails if it is no longer held with this token. */
    record UnlockKey(long cacheId, Bytes key, long lock) implements Command {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.WRITE, cacheId);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            CacheData cache = state.data(cacheId);
            if (state.shards().refusesWrite(cacheId, key, stamp)) {
                return List.of(Outcome.MOVED);
            }
            return List.of(cache == null ? Outcome.NO_CACHE : cache.unlock(key, lock, stamp));
        }
    }

    /**
     * Opens a session (Raft dissertation, 6.3), whose id is the {@code afterVersion}, see {@link ClientId#of}. A
     * duplicate opens a second session, which expires like any idle one.
     */
    record Register() implements Command {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.register(stamp));
        }
    }

    /**
     * Grants or renews a member's read lease, counted from when the member sent this command. During the lease the
     * member serves linearizable reads from its own replica, and writes wait for it.
     *
     * <p>The command changes no replicated state. Each member tracks the leases by its own clock.
     *
     * @param holder the member's id; see {@link #release} for an exception
     * @param nonce chosen by the holder to recognize its own command when it applies it, and to name it in a release
     * @param millis the duration in elapsed time; 0 in a release
     */
    record RenewLease(String holder, long nonce, long millis) implements Command {
        /** No member's id begins with it. */
        private static final String RELEASE_PREFIX = "=";

        public RenewLease {
            if (millis < 0) {
                throw new IllegalArgumentException("lease duration must not be negative: " + millis + " ms");
            }
        }

        /**
         * Returns the command that ends the grant with this nonce. It has a prefix before the member's id, because release 0.7.0 would
         * otherwise end whatever lease the member holds when the command arrives.
         */
        public static RenewLease release(String member, long nonce) {
            return new RenewLease(RELEASE_PREFIX + member, nonce, 0);
        }

        /** Returns the member whose grant this command ends, or null. A release by 0.7.0 names no grant, and ends none. */
        public @Nullable String releasedHolder() {
            return millis == 0 && holder.startsWith(RELEASE_PREFIX) ? holder.substring(RELEASE_PREFIX.length()) : null;
        }

        @Override
        public void needs(Needs needs) {
            needs.membership();
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(new Outcome(Outcome.Status.HELD, 0, null, 0));
        }
    }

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
            implements Command {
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
    record SoftUnlock(LockId id, List<Fill> fills, List<Slot> marks, List<VersionFloor> floors) implements Command {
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
            implements Command {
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
    record EndUpdate(long cacheId, LockId id, boolean wholeCache, List<Write> writes) implements Command {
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

    /** A step of the shard protocol. */
    record Sharding(ShardCommand step) implements Command {
        @Override
        public int level() {
            return step instanceof RecoveryStep || step instanceof ShardCommand.Trim
                    ? FeatureLevel.SHARD_RECOVERY
                    : FeatureLevel.PARTITIONED_CACHES;
        }

        @Override
        public void needs(Needs needs) {
            step.needs(needs);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(step.applyTo(state.shards(), stamp, changes));
        }

        @Override
        public void touches(Touched touched) {
            step.touches(touched);
        }
    }

    /** The new value of a slot. */
    record Fill(Slot slot, Bytes value) {}

    /**
     * The lowest row version that a {@link PutFromLoad} may store in a slot. It is dropped by {@link Invalidate},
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

    /**
     * Stores a value that a transaction has read from a database, unless it may be stale. The status is locked if the
     * key is soft-locked, and failed if the key was written, invalidated or cleared after the transaction started. The
     * {@code afterVersion} is this command's timestamp in these cases too.
     *
     * @param began one more than a timestamp that was applied before the transaction started reading
     * @param rowVersion the load fails if this is below the key's {@link VersionFloor}. It becomes the floor if the key has
     *     one, or has a different value, which the outcome then carries as its {@code beforeValue}
     */
    record PutFromLoad(Slot slot, long began, Bytes value, long rowVersion) implements Command {
        /** The row version of a load that no floor refuses. */
        public static final long NO_VERSION = Long.MIN_VALUE;

        /** Creates a load without a row version. */
        public PutFromLoad(Slot slot, long began, Bytes value) {
            this(slot, began, value, NO_VERSION);
        }

        /** Returns whether it has a row version. */
        public boolean isVersioned() {
            return rowVersion != NO_VERSION;
        }

        @Override
        public int level() {
            return isVersioned() ? FeatureLevel.VERSION_FLOORS : FeatureLevel.INITIAL;
        }

        @Override
        public void needs(Needs needs) {
            needs.role(Role.WRITE, slot.cacheId());
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            CacheData cache = state.data(slot.cacheId());
            return List.of(cache == null ? Outcome.NO_CACHE : cache.putFromLoad(this, stamp, changes));
        }

        @Override
        public void touches(Touched touched) {
            touched.key(slot.cacheId(), slot.key());
        }
    }

    /** Removes an entry because its source data changed. Loads that started earlier are refused afterwards. */
    record Invalidate(Slot slot) implements Command {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.WRITE, slot.cacheId());
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            CacheData cache = state.data(slot.cacheId());
            return List.of(cache == null ? Outcome.NO_CACHE : cache.invalidate(slot.key(), stamp, changes));
        }

        @Override
        public void touches(Touched touched) {
            touched.key(slot.cacheId(), slot.key());
        }
    }

    /**
     * A chunk of a command that is too large for one log entry. The first chunk starts a transfer, whose id is its
     * {@code afterVersion}. The last applies the whole command atomically and has its outcomes. Fails if an earlier
     * chunk is missing or the transfer has timed out.
     *
     * @param transfer the transfer id; 0 for the first chunk
     * @param index zero-based
     */
    record Part(long transfer, int index, int count, Bytes content) implements Command {
        public Part {
            if (index < 0 || index >= count) {
                throw new IllegalArgumentException("invalid chunk index " + index + " of " + count);
            }
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
            if (isLast()) {
                needs.whole(this);
            }
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return state.receive(this, stamp, changes);
        }

        @Override
        public boolean isAtomicOverKeys() {
            return isLast();
        }

        /** Returns whether this chunk completes the command. */
        public boolean isLast() {
            return index == count - 1;
        }
    }
}
