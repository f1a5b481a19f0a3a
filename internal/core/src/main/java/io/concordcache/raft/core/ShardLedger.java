package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardRecoveryState;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The sharding section of a {@link CacheState}: the group's identity and its partitions. Single writer; any thread may call the public
 * methods.
 */
public final class ShardLedger {
    static final Outcome HELD = new Outcome(Outcome.Status.HELD, 0, null, 0);
    static final Outcome FAILED = new Outcome(Outcome.Status.FAILED, 0, null, 0);

    private final CacheState state;
    private final ShardRecovery recovery;
    private final Map<Long, PartitionData> partitions = new ConcurrentSkipListMap<>();
    private volatile ShardIdentity identity = ShardIdentity.NONE;

    ShardLedger(CacheState state) {
        this.state = state;
        this.recovery = new ShardRecovery(state);
    }

    ShardRecovery recovery() {
        return recovery;
    }

    public ShardRegistry registry() {
        return recovery.current().registry();
    }

    /** Returns whether this shard serves no slot, because its log may have been rolled back. */
    public boolean isSuspended() {
        return recovery.current().suspension() != 0;
    }

    /** Returns the owned slots of a partition, unless this shard is suspended. */
    public SlotSet served(long partitionId) {
        Partition partition = isSuspended() ? null : partition(partitionId);
        return partition == null ? SlotSet.NONE : partition.owned();
    }

    public ShardIdentity identity() {
        return identity;
    }

    public boolean hasPartitions() {
        return !partitions.isEmpty();
    }

    /** Returns whether this is the id of a partitioned cache, whose entries only a routing client can reach. */
    public boolean isPartitioned(long cacheId) {
        return !Partition.isPartitionId(cacheId) && hasPartitions() && partitions.containsKey(Partition.idOf(cacheId));
    }

    /**
     * Returns whether other shards may act on a command, so that it must survive a power loss with durability {@code disk} too. A lagging
     * replica may not know the command's cache yet.
     */
    public boolean needsFsync(Command command) {
        return command instanceof Command.Sharding sharding
                ? !(sharding.step() instanceof ShardCommand.ClearSlots
                        || sharding.step() instanceof ShardCommand.Trim
                        || sharding.step() instanceof RecoveryStep.ReadWriteTimes
                        || sharding.step() instanceof RecoveryStep.ImportWriteTimes)
                : command instanceof ControlCommand.DestroyCache destroy
                        && (isPartitioned(destroy.cacheId()) || !state.exists(destroy.cacheId()));
    }

    /** Returns a partition; null if there is none with this id. */
    public @Nullable Partition partition(long partitionId) {
        PartitionData data = partitions.get(partitionId);
        return data == null ? null : data.partition();
    }

    /** Returns the state for routers and the coordinator, with the caller's estimate of the clock. */
    public ShardState describe(long nowMillis) {
        return describe(nowMillis, ShardGroup.UNKNOWN, 0);
    }

    /** As {@link #describe(long)}, with the {@link ShardState.Details} that only a member knows. */
    public ShardState describe(long nowMillis, ShardGroup group, long clockLeadMillis) {
        List<ShardState.PartitionState> all = new ArrayList<>();
        partitions.forEach((id, data) -> {
            CacheInfo info = state.level() >= FeatureLevel.EXACT_EXPIRY ? data.amendedInfo() : data.info();
            all.add(new ShardState.PartitionState(info, data.partition(), state.size(id), state.bytes(id)));
        });
        ShardRecoveryState now = recovery.current();
        ShardState.Details details = new ShardState.Details(now.registry(), now.suspension(), group, clockLeadMillis);
        return new ShardState(identity, all, state.level(), state.count(), state.lastStamp(), nowMillis, details);
    }

    /**
     * Returns the next entries of a move, in the order of slot and key; the first chunk also has the key locks. A chunk without entries is
     * the last. The chunks are complete if the move is released afterwards.
     *
     * @param after the last key of the previous chunk; null for the first
     * @param maxBytes the size at which a chunk ends
     * @return null if the move is not frozen
     */
    public @Nullable SlotChunk export(long partitionId, long move, @Nullable Bytes after, int maxBytes) {
        PartitionData data = partitions.get(partitionId);
        return data == null ? null : data.export(move, after, maxBytes);
    }

    /** Returns whether a write of the key must fail with {@link Outcome.Status#MOVED}. */
    boolean refusesWrite(long cacheId, Bytes key, long stamp) {
        if (!Partition.isPartitionId(cacheId)) {
            return false;
        }
        Partition partition = partition(cacheId);
        return partition == null || isSuspended() || !partition.acceptsWrite(key, stamp);
    }

    /** Returns false if this shard {@link #refusesWrite refuses} the write; otherwise records its time. */
    boolean admit(Command.Write write, long stamp) {
        if (refusesWrite(write.cacheId(), write.key(), stamp)) {
            return false;
        }
        if (write.then() instanceof Mutation.Put || write.then() instanceof Mutation.Remove) {
            recordWrite(write.cacheId(), write.key(), stamp);
        }
        return true;
    }

    void recordWrite(long cacheId, Bytes key, long stamp) {
        PartitionData data = Partition.isPartitionId(cacheId) ? partitions.get(cacheId) : null;
        if (data != null) {
            data.recordWrite(SlotSet.slotOf(key), stamp);
        }
    }

    void recordWrites(long cacheId, SlotSet slots, long stamp) {
        PartitionData data = partitions.get(cacheId);
        if (data != null) {
            for (int slot : slots.toArray()) {
                data.recordWrite(slot, stamp);
            }
        }
    }

