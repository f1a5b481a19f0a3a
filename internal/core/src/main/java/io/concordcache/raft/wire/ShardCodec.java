package io.concordcache.raft.wire;

import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the values of the shard protocol, for log entries, snapshots and messages. */
final class ShardCodec {
    private enum StepTag {
        SET_TOPOLOGY,
        BEGIN_ROUND,
        REPORT,
        FENCE,
        LEAVE,
        DEFINE,
        FREEZE,
        IMPORT,
        RELEASE,
        ACTIVATE,
        END_MOVE,
        REPAIR,
        CLEAR_SLOTS,
        RECOVERY,
        TRIM
    }

    private ShardCodec() {}

    static void writeStep(ByteWriter out, ShardCommand step) {
        if (step instanceof ShardCommand.SetTopology set) {
            begin(out, StepTag.SET_TOPOLOGY);
            ShardFieldCodec.writeTopology(out, set.topology());
        } else if (step instanceof ShardCommand.BeginRound) {
            begin(out, StepTag.BEGIN_ROUND);
        } else if (step instanceof ShardCommand.Report report) {
            begin(out, StepTag.REPORT);
            out.writeString(report.problem());
        } else if (step instanceof ShardCommand.Fence fence) {
            begin(out, StepTag.FENCE, fence.homeId(), fence.shardId(), fence.epoch());
        } else if (step instanceof ShardCommand.Leave leave) {
            begin(out, StepTag.LEAVE, leave.epoch());
        } else if (step instanceof ShardCommand.Define define) {
            begin(out, StepTag.DEFINE, define.epoch());
            ShardFieldCodec.writeInfo(out, define.info());
            ShardFieldCodec.writeLongs(out, define.maxEntries(), define.maxBytes());
        } else if (step instanceof ShardCommand.Freeze freeze) {
            begin(out, StepTag.FREEZE, freeze.epoch(), freeze.partitionId(), freeze.target());
            ShardFieldCodec.writeSlots(out, freeze.candidates());
            ShardFieldCodec.writeLongs(out, freeze.maxBytes(), freeze.timeoutMillis());
        } else if (step instanceof ShardCommand.Import stage) {
            begin(out, StepTag.IMPORT, stage.epoch(), stage.partitionId(), stage.source());
            ShardFieldCodec.writeSlots(out, stage.slots());
            out.writeVarLong(stage.index());
            writeChunk(out, stage.chunk());
        } else if (step instanceof ShardCommand.Release release) {
            begin(out, StepTag.RELEASE, release.epoch(), release.partitionId(), release.move());
        } else if (step instanceof ShardCommand.Activate activate) {
            begin(out, StepTag.ACTIVATE, activate.epoch(), activate.partitionId(), activate.move(), activate.after());
        } else if (step instanceof ShardCommand.EndMove end) {
            begin(out, StepTag.END_MOVE, end.epoch(), end.partitionId(), end.move());
        } else if (step instanceof ShardCommand.Repair repair) {
            begin(out, StepTag.REPAIR, repair.epoch(), repair.partitionId());
            ShardFieldCodec.writeSlots(out, repair.adopt());
            ShardFieldCodec.writeSlots(out, repair.discard());
            out.writeLong(repair.after());
        } else if (step instanceof ShardCommand.ClearSlots clear) {
            begin(out, StepTag.CLEAR_SLOTS, clear.partitionId());
            ShardFieldCodec.writeSlots(out, clear.slots());
        } else if (step instanceof ShardCommand.Trim trim) {
            begin(out, StepTag.TRIM, trim.partitionId());
        } else if (step instanceof RecoveryStep recovery) {
            begin(out, StepTag.RECOVERY);
            RecoveryCodec.writeStep(out, recovery);
        } else {
            throw new IllegalStateException("no codec for step " + step.getClass());
        }
    }

    private static void begin(ByteWriter out, StepTag tag, long... fields) {
        EnumCodec.write(out, tag);
        ShardFieldCodec.writeLongs(out, fields);
    }

    static ShardCommand readStep(ByteReader in) {
        return switch (EnumCodec.read(in, StepTag.values(), "shard step")) {
            case SET_TOPOLOGY -> new ShardCommand.SetTopology(ShardFieldCodec.readTopology(in));
            case BEGIN_ROUND -> new ShardCommand.BeginRound();
            case REPORT -> new ShardCommand.Report(in.readString());
            case FENCE -> new ShardCommand.Fence(in.readLong(), in.readLong(), in.readLong());
            case LEAVE -> new ShardCommand.Leave(in.readLong());
            case DEFINE ->
                new ShardCommand.Define(in.readLong(), ShardFieldCodec.readInfo(in), in.readLong(), in.readLong());
            case FREEZE ->
                new ShardCommand.Freeze(
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        ShardFieldCodec.readSlots(in),
                        in.readLong(),
                        in.readLong());
            case IMPORT ->
                new ShardCommand.Import(
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        ShardFieldCodec.readSlots(in),
                        readInt(in),
                        readChunk(in));
            case RELEASE -> new ShardCommand.Release(in.readLong(), in.readLong(), in.readLong());
            case ACTIVATE -> new ShardCommand.Activate(in.readLong(), in.readLong(), in.readLong(), in.readLong());
            case END_MOVE -> new ShardCommand.EndMove(in.readLong(), in.readLong(), in.readLong());
            case REPAIR ->
                new ShardCommand.Repair(
                        in.readLong(),
                        in.readLong(),
                        ShardFieldCodec.readSlots(in),
                        ShardFieldCodec.readSlots(in),
                        in.readLong());
            case TRIM -> new ShardCommand.Trim(in.readLong());
            case RECOVERY -> RecoveryCodec.readStep(in);
            case CLEAR_SLOTS -> new ShardCommand.ClearSlots(in.readLong(), ShardFieldCodec.readSlots(in));
        };
    }

