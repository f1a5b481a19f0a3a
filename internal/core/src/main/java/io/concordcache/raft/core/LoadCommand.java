package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.core.value.Slot;
import java.util.List;

/** A command that stores a value from a database, or that refuses the loads which may be stale. */
public sealed interface LoadCommand extends Command {

    /**
     * Stores a value that a transaction has read from a database, unless it may be stale. The status is locked if the
     * key is soft-locked, and failed if the key was written, invalidated or cleared after the transaction started. The
     * {@code afterVersion} is this command's timestamp in these cases too.
     *
     * @param began one more than a timestamp that was applied before the transaction started reading
     * @param rowVersion the load fails if this is below the key's {@link SoftLockCommand.VersionFloor}. It becomes the floor if the key has
     *     one, or has a different value, which the outcome then carries as its {@code beforeValue}
     */
    record PutFromLoad(Slot slot, long began, Bytes value, long rowVersion) implements LoadCommand {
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
    record Invalidate(Slot slot) implements LoadCommand {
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
     * Refuses the loads that started before this command, and keeps the entries. The {@code afterVersion} is its
     * timestamp. For a {@link Partition}, the {@code beforeValue} is the set of slots that it covers.
     *
     * @param keys empty for all keys of the cache
     */
    record FenceLoads(long cacheId, List<Bytes> keys) implements LoadCommand {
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
}
