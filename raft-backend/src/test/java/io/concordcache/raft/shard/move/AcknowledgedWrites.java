package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The acknowledged writes of a partitioned cache. A write may be lost only with the data of the shard that holds it. */
final class AcknowledgedWrites {
    final long partitionId;
    private final SimulatedCluster cluster;

    /** Null for a removed key. A key whose last write may be lost is absent. */
    private final Map<Bytes, Bytes> values = new TreeMap<>();

    private final Map<Bytes, SimulatedShard> holders = new TreeMap<>();

    /** Creates the cache. */
    AcknowledgedWrites(SimulatedCluster cluster, String name) {
        this.cluster = cluster;
        Command create =
                new ControlCommand.CreateCache(CacheDefinition.named(name).withPartitioned(true));
        partitionId = Partition.idOf(cluster.apply(cluster.home(), create).afterVersion());
    }

    /** Offers a write to every shard, as clients with any hints might. */
    void write(Bytes key) {
        Bytes value = cluster.chance(15)
                ? null
                : Bytes.wrap(Long.toString(cluster.random.nextLong()).getBytes(StandardCharsets.US_ASCII));
        Command write = new Command.Write(
                partitionId,
                key,
                Condition.ANY,
                value == null ? Mutation.REMOVE : new Mutation.Put(value, Expiry.ETERNAL));
        for (SimulatedShard shard : cluster.shards) {
            if (!shard.isDown && shard.apply(write).outcomes().get(0).get(0).held()) {
                cluster.log(() -> shard.name + " writes " + key + " in " + partitionId);
                cluster.count("writes", 1);
                values.put(key, value);
                holders.put(key, shard);
            }
        }
    }

    /** Gives up the writes that a shard holds or is receiving. */
    void mayLose(SimulatedShard shard) {
        Partition partition = shard.partition(partitionId);
        SlotSet incoming = partition == null || partition.incoming() == null
                ? SlotSet.NONE
                : partition.incoming().slots();
        values.keySet().removeIf(key -> shard.equals(holders.get(key)) || incoming.containsKey(key));
    }

    /** Returns the served slots. */
    SlotSet check() {
        SlotSet all = SlotSet.NONE;
        for (SimulatedShard shard : cluster.shards) {
            SlotSet served = shard.state().shards().served(partitionId);
            Violation.check(
                    all.intersection(served).isEmpty(),
                    Violation.Kind.TWO_OWNERS,
                    () -> shard.name + " serves another's slots of " + partitionId);
            all = all.union(served);
            values.forEach((key, value) -> {
                if (served.containsKey(key)) {
                    holders.put(key, shard);
                    Entry entry = shard.state().get(partitionId, key);
                    Violation.check(
                            Objects.equals(entry == null ? null : entry.value(), value),
                            Violation.Kind.WRONG_ENTRY,
                            () -> shard.name + " has lost the write of " + key + " in " + partitionId);
                }
            });
        }
        return all;
    }

    void checkAllServed() {
        SlotSet served = check();
        Violation.check(
                values.isEmpty() || served.equals(SlotSet.ALL),
                Violation.Kind.NO_OWNER,
                () -> "only " + served + " of " + partitionId + " are served");
        cluster.count("kept writes", values.size());
    }
}