    /** Reads the start of a step, and returns its partition if it is an import. */
    static @Nullable Long readImportTarget(ByteReader in) {
        if (EnumCodec.read(in, StepTag.values(), "shard step") != StepTag.IMPORT) {
            return null;
        }
        var _ = in.readLong();
        return in.readLong();
    }

    static int readInt(ByteReader in) {
        long number = in.readVarLong();
        if (number < 0 || number > Integer.MAX_VALUE) {
            throw new CorruptDataException("number out of range: " + number);
        }
        return (int) number;
    }

    static void writeIdentity(ByteWriter out, ShardIdentity identity) {
        ShardFieldCodec.writeLongs(out, identity.homeId(), identity.shardId(), identity.epoch());
        ShardFieldCodec.writeTopology(out, identity.topology());
        out.writeString(identity.problem());
    }

    static ShardIdentity readIdentity(ByteReader in) {
        return new ShardIdentity(
                in.readLong(), in.readLong(), in.readLong(), ShardFieldCodec.readTopology(in), in.readString());
    }

    static void writePartition(ByteWriter out, Partition partition) {
        ShardFieldCodec.writeSlots(out, partition.owned());
        FieldCodec.writeOptional(out, partition.outgoing(), (to, move) -> {
            ShardFieldCodec.writeLongs(to, move.move(), move.target());
            ShardFieldCodec.writeSlots(to, move.slots());
            ShardFieldCodec.writeLongs(to, move.deadlineMillis(), move.released());
        });
        FieldCodec.writeOptional(out, partition.incoming(), (to, move) -> {
            ShardFieldCodec.writeLongs(to, move.move(), move.source());
            ShardFieldCodec.writeSlots(to, move.slots());
        });
        ShardFieldCodec.writeLongs(
                out, partition.maxEntries(), partition.maxBytes(), partition.lastGain(), partition.lastLoss());
    }

    static Partition readPartition(ByteReader in) {
        return ShardFieldCodec.validated(
                "a partition",
                () -> new Partition(
                        ShardFieldCodec.readSlots(in),
                        FieldCodec.readOptional(in, ShardCodec::readOutgoing),
                        FieldCodec.readOptional(in, ShardCodec::readIncoming),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong()));
    }

    private static Partition.Outgoing readOutgoing(ByteReader in) {
        return new Partition.Outgoing(
                in.readLong(), in.readLong(), ShardFieldCodec.readSlots(in), in.readLong(), in.readLong());
    }

    private static Partition.Incoming readIncoming(ByteReader in) {
        return new Partition.Incoming(in.readLong(), in.readLong(), ShardFieldCodec.readSlots(in));
    }

    static void writeChunk(ByteWriter out, SlotChunk chunk) {
        FieldCodec.writeList(out, chunk.entries(), (to, each) -> {
            Entry entry = each.entry();
            to.writeBytes(each.key());
            to.writeBytes(entry.value());
            to.writeLong(entry.version());
            to.writeVarLong(entry.expiresAtMillis() == Expiry.NEVER ? 0 : entry.expiresAtMillis());
        });
        FieldCodec.writeList(out, chunk.locks(), (to, lock) -> {
            to.writeBytes(lock.key());
            ShardFieldCodec.writeLongs(to, lock.token(), lock.deadlineMillis());
        });
    }

    static SlotChunk readChunk(ByteReader in) {
        return new SlotChunk(
                FieldCodec.readList(in, from -> new SlotChunk.KeyedEntry(from.readBytes(), readEntry(from))),
                FieldCodec.readList(
                        in, from -> new SlotChunk.KeyLock(from.readBytes(), from.readLong(), from.readLong())));
    }

    private static Entry readEntry(ByteReader in) {
        var value = in.readBytes();
        long version = in.readLong();
        long deadline = in.readVarLong();
        return Entry.of(value, version, deadline == 0 ? Expiry.NEVER : deadline);
    }

    static void writeState(ByteWriter out, ShardState state) {
        writeIdentity(out, state.identity());
        FieldCodec.writeList(out, state.partitions(), (to, each) -> {
            ShardFieldCodec.writeInfo(to, each.info());
            writePartition(to, each.partition());
            ShardFieldCodec.writeLongs(to, each.entries(), each.bytes());
        });
        out.writeByte(state.level());
        out.writeVarLong(state.ordinaryCaches());
        ShardFieldCodec.writeLongs(out, state.stamp(), state.nowMillis());
    }

    static ShardState readState(ByteReader in) {
        return new ShardState(
                readIdentity(in),
                FieldCodec.readList(
                        in,
                        from -> new ShardState.PartitionState(
                                ShardFieldCodec.readInfo(from), readPartition(from), from.readLong(), from.readLong())),
                in.readByte(),
                readInt(in),
                in.readLong(),
                in.readLong());
    }
}
