package io.concordcache.raft.member.rpc;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;

/** Refuses commands that would bypass the routing of partitioned caches. */
final class ShardRules {
    private ShardRules() {}

    /** @throws RequestRejectedException if the command must not be appended */
    static void check(Command command, CacheState state) {
        if (command instanceof ControlCommand.CreateCache create) {
            checkCreation(create.definition(), state);
        } else if (command instanceof ControlCommand.DestroyCache destroy) {
            if (Partition.isPartitionId(destroy.cacheId()) && state.exists(Partition.idOf(destroy.cacheId()))) {
                throw new RequestRejectedException(
                        Reason.PARTITIONED, "the home partition is destroyed only with its cache");
            }
        } else if (state.shards().hasPartitions() && !(command instanceof Command.Sharding)) {
            checkAccess(command, state);
        }
    }

    private static void checkCreation(CacheDefinition definition, CacheState state) {
        String name = definition.name();
        if (state.shards().identity().isDataShard()) {
            throw new RequestRejectedException(
                    Reason.PARTITIONED,
                    "the cache '" + name + "' was not created: these servers are an added shard of their cluster;"
                            + " connect to the servers of the home shard");
        }
        if (definition.isPartitioned()
                && Amendment.of(definition) == null
                && (CacheDefinition.isRegion(name) || CacheDefinition.isReserved(name))) {
            throw new RequestRejectedException(
                    Reason.PARTITIONED,
                    "the cache '" + name + "' cannot be partitioned: Hibernate regions, sessions and feature flags"
                            + " stay on the home shard; remove its setting 'partitioned'");
        }
    }

    private static void checkAccess(Command command, CacheState state) {
        boolean checksOwnership = command instanceof Command.Write
                || command instanceof Command.Batch
                || command instanceof LoadCommand.FenceLoads
                || command instanceof SoftLockCommand.BeginUpdate
                || command instanceof SoftLockCommand.EndUpdate
                || command instanceof Command.LockKey;
        Command.Touched check = new Command.Touched() {
            @Override
            public void key(long cacheId, Bytes key) {
                cache(cacheId);
            }

            @Override
            public void cache(long cacheId) {
                if (Partition.isPartitionId(cacheId)
                        ? !checksOwnership
                        : state.shards().isPartitioned(cacheId)) {
                    CacheInfo cache = state.cache(cacheId);
                    if (cache != null) {
                        throw RequestRejectedException.partitioned(
                                cache.definition().name());
                    }
                }
            }
        };
        command.touches(check);
        if (command instanceof Command.LockKey lock) {
            check.cache(lock.cacheId());
        } else if (command instanceof SoftLockCommand.SoftLock lock) {
            lock.checks().forEach(each -> check.cache(each.slot().cacheId()));
        }
    }
}
