package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Clients with stale routing hints. An operation of several steps continues at a random later time. */
final class SimulatedClients {
    private final SimulatedCluster cluster;
    private final Map<Bytes, SimulatedShard> hints = new TreeMap<>();
    private final List<Runnable> continuations = new ArrayList<>();
    private int values;

    SimulatedClients(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Drops the operations in progress, whose timestamps mean nothing to a shard with a new log. */
    void disconnect() {
        continuations.clear();
    }

    void step() {
        if (!continuations.isEmpty() && cluster.chance(Math.min(50, 4 * continuations.size()))) {
            continuations.remove(cluster.random.nextInt(continuations.size())).run();
            return;
        }
        CacheModel cache = cluster.any(cluster.caches);
        Bytes key = chooseKey(cache);
        int choice = cluster.random.nextInt(100);
        if (choice < 45) {
            send(cache, key, new Command.Write(cache.partitionId, key, condition(cache, key), put()));
        } else if (choice < 53) {
            remove(cache, key);
        } else if (choice < 60) {
            send(cache, key, new Command.Write(cache.partitionId, key, Condition.ANY, new Mutation.Touch(expiry())));
        } else if (choice < 70) {
            lock(cache, key);
        } else if (choice < 83) {
            load(cache, key);
        } else if (choice < 97) {
            read(cache, key);
        } else {
            clear(cache, SlotSet.ALL);
        }
    }

    /** Prefers the keys that are moving. */
    private Bytes chooseKey(CacheModel cache) {
        List<Bytes> moving = new ArrayList<>();
        for (SimulatedShard shard : cluster.shards) {
            Partition.Outgoing move = shard.outgoing(cache.partitionId);
            if (move != null) {
                cluster.keys.stream().filter(move.slots()::containsKey).forEach(moving::add);
            }
        }
        return cluster.any(!moving.isEmpty() && cluster.chance(60) ? moving : cluster.keys);
    }

    private Condition condition(CacheModel cache, Bytes key) {
        return cluster.chance(80) ? Condition.ANY : new Condition.VersionIs(cache.keys.get(key).newestVersion);
    }

    private Expiry expiry() {
        return cluster.chance(60)
                ? Expiry.ETERNAL
                : Expiry.after(1 + cluster.random.nextInt(cluster.chance(50) ? 300 : 5_000));
    }

    private Mutation put() {
        return new Mutation.Put(Bytes.wrap(Integer.toString(values++).getBytes(StandardCharsets.US_ASCII)), expiry());
    }

    private SimulatedShard route(CacheModel cache, Bytes key) {
        if (cluster.chance(70)) {
            cluster.shards.stream()
                    .filter(shard -> shard.owned(cache.partitionId).containsKey(key))
                    .forEach(owner -> hints.put(key, owner));
        }
        return hints.getOrDefault(key, cluster.home());
    }

    private Outcome send(CacheModel cache, Bytes key, Command command) {
        SimulatedShard shard = route(cache, key);
        Partition.Outgoing move = shard.outgoing(cache.partitionId);
        boolean thaws = cluster.broken == BrokenRule.FREEZE_REFUSES_WRITES && isFrozen(shard, move);
        if (thaws) {
            shard.apply(new Command.Sharding(new ShardCommand.EndMove(move.move(), cache.partitionId, move.move())));
        }
        Outcome outcome = cluster.apply(shard, command);
        if (thaws) {
            cluster.refreeze(shard, cache.partitionId, move);
        }
        return outcome;
    }

    private static boolean isFrozen(SimulatedShard shard, Partition.Outgoing move) {
        return move != null && move.isFrozenAt(shard.state().lastStamp());
    }

    private void remove(CacheModel cache, Bytes key) {
        send(cache, key, new Command.Write(cache.partitionId, key, Condition.ANY, Mutation.REMOVE));
    }

    private void lock(CacheModel cache, Bytes key) {
        Outcome locked = send(cache, key, new Command.LockKey(cache.partitionId, key, cluster.random.nextInt(8_000)));
        if (locked.held()) {
            long token = locked.afterVersion();
            Command release = cluster.chance(50)
                    ? new Command.UnlockKey(cache.partitionId, key, token)
                    : new Command.Write(cache.partitionId, key, Condition.ANY, put(), Command.Returning.NOTHING, token);
            continuations.add(() -> send(cache, key, release));
        }
    }

    /** A guarded load, whose timestamp is a sample of every shard's clock. */
    private void load(CacheModel cache, Bytes key) {
        long[] sample = cluster.shards.stream()
                .mapToLong(shard -> shard.state().lastStamp())
                .toArray();
        CacheModel.KeyState state = cache.keys.get(key);
        int writes = state.writes;
        later(cluster.random.nextInt(6), () -> {
            SimulatedShard shard = route(cache, key);
            Condition guard = new Condition.AbsentSince(sample[cluster.shards.indexOf(shard)]);
            boolean isStale = state.writes != writes && cluster.caches.contains(cache);
            if (cluster.apply(shard, new Command.Write(cache.partitionId, key, guard, put()))
                    .held()) {
                Violation.check(
                        !isStale, Violation.Kind.STALE_LOAD, () -> shard.name + " stored a stale load of " + key);
                cluster.count("stored loads", 1);
            }
        });
        if (cluster.chance(40)) {
            remove(cache, key);
        }
    }

    private void later(int turns, Runnable action) {
        continuations.add(turns == 0 ? action : () -> later(turns - 1, action));
    }

    /** Checks ownership, reads the entry and checks ownership again, with any other events in between. */
    private void read(CacheModel cache, Bytes key) {
        SimulatedShard shard = route(cache, key);
        Partition before = shard.partition(cache.partitionId);
        continuations.add(() -> {
            Entry actual = shard.state().get(cache.partitionId, key);
            Entry expected = cache.keys.get(key).entryAt(shard.state().lastStamp());
            continuations.add(() -> {
                Partition after = shard.partition(cache.partitionId);
                if (cluster.caches.contains(cache) && after != null && after.ownedSince(before, List.of(key))) {
                    Violation.check(
                            Objects.equals(actual, expected),
                            Violation.Kind.WRONG_ENTRY,
                            () -> "read " + actual + " for " + key + " from " + shard.name + " instead of " + expected);
                    cluster.count("reads", 1);
                }
            });
        });
    }

    /** Clears one shard, and continues until all slots are covered. */
    private void clear(CacheModel cache, SlotSet remaining) {
        SimulatedShard shard = route(cache, chooseKey(cache));
        Partition.Outgoing move = shard.outgoing(cache.partitionId);
        boolean wasFrozen = isFrozen(shard, move);
        Outcome outcome = cluster.apply(shard, new ShardCommand.ClearSlots(cache.partitionId, remaining));
        if (cluster.broken == BrokenRule.CLEAR_THAWS && wasFrozen) {
            cluster.refreeze(shard, cache.partitionId, move);
        }
        SlotSet left = remaining.minus(SlotSet.of(outcome.beforeValue()));
        if (!left.isEmpty() && cluster.chance(80)) {
            continuations.add(() -> clear(cache, left));
        }
    }
}
