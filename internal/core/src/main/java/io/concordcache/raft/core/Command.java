package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Role;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A replicated command. Commands are immutable and carry data, never code.
 *
 * <p>A cache operation is a condition plus a mutation, so the log format does not depend on the methods of any API. An
 * expected failure is never thrown; it is reported in the {@link Outcome}.
 *
 * <p>The commands on entries are declared here, and each other topic has a subinterface.
 */
public sealed interface Command
        permits Command.Write,
                Command.Batch,
                Command.Clear,
                Command.LockKey,
                Command.UnlockKey,
                Command.Sharding,
                Command.Part,
                SoftLockCommand,
                LoadCommand,
                ControlCommand {

    /**
     * Applies this command. Returns one outcome per key, or a single outcome for a command without keys. Called by the
     * state machine.
     */
    List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes);

    /** Returns whether this command changes several keys that readers must see change atomically. */
    default boolean isAtomicOverKeys() {
        return false;
    }

    /** Returns whether this command may change the result of a read of any key, so that {@link #touches} cannot name them. */
    default boolean mayChangeAnyRead() {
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
     * that started earlier are refused afterwards, see {@link LoadCommand.PutFromLoad}.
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

        /** The last chunk applies the whole command, whose keys are unknown. */
        @Override
        public boolean mayChangeAnyRead() {
            return isLast();
        }

        /** Returns whether this chunk completes the command. */
        public boolean isLast() {
            return index == count - 1;
        }
    }
}
