package io.concordcache.raft.wire;

import static io.concordcache.raft.wire.ShardFieldCodec.readTopology;
import static io.concordcache.raft.wire.ShardFieldCodec.writeLongs;
import static io.concordcache.raft.wire.ShardFieldCodec.writeTopology;

import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardRecoveryState;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.ShardState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Encodes and decodes {@link RecoveryStep}s and the state that they change. */
final class RecoveryCodec {
    private enum Tag {
        ENROLL,
        SUSPEND,
        CONFIRM,
        READ_WRITE_TIMES,
        DISCARD,
        RESTORE_TOPOLOGY,
        RESTORE_CACHE,
        ALLOW_EVICTION,
        IMPORT_WRITE_TIMES
    }

    private RecoveryCodec() {}

    static void writeStep(ByteWriter out, RecoveryStep step) {
        if (step instanceof RecoveryStep.Enroll enroll) {
            begin(out, Tag.ENROLL, enroll.epoch());
            writeTopology(out, enroll.topology());
            writeRegistry(out, enroll.registry());
        } else if (step instanceof RecoveryStep.Suspend) {
            begin(out, Tag.SUSPEND);
        } else if (step instanceof RecoveryStep.Confirm confirm) {
            begin(out, Tag.CONFIRM, confirm.epoch(), confirm.suspension());
        } else if (step instanceof RecoveryStep.ReadWriteTimes read) {
            begin(out, Tag.READ_WRITE_TIMES, read.partitionId());
            ShardFieldCodec.writeSlots(out, read.slots());
        } else if (step instanceof RecoveryStep.ImportWriteTimes stage) {
            begin(out, Tag.IMPORT_WRITE_TIMES, stage.epoch(), stage.partitionId(), stage.floor());
            ShardFieldCodec.writeSlots(out, stage.slots());
            out.writeBytes(stage.times());
        } else if (step instanceof RecoveryStep.Discard discard) {
            begin(out, Tag.DISCARD, discard.epoch(), discard.suspension(), discard.partitionId());
            ShardFieldCodec.writeSlots(out, discard.slots());
        } else if (step instanceof RecoveryStep.RestoreTopology restore) {
            begin(out, Tag.RESTORE_TOPOLOGY, restore.replaced(), restore.homeId());
            writeTopology(out, restore.topology());
            writeRegistry(out, restore.registry());
            out.writeLong(restore.after());
        } else if (step instanceof RecoveryStep.RestoreCache restore) {
            ShardCommand.Define define = restore.partition();
            begin(out, Tag.RESTORE_CACHE, define.epoch());
            ShardFieldCodec.writeInfo(out, define.info());
            writeLongs(out, define.maxEntries(), define.maxBytes());
        } else if (step instanceof RecoveryStep.AllowEviction allow) {
            begin(out, Tag.ALLOW_EVICTION);
            out.writeByte(allow.isAllowed() ? 1 : 0);
        } else {
            throw new IllegalStateException("no codec for step " + step.getClass());
        }
    }

    private static void begin(ByteWriter out, Tag tag, long... fields) {
        EnumCodec.write(out, tag);
        writeLongs(out, fields);
    }

    static RecoveryStep readStep(ByteReader in) {
        return switch (EnumCodec.read(in, Tag.values(), "recovery step")) {
            case ENROLL -> new RecoveryStep.Enroll(in.readLong(), readTopology(in), readRegistry(in));
            case SUSPEND -> new RecoveryStep.Suspend();
            case CONFIRM -> new RecoveryStep.Confirm(in.readLong(), in.readLong());
            case READ_WRITE_TIMES -> new RecoveryStep.ReadWriteTimes(in.readLong(), ShardFieldCodec.readSlots(in));
            case IMPORT_WRITE_TIMES ->
                new RecoveryStep.ImportWriteTimes(
                        in.readLong(), in.readLong(), in.readLong(), ShardFieldCodec.readSlots(in), in.readBytes());
            case DISCARD ->
                new RecoveryStep.Discard(in.readLong(), in.readLong(), in.readLong(), ShardFieldCodec.readSlots(in));
            case RESTORE_TOPOLOGY ->
                new RecoveryStep.RestoreTopology(
                        in.readLong(), in.readLong(), readTopology(in), readRegistry(in), in.readLong());
            case RESTORE_CACHE ->
                new RecoveryStep.RestoreCache(new ShardCommand.Define(
                        in.readLong(), ShardFieldCodec.readInfo(in), in.readLong(), in.readLong()));
            case ALLOW_EVICTION -> new RecoveryStep.AllowEviction(in.readByte() != 0);
        };
    }

    static void writeState(ByteWriter out, ShardRecoveryState state) {
        writeRegistry(out, state.registry());
        out.writeLong(state.suspension());
        CoreValueCodec.writeIds(out, state.destroyed());
    }

    static ShardRecoveryState readState(ByteReader in) {
        return new ShardRecoveryState(readRegistry(in), in.readLong(), CoreValueCodec.readIds(in));
    }

    static void writeDetails(ByteWriter out, ShardState.Details details) {
        writeRegistry(out, details.registry());
        out.writeLong(details.suspension());
        writeGroup(out, details.group());
        out.writeLong(details.clockLeadMillis());
    }

    static ShardState.Details readDetails(ByteReader in) {
        return new ShardState.Details(readRegistry(in), in.readLong(), readGroup(in), in.readLong());
    }

    private static void writeRegistry(ByteWriter out, ShardRegistry registry) {
        out.writeVarLong(registry.groups().size());
        registry.groups().forEach((shardId, group) -> {
            out.writeLong(shardId);
            writeGroup(out, group);
        });
        CoreValueCodec.writeIds(out, List.copyOf(registry.removed()));
        out.writeByte(registry.mayEvict() ? 1 : 0);
    }

    private static ShardRegistry readRegistry(ByteReader in) {
        Map<Long, ShardGroup> groups = new TreeMap<>();
        for (int left = in.readCount(); left > 0; left--) {
            groups.put(in.readLong(), readGroup(in));
        }
        return new ShardRegistry(groups, new TreeSet<>(CoreValueCodec.readIds(in)), in.readByte() != 0);
    }

    private static void writeGroup(ByteWriter out, ShardGroup group) {
        writeLongs(out, group.id(), group.recoveries());
        out.writeByte(group.durability());
        FieldCodec.writeList(out, group.voters(), ByteWriter::writeString);
    }

    private static ShardGroup readGroup(ByteReader in) {
        return new ShardGroup(
                in.readLong(), in.readLong(), in.readByte(), FieldCodec.readList(in, ByteReader::readString));
    }
}
