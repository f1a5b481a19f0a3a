package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.StateView;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One Raft group: a real {@link CacheMachine} behind the real codecs, with its own clock. */
final class SimulatedShard {
    final String name;
    boolean isDown;
    boolean isFull;
    boolean isInMemory;
    long recoveries;
    String address;

    /** By partition, the released slots that a lease may still serve, because no release has been acknowledged. */
    final Map<Long, SlotSet> leased = new TreeMap<>();

    private long groupId;
    private long lastGroupId;
    private long clockMillis;
    private CacheMachine machine;
    private ClientId session;
    private long sequence;
    private StateView openView;
    private byte[] snapshotAtOpening;

    SimulatedShard(String name, long clockMillis) {
        this.name = name;
        this.address = name + ":7000";
        this.lastGroupId = (long) name.hashCode() << Integer.SIZE;
        this.clockMillis = clockMillis;
        startEmpty();
    }

    /** Starts with an empty log. */
    void startEmpty() {
        closeView();
        leased.clear();
        groupId = ++lastGroupId;
        machine = new CacheMachine(CommandCodec::decodeCommand);
        register();
        apply(new ControlCommand.SetLevel(FeatureLevel.LATEST));
    }

    /** A copy of the data directories. */
    record Directories(long groupId, long stamp, byte[] snapshot) {}

    Directories copyDirectories() {
        closeView();
        return new Directories(groupId, state().lastStamp(), write(machine.view()));
    }

    /** Restarts all members on these directories. The caller suspends the shard, as a leader would. */
    void startFrom(Directories directories) {
        groupId = directories.groupId;
        machine = read(directories.snapshot, directories.stamp);
        register();
    }

    private static CacheMachine read(byte[] snapshot, long stamp) {
        CacheMachine restored = new CacheMachine(CommandCodec::decodeCommand);
        try {
            var _ = SnapshotCodec.read(new ByteArrayInputStream(snapshot), restored.restore(stamp));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return restored;
    }

    private void register() {
        Applied registered = machine.apply(LogEntry.registration(clockMillis));
        session = ClientId.of(registered.outcomes().get(0).get(0).afterVersion());
        sequence = 0;
    }

    CacheState state() {
        return machine.state();
    }

    ShardIdentity identity() {
        return state().shards().identity();
    }

    Partition partition(long partitionId) {
        return state().shards().partition(partitionId);
    }

    SlotSet owned(long partitionId) {
        Partition partition = partition(partitionId);
        return partition == null ? SlotSet.NONE : partition.owned();
    }

    Partition.Outgoing outgoing(long partitionId) {
        Partition partition = partition(partitionId);
        return partition == null ? null : partition.outgoing();
    }

    long clockMillis() {
        return clockMillis;
    }

    void advanceClock(long millis) {
        clockMillis += millis;
    }

    Applied apply(Command command) {
        if (command instanceof Command.Sharding sharding) { // as RatisStateMachine does
            clockMillis = Math.max(clockMillis, Stamp.millis(sharding.step().after()) + 1);
        }
        sequence++;
        LogEntry entry = new LogEntry(clockMillis, session, sequence, sequence - 1, List.of(command));
        return machine.apply(CommandCodec.decode(CommandCodec.encode(entry)));
    }

    ShardState describe() {
        Response response = new Response.Shard(
                state().shards()
                        .describe(
                                clockMillis,
                                new ShardGroup(groupId, recoveries, isInMemory ? 0 : 1, List.of(address)),
                                0),
                0);
        return ((Response.Shard) ResponseCodec.decode(ResponseCodec.encode(response))).state();
    }

    SlotChunk export(long partitionId, long move, Bytes after, int maxBytes) {
        Response response = new Response.Exported(state().shards().export(partitionId, move, after, maxBytes));
        return ((Response.Exported) ResponseCodec.decode(ResponseCodec.encode(response))).chunk();
    }

    /** Opens a view that stays open while later entries are applied, unless one is open. */
    void openView() {
        if (openView == null) {
            snapshotAtOpening = write(machine.view());
            openView = machine.view();
        }
    }

    /** Checks that the open view, if any, shows the state at its opening. */
    void closeView() {
        if (openView != null) {
            StateView view = openView;
            openView = null;
            Violation.check(
                    Arrays.equals(write(view), snapshotAtOpening),
                    Violation.Kind.SNAPSHOT,
                    () -> "an open view of " + name + " has changed");
        }
    }

    /** Replaces the state machine with one restored from its snapshot. */
    void restore() {
        closeView();
        byte[] snapshot = write(machine.view());
        machine = read(snapshot, state().lastStamp());
        Violation.check(
                Arrays.equals(write(machine.view()), snapshot),
                Violation.Kind.SNAPSHOT,
                () -> "the restored state of " + name + " differs");
    }

    /** Replaces the state with a copy, and lets a canary edit the arguments of one method of {@link StateView.Visitor}. */
    @SuppressWarnings("unchecked") // the proxy implements the raw interface
    void tamper(String methodName, Consumer<Object[]> edit) {
        closeView();
        CacheMachine copy = new CacheMachine(CommandCodec::decodeCommand);
        CacheMachine.Restore restore = copy.restore(state().lastStamp());
        Object editor = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StateView.Visitor.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals(methodName)) {
                        edit.accept(arguments);
                    }
                    return method.invoke(restore, arguments);
                });
        machine.view().drain((StateView.Visitor<RuntimeException>) editor);
        machine = copy;
    }

    private static byte[] write(StateView view) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            var _ = SnapshotCodec.write(view, "simulation", out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
