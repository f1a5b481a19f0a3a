package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.plan.SlotPlacement;
import io.concordcache.raft.store.ShardHealth;
import io.concordcache.raft.store.ShardHealth.Status;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One check of all shards. On a server of an added shard it covers only that shard. Blocks for the timeout at most. */
public final class ShardHealthCheck {
    private final ShardDirectory directory;
    private final Duration timeout;
    private final long deadline;
    private final long retryDeadline;

    public ShardHealthCheck(ShardDirectory directory, Duration timeout) {
        this.directory = directory;
        this.timeout = timeout;
        this.deadline = System.nanoTime() + timeout.toNanos();
        this.retryDeadline = System.nanoTime() + timeout.toNanos() / 10;
    }

    List<ShardHealth> run() {
        return evaluate(read());
    }

    /** Evaluates states that were just read with the same timeout, by shard id. */
    public List<ShardHealth> evaluate(Map<Long, ShardState> states) {
        Map<Long, Integer> ownerless = ownerless(states);
        if (!ownerless.isEmpty() && !ownerless.equals(ownerless(read()))) {
            ownerless = Map.of(); // a whole move fell between the responses of two shards
        }
        List<ShardHealth> all = new ArrayList<>();
        for (ShardConnection shard : directory.connections()) {
            long id = shard.shard().id();
            all.add(healthOf(shard, states.get(id), ownerless.getOrDefault(id, 0)));
        }
        return all;
    }

    /** The second pass covers the shards that the home shard has just named. A shard whose last refresh failed is awaited briefly. */
    private Map<Long, ShardState> read() {
        Map<ShardConnection, CompletableFuture<@Nullable ShardState>> pending = new HashMap<>();
        Map<Long, ShardState> states = new HashMap<>();
        for (int pass = 0; pass < 2; pass++) {
            directory.connections().forEach(shard -> pending.computeIfAbsent(shard, ShardConnection::refresh));
            pending.forEach((shard, future) -> {
                ShardState state = ShardDirectory.await(future, shard.failure() == null ? deadline : retryDeadline);
                if (state != null) {
                    states.put(shard.shard().id(), state);
                }
            });
        }
        return states;
    }

    /** Counts the slots that no shard owns or is receiving, by the shard that should own them; empty if that cannot be known. */
    private static Map<Long, Integer> ownerless(Map<Long, ShardState> states) {
        ShardState home = states.get(Topology.HOME);
        if (home == null
                || home.identity().isDataShard()
                || states.values().stream().anyMatch(ShardState::isSuspended)) {
            return Map.of();
        }
        Topology topology = home.identity().topology();
        if (topology.shards().stream()
                .anyMatch(shard -> shard.state() != Topology.State.LOST && !states.containsKey(shard.id()))) {
            return Map.of();
        }
        List<SlotSet> gaps = home.partitions().stream()
                .map(cache -> ownerless(states, cache.info().id()))
                .filter(slots -> !slots.isEmpty())
                .toList();
        if (gaps.isEmpty()) {
            return Map.of();
        }
        SlotPlacement placement = new SlotPlacement(topology);
        Map<Long, Integer> counts = new HashMap<>();
        for (Topology.Shard shard : topology.shards()) {
            counts.put(
                    shard.id(),
                    gaps.stream()
                            .mapToInt(slots -> slots.intersection(placement.shareOf(shard.id()))
                                    .size())
                            .sum());
        }
        return counts;
    }

    private static SlotSet ownerless(Map<Long, ShardState> states, long partitionId) {
        SlotSet left = SlotSet.ALL;
        for (ShardState state : states.values()) {
            Partition partition = state.partition(partitionId);
            if (partition != null) {
                Partition.Incoming incoming = partition.incoming();
                left = left.minus(partition.owned()).minus(incoming == null ? SlotSet.NONE : incoming.slots());
            }
        }
        return left;
    }

    private ShardHealth healthOf(ShardConnection shard, @Nullable ShardState state, int ownerless) {
        String name = nameOf(shard);
        if (state == null) {
            StoreException failure = shard.failure();
            return new ShardHealth(
                    name,
                    Status.UNREACHABLE,
                    failure == null ? "no response within " + timeout.toMillis() + " ms" : failure.getMessage());
        } else if (state.isSuspended()) {
            return new ShardHealth(name, Status.UNCONFIRMED, ShardHealth.AWAITS_CONFIRMATION);
        } else if (ownerless > 0) {
            return new ShardHealth(
                    name, Status.INCOMPLETE, ownerless + " of its hash slots have no owner; see: concord shards list");
        }
        return shard.isRelayed()
                ? new ShardHealth(
                        name, Status.RELAYED, "it cannot be reached directly, and is served through the home shard")
                : new ShardHealth(name, Status.UP, null);
    }

    /** On a server of an added shard, the directory's first connection is to that shard. */
    private static String nameOf(ShardConnection shard) {
        ShardState state = shard.state();
        if (state == null
                || shard.shard().id() != Topology.HOME
                || !state.identity().isDataShard()) {
            return shard.shard().name();
        }
        Topology.Shard own = state.identity().topology().shard(state.identity().shardId());
        return own == null ? String.valueOf(state.identity().shardId()) : own.name();
    }
}
