package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.StoreUnavailableException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The shards and the models of their caches. Checks the invariants after every command. */
final class SimulatedCluster {
    private static final long START_MILLIS = 1_700_000_000_000L;

    /** So that a chunk can end within a slot. */
    private static final List<Bytes> KEYS_OF_ONE_SLOT = IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> Bytes.wrap(Integer.toString(i).getBytes(StandardCharsets.US_ASCII)))
            .filter(key -> SlotSet.slotOf(key) == 6)
            .limit(3)
            .toList();

    final Random random;
    final BrokenRule broken;
    final List<SimulatedShard> shards = new ArrayList<>();
    final List<CacheModel> caches = new ArrayList<>();
    final List<Bytes> keys = new ArrayList<>();

    /** How often each kind of event happened. */
    final Map<String, Long> counts = new TreeMap<>();

    /** Checks further invariants after every command. */
    Runnable onCheck = () -> {};

    /** Null unless the run is traced. */
    private final List<String> trace;

    SimulatedCluster(Random random, BrokenRule broken, List<String> trace) {
        this.random = random;
        this.broken = broken;
        this.trace = trace;
        int maxSkewMillis = random.nextInt(4) == 0 ? 5_000 : 900;
        for (int i = 0, count = 3 + random.nextInt(2); i < count; i++) {
            shards.add(new SimulatedShard(i == 0 ? "home" : "shard" + i, START_MILLIS + random.nextInt(maxSkewMillis)));
        }
        while (keys.size() < 16) {
            keys.add(randomKey());
        }
        keys.addAll(KEYS_OF_ONE_SLOT);
    }

    private Bytes randomKey() {
        byte[] key = new byte[8];
        random.nextBytes(key);
        return Bytes.wrap(key);
    }

    SimulatedShard home() {
        return shards.get(0);
    }

    Topology topology() {
        return home().identity().topology();
    }

    SimulatedShard find(Topology.Shard shard) {
        return shards.stream()
                .filter(each -> shard.id() == Topology.HOME
                        ? each.equals(home())
                        : shard.servers().contains(each.address))
                .findFirst()
                .orElseThrow(() -> new StoreUnavailableException("connection refused"));
    }

    boolean isMoving() {
        return caches.stream()
                .anyMatch(cache -> shards.stream().anyMatch(shard -> shard.outgoing(cache.partitionId) != null));
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    void advanceClocks(long millis) {
        shards.forEach(shard -> shard.advanceClock(millis));
    }

    void count(String event, long amount) {
        counts.merge(event, amount, Long::sum);
    }

    void log(Supplier<String> line) {
        if (trace != null) {
            trace.add(line.get());
        }
    }

    Outcome apply(SimulatedShard shard, ShardCommand step) {
        return apply(shard, new Command.Sharding(step));
    }

    Outcome apply(SimulatedShard shard, Command command) {
        Applied applied = shard.apply(command);
        Outcome outcome = applied.outcomes().get(0).get(0);
        log(() -> shard.name + " " + outcome.status() + " " + command);
        for (Change change : applied.changes()) {
            count(change.kind().name(), 1);
            if (change.kind() == Change.Kind.SLOTS_RELEASED) {
                SlotSet released = shard.outgoing(change.cacheId()).slots();
                shard.leased.merge(change.cacheId(), released, SlotSet::union);
                count("released slots", released.size());
            }
        }
        for (CacheModel cache : caches) {
            cache.applied(command, applied, shard.state().lastStamp());
        }
        check();
        return outcome;
    }

    void check() {
        onCheck.run();
        for (SimulatedShard shard : shards) {
            Violation.check(
                    shard.state().storedCount() == shard.state().storedCaches().size(),
                    Violation.Kind.FOOTPRINT,
                    () -> shard.name + " miscounts its caches");
        }
        for (CacheModel cache : caches) {
            cache.check(shards);
            for (SimulatedShard shard : shards) {
                Violation.check(
                        topology().shard(shard.name) != null
                                || shard.owned(cache.partitionId).isEmpty(),
                        Violation.Kind.NO_OWNER,
                        () -> shard.name + " owns slots, but is not in the topology");
            }
        }
    }

    /** Records a round's problem, as the coordinator does. */
    void report(String problem) {
        if (!problem.equals(home().identity().problem())) {
            apply(home(), new ShardCommand.Report(problem));
        }
    }

    void createCache() {
        CacheDefinition definition =
                CacheDefinition.named("cache" + random.nextLong()).withPartitioned(true);
        long id = apply(home(), new ControlCommand.CreateCache(definition)).afterVersion();
        caches.add(new CacheModel(Partition.idOf(id), keys));
    }

    void destroyCache(CacheModel cache) {
        caches.remove(cache);
        apply(home(), new ControlCommand.DestroyCache(Partition.idOf(cache.partitionId)));
    }

    /** Deletes a shard's log, with its slots and those that are moving to or from it. */
    void loseLog(SimulatedShard lost) {
        log(() -> lost.name + " loses its log");
        count("lost logs", 1);
        for (CacheModel cache : caches) {
            cache.mayHaveLost(lost.owned(cache.partitionId));
            for (SimulatedShard shard : shards) {
                Partition.Outgoing move = shard.outgoing(cache.partitionId);
                if (move != null
                        && (shard.equals(lost)
                                || move.target() == lost.identity().shardId())) {
                    cache.mayHaveLost(move.slots());
                }
            }
        }
        lost.startEmpty();
        check();
    }

    /** Freezes a thawed move again. Only canaries do this. */
    void refreeze(SimulatedShard shard, long partitionId, Partition.Outgoing move) {
        shard.apply(new Command.Sharding(new ShardCommand.EndMove(move.move(), partitionId, move.move())));
        shard.apply(new Command.Sharding(
                new ShardCommand.Freeze(move.move(), partitionId, move.target(), move.slots(), Long.MAX_VALUE, 2_000)));
    }
}
