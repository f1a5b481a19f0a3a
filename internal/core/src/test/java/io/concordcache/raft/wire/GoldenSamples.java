package io.concordcache.raft.wire;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.WriteCheck;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The log entries of the first golden lines, in order, and the state of a golden snapshot. Append-only. */
final class GoldenSamples {
    private static final long CACHE = 0x0102_0304_0506_0708L;
    private static final Bytes KEY = Bytes.wrap(new byte[] {'k', 'e', 'y'});
    private static final Bytes VALUE = Bytes.wrap(new byte[] {(byte) 0xca, (byte) 0xfe});
    private static final Map<String, String> CHANGED_EXPIRY =
            Map.of("amendment.rule", "1500000 1500000 -1", "amendment.policy", "by rule");

    static final long PARTITION = Partition.idOf(CACHE);
    static final ExpiryRule ACCESSED =
            new ExpiryRule(Expiry.after(1_500_000), Expiry.after(1_500_000), Expiry.UNCHANGED);

    static final List<LogEntry> ENTRIES = List.of(
            entry(new Command.Write(CACHE, KEY, Condition.ANY, new Mutation.Put(VALUE, Expiry.BY_RULE))),
            entry(new Command.Write(
                    CACHE,
                    KEY,
                    Condition.ABSENT,
                    new Mutation.Put(VALUE, Expiry.UNCHANGED),
                    Command.Returning.VALUE_BEFORE,
                    0)),
            entry(new Command.Write(CACHE, KEY, Condition.PRESENT, new Mutation.Put(Bytes.EMPTY, Expiry.ETERNAL))),
            entry(new Command.Write(
                    CACHE,
                    KEY,
                    new Condition.VersionIs(1_700_000_000_000L << 20),
                    Mutation.REMOVE,
                    Command.Returning.NOTHING,
                    77)),
            entry(new Command.Write(CACHE, Bytes.EMPTY, Condition.ANY, Mutation.EVICT)),
            entry(new Command.Write(CACHE, KEY, Condition.ANY, new Mutation.Touch(Expiry.after(60_000)))),
            entry(new Command.Write(CACHE, KEY, Condition.ANY, new Mutation.Touch(Expiry.after(Expiry.NEVER - 1)))),
            entry(new Command.Batch(
                    CACHE,
                    List.of(
                            new Command.Write(CACHE, KEY, Condition.ANY, new Mutation.Put(VALUE, Expiry.after(0))),
                            new Command.Write(CACHE, VALUE, Condition.PRESENT, Mutation.REMOVE)))),
            entry(new Command.Batch(CACHE, List.of())),
            entry(new Command.Clear(CACHE)),
            entry(new ControlCommand.CreateCache(CacheDefinition.named("cache"))),
            entry(new ControlCommand.CreateCache(new CacheDefinition(
                    "größe",
                    new ExpiryRule(Expiry.after(1_000), Expiry.UNCHANGED, Expiry.after(0)),
                    1_000,
                    1L << 40,
                    new TreeMap<>(Map.of("a", "1", "b", ""))))),
            entry(new ControlCommand.DestroyCache(CACHE)),
            entry(new ControlCommand.Tick()),
            entry(new Command.LockKey(CACHE, KEY, 5_000)),
            entry(new Command.UnlockKey(CACHE, KEY, CACHE + 1)),
            new LogEntry(-1, new ClientId(-1, Long.MIN_VALUE), Long.MAX_VALUE, 300, List.of()),
            entry(new ControlCommand.Tick(), new Command.Clear(CACHE), new ControlCommand.Tick()),
            entry(new Command.Part(CACHE, 1, 3, VALUE)),
            LogEntry.registration(1_700_000_000_000L),
            entry(new ControlCommand.RenewLease("m1", -5, 1_000)),
            entry(new SoftLockCommand.SoftLock(
                    new LockId(-1, 300), 60_000, List.of(new Slot(CACHE, KEY)), List.of(CACHE, CACHE + 1))),
            entry(new SoftLockCommand.SoftUnlock(
                    new LockId(7, 0),
                    List.of(new SoftLockCommand.Fill(new Slot(CACHE, KEY), VALUE)),
                    List.of(new Slot(CACHE + 1, VALUE)))),
            entry(new LoadCommand.PutFromLoad(new Slot(CACHE, KEY), 1_700_000_000_000L << 20, VALUE)),
            entry(new LoadCommand.Invalidate(new Slot(CACHE, KEY))));

