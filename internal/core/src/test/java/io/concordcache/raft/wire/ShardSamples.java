package io.concordcache.raft.wire;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Samples of the shard protocol's formats. Golden bytes pin them, so they are append-only. */
public final class ShardSamples {
    public static final long PARTITION = -7;

    private static final Bytes KEY = Bytes.wrap(new byte[] {'k', 'e', 'y'});
    private static final Bytes VALUE = Bytes.wrap(new byte[] {(byte) 0xca, (byte) 0xfe});
    private static final SlotSet SOME = SlotSet.where(slot -> slot == 0 || slot == 9);
    private static final SlotSet OTHERS = SlotSet.where(slot -> slot == 17);
    private static final CacheInfo INFO =
            new CacheInfo(PARTITION, CacheDefinition.named("big").withPartitioned(true));

    private static final Topology TOPOLOGY = new Topology(
            5,
            List.of(
                    Topology.INITIAL.shards().get(0),
                    new Topology.Shard(2, "b", List.of("h:1", "[::1]:2"), Topology.State.JOINING),
                    new Topology.Shard(3, "c", List.of("h:3"), Topology.State.LEAVING),
                    new Topology.Shard(4, "d", List.of("h:4"), Topology.State.LOST)),
            true,
            false);

    static final SlotChunk CHUNK = new SlotChunk(
            List.of(
                    new SlotChunk.KeyedEntry(KEY, Entry.of(VALUE, 77, 99)),
                    new SlotChunk.KeyedEntry(VALUE, Entry.of(Bytes.EMPTY, 78, Expiry.NEVER))),
            List.of(new SlotChunk.KeyLock(KEY, 79, 100)));

    static final ShardState STATE = new ShardState(
            new ShardIdentity(1, Topology.HOME, 3, TOPOLOGY, "full"),
            List.of(new ShardState.PartitionState(
                    INFO,
                    new Partition(
                            SOME,
                            new Partition.Outgoing(3, 2, SOME, 4, 5),
                            new Partition.Incoming(6, 3, OTHERS),
                            7,
                            8,
                            9,
                            10),
                    11,
                    12)),
            2,
            13,
            14,
            15);

    private static final ShardGroup GROUP = new ShardGroup(21, 1, 2, List.of("h:1", "h:2"));
    private static final ShardRegistry REGISTRY = new ShardRegistry(Map.of(2L, GROUP), Set.of(1L), true);

    static final ShardState DETAILED_STATE = STATE.withDetails(new ShardState.Details(REGISTRY, 22, GROUP, -23));

    /** One of each kind. */
    public static final List<ShardCommand> STEPS = List.of(
            new ShardCommand.SetTopology(TOPOLOGY),
            new ShardCommand.BeginRound(),
            new ShardCommand.Report("full"),
            new ShardCommand.Fence(1, 2, 3),
            new ShardCommand.Leave(3),
            new ShardCommand.Define(3, INFO, 4, 5),
            new ShardCommand.Freeze(3, PARTITION, 2, SOME, 4, 5),
            new ShardCommand.Import(3, PARTITION, 2, SOME, 1, CHUNK),
            new ShardCommand.Release(3, PARTITION, 4),
            new ShardCommand.Activate(3, PARTITION, 4, 5),
            new ShardCommand.EndMove(3, PARTITION, 4),
            new ShardCommand.Repair(3, PARTITION, SOME, OTHERS, 5),
            new ShardCommand.ClearSlots(PARTITION, SOME),
            new RecoveryStep.Enroll(3, TOPOLOGY, REGISTRY),
            new RecoveryStep.Suspend(),
            new RecoveryStep.Confirm(3, 4),
            new RecoveryStep.ReadWriteTimes(PARTITION, SOME),
            new RecoveryStep.ImportWriteTimes(3, PARTITION, 4, SOME, VALUE),
            new RecoveryStep.Discard(3, 4, PARTITION, SOME),
            new RecoveryStep.RestoreTopology(4, 1, TOPOLOGY, REGISTRY, 3),
            new RecoveryStep.RestoreCache(new ShardCommand.Define(3, INFO, 4, 5)),
            new RecoveryStep.AllowEviction(true),
            new ShardCommand.Trim(PARTITION));

    private ShardSamples() {}

    /** Returns a home shard with an entry, a released move and a staged move, so that its snapshot has every shard record. */
    static CacheMachine machine() {
        CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
        ClientId client = new ClientId(1, 2);
        machine.restore(0).session(client, 0, 0);
        Log log = new Log(machine, client);
        log.apply(new ControlCommand.SetLevel(2));
        long id = Partition.idOf(log.apply(new ControlCommand.CreateCache(INFO.definition())));
        Bytes kept = Bytes.wrap(new byte[] {1});
        log.apply(new Command.Write(id, kept, Condition.ANY, new Mutation.Put(VALUE, Expiry.ETERNAL)));
        log.step(new ShardCommand.SetTopology(new Topology(1, TOPOLOGY.shards(), false, true)));
        long epoch = log.step(new ShardCommand.BeginRound());
        SlotSet moved = SlotSet.where(slot -> slot != SlotSet.slotOf(kept));
        log.step(new ShardCommand.Freeze(epoch, id, 2, moved, 1 << 20, 2_000));
        log.step(new ShardCommand.Release(epoch, id, epoch));
        SlotSet staged = SlotSet.where(slot -> slot == SlotSet.slotOf(KEY) || slot == SlotSet.slotOf(VALUE));
        log.step(new ShardCommand.Import(epoch, id, 3, staged, 0, CHUNK));
        return machine;
    }

    /** Returns a suspended home shard with a written and a destroyed cache, so that its snapshot has the records of level 3. */
    static CacheMachine suspendedMachine() {
        CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
        ClientId client = new ClientId(1, 2);
        machine.restore(0).session(client, 0, 0);
        Log log = new Log(machine, client);
        log.apply(new ControlCommand.SetLevel(3));
        log.step(new RecoveryStep.Enroll(0, Topology.INITIAL, REGISTRY));
        log.apply(new ControlCommand.DestroyCache(log.apply(new ControlCommand.CreateCache(INFO.definition()))));
        long id = Partition.idOf(log.apply(new ControlCommand.CreateCache(INFO.definition())));
        log.apply(new Command.Write(id, KEY, Condition.ANY, new Mutation.Put(VALUE, Expiry.ETERNAL)));
        log.step(new RecoveryStep.Suspend());
        return machine;
    }

    /** Returns the records that implement a sealed type. */
    public static List<Class<?>> casesOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses())
                        .flatMap(each -> casesOf(each).stream())
                        .toList()
                : List.of(type);
    }

    private static final class Log {
        private final CacheMachine machine;
        private final ClientId client;
        private long sequence;

        Log(CacheMachine machine, ClientId client) {
            this.machine = machine;
            this.client = client;
        }

        long step(ShardCommand step) {
            return apply(new Command.Sharding(step));
        }

        long apply(Command command) {
            sequence++;
            Outcome outcome = machine.apply(new LogEntry(1_000, client, sequence, sequence - 1, List.of(command)))
                    .outcomes()
                    .get(0)
                    .get(0);
            if (!outcome.held()) {
                throw new AssertionError(command + " failed");
            }
            return outcome.afterVersion();
        }
    }
}