    Collection<PartitionData> all() {
        return partitions.values();
    }

    void restore(ShardIdentity restored) {
        identity = restored;
    }

    /** Registers the partition of an existing cache. */
    PartitionData add(CacheInfo info, Partition partition) {
        PartitionData data = new PartitionData(state, info, partition);
        partitions.put(info.id(), data);
        return data;
    }

    @Nullable
    PartitionData data(long partitionId) {
        return partitions.get(partitionId);
    }

    /** Creates the home partition of a new cache, with all slots. */
    void created(CacheInfo cache) {
        CacheDefinition definition = cache.definition();
        CacheInfo info = new CacheInfo(Partition.idOf(cache.id()), definition);
        state.restore(info).validator().raise(cache.id() - 1);
        add(
                info,
                new Partition(SlotSet.ALL, null, null, definition.maxEntries(), definition.maxBytes(), cache.id(), 0));
    }

    void destroyed(long partitionId) {
        PartitionData data = partitions.remove(partitionId);
        if (data != null) {
            data.free();
            recovery.cacheDestroyed(partitionId);
        }
    }

    Outcome setTopology(Topology next, long stamp) {
        ShardIdentity now = identity;
        if (now.isDataShard() || next.version() != now.topology().version() + 1) {
            return FAILED;
        }
        recovery.topologyChanged(now.topology(), next);
        long group = registry().group(Topology.HOME).id(); // gives the same id again after a rollback
        identity = now.shardId() == Topology.HOME
                ? new ShardIdentity(now.homeId(), Topology.HOME, now.epoch(), next, "")
                : new ShardIdentity(group == 0 ? stamp : group, Topology.HOME, 0, next, "");
        return HELD;
    }

    Outcome beginRound(long stamp) {
        ShardIdentity now = identity;
        if (now.shardId() != Topology.HOME) {
            return FAILED;
        }
        enter(new ShardIdentity(now.homeId(), Topology.HOME, stamp, now.topology(), now.problem()));
        return new Outcome(Outcome.Status.HELD, 0, null, stamp);
    }

    Outcome report(String problem) {
        ShardIdentity now = identity;
        if (now.shardId() != Topology.HOME) {
            return FAILED;
        }
        identity = new ShardIdentity(now.homeId(), Topology.HOME, now.epoch(), now.topology(), problem);
        return HELD;
    }

    Outcome fence(ShardCommand.Fence fence) {
        ShardIdentity now = identity;
        boolean isSameCluster = now.homeId() == fence.homeId();
        boolean isClaimed = isSameCluster && now.shardId() == fence.shardId();
        if (fence.shardId() <= Topology.HOME) {
            return FAILED;
        }
        if (isClaimed && now.epoch() == fence.epoch()) {
            return HELD;
        }
        boolean isFree = now.shardId() == ShardIdentity.UNCLAIMED && state.count() == 0;
        // A late fence of a cancelled addition may have claimed the group under its previous id.
        boolean isAddedAgain = isSameCluster && now.isDataShard() && now.shardId() < fence.shardId() && isVacant();
        if (!(isClaimed || isFree || isAddedAgain) || (isSameCluster && fence.epoch() <= now.epoch())) {
            return FAILED;
        }
        if (!isClaimed) {
            recovery.set(ShardRecoveryState.NONE);
        }
        enter(new ShardIdentity(
                fence.homeId(), fence.shardId(), fence.epoch(), isClaimed ? now.topology() : Topology.INITIAL, ""));
        return HELD;
    }

    void enter(ShardIdentity next) {
        identity = next;
        partitions.values().forEach(PartitionData::thaw);
    }

    Outcome leave(long epoch, long stamp, List<Change> changes) {
        ShardIdentity now = identity;
        if (!now.isDataShard() || now.epoch() != epoch || !isVacant()) {
            return FAILED;
        }
        List.copyOf(partitions.keySet()).forEach(id -> state.destroy(id, stamp, changes));
        recovery.set(ShardRecoveryState.NONE);
        identity = new ShardIdentity(now.homeId(), ShardIdentity.UNCLAIMED, epoch, Topology.INITIAL, "");
        return HELD;
    }

    private boolean isVacant() {
        return all().stream()
                .map(PartitionData::partition)
                .allMatch(each -> each.owned().isEmpty() && each.outgoing() == null && each.incoming() == null);
    }

    Outcome define(ShardCommand.Define define, long stamp) {
        if (!identity.isDataShard() || identity.epoch() != define.epoch()) {
            return FAILED;
        }
        PartitionData known = partitions.get(define.info().id());
        if (known == null) {
            addVacant(define, stamp);
        } else {
            known.define(define);
        }
        return HELD;
    }

    void addVacant(ShardCommand.Define define, long stamp) {
        state.restore(define.info());
        // Counts as a loss, because a deleted partition of this id may have owned slots when a read began.
        add(define.info(), new Partition(SlotSet.NONE, null, null, define.maxEntries(), define.maxBytes(), 0, stamp));
    }

    /** Applies a coordinator's step to a partition, unless it is from another round or this shard is suspended. */
    Outcome step(long epoch, long partitionId, Function<PartitionData, Outcome> step) {
        return identity.shardId() == ShardIdentity.UNCLAIMED || identity.epoch() != epoch || isSuspended()
                ? FAILED
                : step(partitionId, step);
    }

    Outcome step(long partitionId, Function<PartitionData, Outcome> step) {
        PartitionData data = partitions.get(partitionId);
        return data == null ? Outcome.NO_CACHE : step.apply(data);
    }
}