    static final List<LogEntry> LEVEL_4_ENTRIES = List.of(
            entry(new ControlCommand.SetLevel(4)),
            entry(new SoftLockCommand.SoftLock(
                    new LockId(7, 1),
                    60_000,
                    List.of(new Slot(CACHE, KEY)),
                    List.of(CACHE + 1),
                    List.of(new PrefixLock(CACHE, KEY, Long.MAX_VALUE, List.of(VALUE, KEY))),
                    List.of())),
            entry(new SoftLockCommand.SoftLock(
                    new LockId(7, 1),
                    60_000,
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(
                            new WriteCheck(new Slot(CACHE, KEY), false, 5),
                            new WriteCheck(new Slot(CACHE, VALUE), true, 6)))),
            entry(new SoftLockCommand.SoftUnlock(
                    new LockId(7, 1),
                    List.of(new SoftLockCommand.Fill(new Slot(CACHE, KEY), VALUE)),
                    List.of(new Slot(CACHE + 1, VALUE)),
                    List.of(new SoftLockCommand.VersionFloor(new Slot(CACHE, KEY), -2, 60_000)))),
            entry(new LoadCommand.PutFromLoad(new Slot(CACHE, KEY), 5, VALUE, 6)),
            entry(new Command.Write(
                    CACHE, KEY, new Condition.NotRemoved(5, 6), new Mutation.Extend(Expiry.BY_RULE, 1, 7))),
            entry(new Command.Write(
                    CACHE, KEY, Condition.ANY, new Mutation.Put(VALUE, Expiry.UNCHANGED, Expiry.after(6)))));

    static final LogEntry DEFINE_WITH_CHANGED_EXPIRY = entry(definePartition(CHANGED_EXPIRY));

    private GoldenSamples() {}

    /** Returns a state with the snapshot records of soft locks, read leases and chunked commands. */
    static CacheMachine machineWithLocks() {
        CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
        ClientId client = new ClientId(1, 2);
        machine.restore(0).session(client, 0, 0);
        Command create = new ControlCommand.CreateCache(CacheDefinition.named("region"));
        machine.apply(new LogEntry(1_000, client, 1, 0, List.of(new ControlCommand.SetLevel(2), create)));
        long cache = machine.state().cache("region").id();
        List<Slot> contended = List.of(new Slot(cache, KEY));
        List<Command> commands = List.of(
                new SoftLockCommand.SoftLock(new LockId(7, 1), 60_000, contended, List.of()),
                new SoftLockCommand.SoftLock(new LockId(7, 2), 60_000, contended, List.of()),
                new SoftLockCommand.SoftUnlock(new LockId(7, 3), List.of(), List.of()),
                new LoadCommand.Invalidate(new Slot(cache, VALUE)),
                new ControlCommand.RenewLease("m1", 5, 1_000),
                new Command.Part(0, 0, 2, VALUE));
        machine.state().leases().put("m1", 1_000L);
        machine.apply(new LogEntry(1_001, client, 2, 1, commands));
        return machine;
    }

    /** Returns a state with a held prefix, a released one, and the outcome of a failed check. */
    static CacheMachine machineWithPrefixes() {
        CacheMachine machine = machineWithLocks();
        long cache = machine.state().cache("region").id();
        List<PrefixLock> held = List.of(new PrefixLock(cache, KEY, 0, List.of()));
        List<PrefixLock> released = List.of(new PrefixLock(cache, VALUE, 0, List.of()));
        List<WriteCheck> checks = List.of(new WriteCheck(new Slot(cache, KEY), true, 0));
        List<Command> commands = List.of(
                new ControlCommand.SetLevel(4),
                new SoftLockCommand.SoftLock(new LockId(7, 1), 60_000, List.of(), List.of(), held, checks),
                new SoftLockCommand.SoftLock(new LockId(7, 4), 60_000, List.of(), List.of(), released, List.of()),
                new SoftLockCommand.SoftUnlock(new LockId(7, 4), List.of(), List.of()));
        machine.apply(new LogEntry(1_002, new ClientId(1, 2), 3, 2, commands));
        return machine;
    }

    /** Returns {@link #machineWithPrefixes} with two version floors that are not in key order. */
    static CacheMachine machineWithFloors() {
        CacheMachine machine = machineWithPrefixes();
        long cache = machine.state().cache("region").id();
        List<SoftLockCommand.VersionFloor> floors = List.of(
                new SoftLockCommand.VersionFloor(new Slot(cache, VALUE), -2, Long.MAX_VALUE),
                new SoftLockCommand.VersionFloor(new Slot(cache, KEY), 6, 60_000));
        Command unlock = new SoftLockCommand.SoftUnlock(new LockId(7, 2), List.of(), List.of(), floors);
        machine.apply(new LogEntry(1_003, new ClientId(1, 2), 4, 3, List.of(unlock)));
        return machine;
    }

    /** Returns an added shard whose partition has received a changed expiry rule and policy. */
    static CacheMachine machineWithChangedExpiry() {
        return machineAtLevel4(
                new Command.Sharding(new ShardCommand.Fence(1, Topology.HOME + 1, 1)),
                definePartition(Map.of()),
                definePartition(CHANGED_EXPIRY));
    }

    /** Returns a state whose write history has only the eviction of an old entry with access expiry. */
    static CacheMachine machineWithAnEviction() {
        CacheMachine machine = machineAtLevel4(
                new ControlCommand.CreateCache(new CacheDefinition("c", ACCESSED, 10, 1_000, new TreeMap<>())));
        long cache = machine.state().cache("c").id();
        Command put = new Command.Write(cache, KEY, Condition.ANY, new Mutation.Put(VALUE, Expiry.BY_RULE));
        machine.apply(new LogEntry(1_001, new ClientId(1, 2), 3, 2, List.of(put)));
        Command evict = new Command.Write(cache, KEY, Condition.ANY, Mutation.EVICT);
        machine.apply(new LogEntry(750_000, new ClientId(1, 2), 4, 3, List.of(evict)));
        return machine;
    }

    /** Puts the evicted key again, and returns whether an extension by a reader of the evicted entry then applies. */
    static boolean extendsAfterTheEviction(CacheMachine machine, long readAgoMillis) {
        long cache = machine.state().cache("c").id();
        Command put = new Command.Write(cache, KEY, Condition.ANY, new Mutation.Put(VALUE, Expiry.BY_RULE));
        Command extend = new Command.Write(
                cache, KEY, new Condition.NotRemoved(1, readAgoMillis), new Mutation.Extend(Expiry.BY_RULE, 1_000, 0));
        LogEntry entry = new LogEntry(760_000, new ClientId(1, 2), 5, 4, List.of(put, extend));
        return machine.apply(entry).outcomes().get(1).get(0).held();
    }

    static CacheMachine machineAtLevel5() {
        return machineAtLevel4(
                new ControlCommand.CreateCache(CacheDefinition.named("c")), new ControlCommand.SetLevel(5));
    }

    private static CacheMachine machineAtLevel4(Command... commands) {
        CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
        ClientId client = new ClientId(1, 2);
        machine.restore(0).session(client, 0, 0);
        machine.apply(new LogEntry(1_000, client, 1, 0, List.of(new ControlCommand.SetLevel(4))));
        machine.apply(new LogEntry(1_000, client, 2, 1, List.of(commands)));
        return machine;
    }

    private static Command definePartition(Map<String, String> amendment) {
        TreeMap<String, String> attributes = new TreeMap<>(amendment);
        attributes.put("expiry", "by policy Custom");
        CacheDefinition definition = new CacheDefinition("c", ExpiryRule.ETERNAL, 10, 1_000, attributes);
        return new Command.Sharding(new ShardCommand.Define(1, new CacheInfo(PARTITION, definition), 10, 1_000));
    }

    private static LogEntry entry(Command... commands) {
        return new LogEntry(1_700_000_000_000L, new ClientId(1, 2), 3, 2, List.of(commands));
    }
}
