package io.concordcache.raft.wire;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Slot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes a {@link LogEntry}. The format is 8 bytes of leader time followed by the client's request: 1 byte
 * version, 16 bytes client id, sequence number, acknowledged number, command count, and each command as a tag and its
 * fields.
 *
 * <p>The leader time comes first so that the leader can set it without re-encoding the rest.
 */
public final class CommandCodec {
    static final int VERSION = 1;

    /** The most bytes that a command needs beyond its keys, values and definition, and an entry beyond its commands. */
    public static final int OVERHEAD = 64;

    /** The size of a typical command that writes one small entry. */
    private static final int TYPICAL_COMMAND_BYTES = 192;

    private static final Set<CommandTag> STARTS_WITH_SOLE_CACHE = Set.of(
            CommandTag.WRITE,
            CommandTag.BATCH,
            CommandTag.PUT_FROM_LOAD,
            CommandTag.VERSIONED_PUT_FROM_LOAD,
            CommandTag.FENCE_LOADS,
            CommandTag.BEGIN_UPDATE,
            CommandTag.END_UPDATE);

    private CommandCodec() {}

    /** Encodes the client's request, without the leader time. */
    public static ByteBuffer encodeRequest(LogEntry entry) {
        ByteWriter out = new ByteWriter(capacity(entry));
        writeRequest(out, entry);
        return ByteBuffer.wrap(out.array(), 0, out.length());
    }

    /** Encodes the whole entry. */
    public static ByteBuffer encode(LogEntry entry) {
        ByteWriter out = new ByteWriter(capacity(entry));
        out.writeLong(entry.leaderMillis());
        writeRequest(out, entry);
        return ByteBuffer.wrap(out.array(), 0, out.length());
    }

    /** Returns an initial buffer size that is enough for most entries. */
    static int capacity(LogEntry entry) {
        long size = OVERHEAD;
        for (Command command : entry.commands()) {
            size += command instanceof Command.Batch ? sizeBound(command) : TYPICAL_COMMAND_BYTES;
        }
        return (int) Math.min(size, Integer.MAX_VALUE / 2);
    }

    /** Returns an upper bound on the command's encoded size. */
    public static long sizeBound(Command command) {
        if (command instanceof Command.Write write) {
            boolean hasLongCondition = write.when() instanceof Condition.AbsentUnderSoftLock
                    || write.when() instanceof Condition.NotRemoved;
            return (long) OVERHEAD
                    + (hasLongCondition ? 2 * Long.BYTES : 0)
                    + write.key().length()
                    + valueLength(write);
        }
        if (command instanceof Command.Batch batch) {
            long size = OVERHEAD;
            for (Command.Write write : batch.writes()) {
                size += sizeBound(write);
            }
            return size;
        }
        if (command instanceof SoftLockCommand.EndUpdate end) {
            return OVERHEAD
                    + end.writes().stream().mapToLong(CommandCodec::sizeBound).sum();
        }
        if (command instanceof Command.Part part) {
            return (long) OVERHEAD + part.content().length();
        }
        if (command instanceof LoadCommand.PutFromLoad put) {
            return (long) OVERHEAD + put.slot().key().length() + put.value().length();
        }
        if (command instanceof SoftLockCommand.SoftUnlock unlock) {
            long size = OVERHEAD;
            for (SoftLockCommand.Fill fill : unlock.fills()) {
                size += (long) OVERHEAD
                        + fill.slot().key().length()
                        + fill.value().length();
            }
            for (Slot mark : unlock.marks()) {
                size += (long) OVERHEAD + mark.key().length();
            }
            for (SoftLockCommand.VersionFloor floor : unlock.floors()) {
                size += sizeBound(floor);
            }
            return size;
        }
        ByteWriter out = new ByteWriter(OVERHEAD);
        writeCommand(out, command);
        return out.length();
    }

    /** Returns a version floor's share of {@link #sizeBound(Command)}. */
    public static long sizeBound(SoftLockCommand.VersionFloor floor) {
        return (long) OVERHEAD + floor.slot().key().length();
    }

    private static int valueLength(Command.Write write) {
        if (write.then() instanceof Mutation.Extend) {
            return 3 * Long.BYTES; // covers its age and deadline
        }
        return write.then() instanceof Mutation.Put put
                ? put.value().length() + (put.hasTwoTtls() ? 2 * Long.BYTES : 0)
                : 0;
    }

    static void writeRequest(ByteWriter out, LogEntry entry) {
        out.writeByte(VERSION);
        out.writeLong(entry.client().high());
        out.writeLong(entry.client().low());
        out.writeVarLong(entry.sequence());
        out.writeVarLong(entry.acknowledged());
        out.writeVarLong(entry.commands().size());
        entry.commands().forEach(command -> writeCommand(out, command));
    }

    /**
     * Decodes a whole entry.
     *
     * @throws CorruptDataException if the bytes are malformed or from a newer version
     */
    public static LogEntry decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        LogEntry entry = readRequest(in, in.readLong());
        in.expectEnd();
        return entry;
    }

    static LogEntry readRequest(ByteReader in, long leaderMillis) {
        int version = in.readByte();
        if (version != VERSION) {
            throw new CorruptDataException(
                    "unsupported log entry version " + version + "; this release reads " + VERSION);
        }
        ClientId client = new ClientId(in.readLong(), in.readLong());
        long sequence = in.readVarLong();
        long acknowledged = in.readVarLong();
        int count = in.readCount();
        List<Command> commands = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            commands.add(readCommand(in));
        }
        try {
            return new LogEntry(leaderMillis, client, sequence, acknowledged, commands);
        } catch (IllegalArgumentException e) {
            throw new CorruptDataException("not a log entry: " + e.getMessage(), e);
        }
    }

    /** Encodes a single command, in the form that is split into {@link Command.Part}s. */
    public static ByteBuffer encodeLargeCommand(Command command) {
        ByteWriter out = new ByteWriter((int) Math.min(sizeBound(command), Integer.MAX_VALUE - 8));
        writeCommand(out, command);
        return out.written();
    }

    /**
     * The information available from the first chunk of a command.
     *
     * @param writes the number of keys in a batch; 1 for other commands
     * @param firstStored the slot in which the first write stores a value; null if it stores none
     */
    public record Head(int writes, @Nullable Slot firstStored) {}

    /** Returns the only cache that the command with this first chunk can change; null if there may be several. Never throws. */
    public static @Nullable Long soleCache(Bytes firstPart) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(firstPart.unwrap()));
        try {
            return STARTS_WITH_SOLE_CACHE.contains(EnumCodec.read(in, CommandTag.values(), "command"))
                    ? in.readLong()
                    : null;
        } catch (CorruptDataException e) {
            return null;
        }
    }

    /** Returns the partition into which the command with this first chunk imports entries; null for other commands. Never throws. */
    public static @Nullable Long importTarget(Bytes firstPart) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(firstPart.unwrap()));
        try {
            return EnumCodec.read(in, CommandTag.values(), "command") == CommandTag.SHARDING
                    ? ShardCodec.readImportTarget(in)
                    : null;
        } catch (CorruptDataException e) {
            return null;
        }
    }

    /** Inspects the first chunk of a command. Never throws: a malformed command is rejected with its last chunk. */
    public static Head head(Bytes firstPart) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(firstPart.unwrap()));
        try {
            CommandTag tag = EnumCodec.read(in, CommandTag.values(), "command");
            if (tag != CommandTag.WRITE && tag != CommandTag.BATCH) {
                boolean isLoad = tag == CommandTag.PUT_FROM_LOAD || tag == CommandTag.VERSIONED_PUT_FROM_LOAD;
                return new Head(1, isLoad ? CoreValueCodec.readSlot(in) : null);
            }
            long cacheId = in.readLong();
            long writes = tag == CommandTag.BATCH ? in.readVarLong() : 1;
            Slot first = new Slot(cacheId, in.readBytes());
            return new Head(
                    (int) Math.max(1, Math.min(writes, Integer.MAX_VALUE)), WriteCodec.readIsPut(in) ? first : null);
        } catch (CorruptDataException | IllegalArgumentException e) {
            return new Head(1, null);
        }
    }

    /**
     * Decodes the output of {@link #encodeLargeCommand}. This is the {@link io.concordcache.raft.core.CommandReader} of this
     * format.
     */
    public static Command decodeCommand(Bytes bytes) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(bytes.unwrap()));
        Command command = readCommand(in);
        in.expectEnd();
        if (command instanceof Command.Part || command instanceof ControlCommand.Register) {
            throw new CorruptDataException(
                    "command must not be chunked: " + command.getClass().getSimpleName());
        }
        return command;
    }

    static void writeCommand(ByteWriter out, Command command) {
        if (command instanceof Command.Write write) {
            EnumCodec.write(out, CommandTag.WRITE);
            out.writeLong(write.cacheId());
            WriteCodec.writeKeyed(out, write);
        } else if (command instanceof Command.Batch batch) {
            EnumCodec.write(out, CommandTag.BATCH);
            out.writeLong(batch.cacheId());
            out.writeVarLong(batch.writes().size());
            batch.writes().forEach(write -> WriteCodec.writeKeyed(out, write));
        } else if (command instanceof Command.Clear clear) {
            EnumCodec.write(out, CommandTag.CLEAR);
            out.writeLong(clear.cacheId());
        } else if (command instanceof ControlCommand.CreateCache create) {
            EnumCodec.write(out, CommandTag.CREATE_CACHE);
            CoreValueCodec.writeDefinition(out, create.definition());
        } else if (command instanceof ControlCommand.DestroyCache destroy) {
            EnumCodec.write(out, CommandTag.DESTROY_CACHE);
            out.writeLong(destroy.cacheId());
        } else if (command instanceof ControlCommand.Tick) {
            EnumCodec.write(out, CommandTag.TICK);
        } else if (command instanceof Command.LockKey lock) {
            EnumCodec.write(out, CommandTag.LOCK_KEY);
            out.writeLong(lock.cacheId());
            out.writeBytes(lock.key());
            out.writeVarLong(lock.ttlMillis());
        } else if (command instanceof Command.UnlockKey unlock) {
            EnumCodec.write(out, CommandTag.UNLOCK_KEY);
            out.writeLong(unlock.cacheId());
            out.writeBytes(unlock.key());
            out.writeLong(unlock.lock());
        } else if (command instanceof Command.Part part) {
            EnumCodec.write(out, CommandTag.PART);
            out.writeLong(part.transfer());
            out.writeVarLong(part.index());
            out.writeVarLong(part.count());
            out.writeBytes(part.content());
        } else if (command instanceof ControlCommand.Register) {
            EnumCodec.write(out, CommandTag.REGISTER);
        } else if (command instanceof ControlCommand.RenewLease lease) {
            EnumCodec.write(out, CommandTag.RENEW_LEASE);
            out.writeString(lease.holder());
            out.writeLong(lease.nonce());
            out.writeVarLong(lease.millis());
        } else if (command instanceof SoftLockCommand.SoftLock lock) {
            SoftLockCodec.writeSoftLock(out, lock);
        } else if (command instanceof SoftLockCommand.SoftUnlock unlock) {
            SoftLockCodec.writeSoftUnlock(out, unlock);
        } else if (command instanceof LoadCommand.PutFromLoad put) {
            SoftLockCodec.writeLoad(out, put);
        } else if (command instanceof LoadCommand.Invalidate invalidate) {
            EnumCodec.write(out, CommandTag.INVALIDATE);
            CoreValueCodec.writeSlot(out, invalidate.slot());
        } else if (command instanceof ControlCommand.SetLevel set) {
            EnumCodec.write(out, CommandTag.SET_LEVEL);
            out.writeByte(set.target());
        } else if (command instanceof LoadCommand.FenceLoads fence) {
            EnumCodec.write(out, CommandTag.FENCE_LOADS);
            out.writeLong(fence.cacheId());
            FieldCodec.writeList(out, fence.keys(), ByteWriter::writeBytes);
        } else if (command instanceof SoftLockCommand.BeginUpdate begin) {
            EnumCodec.write(out, CommandTag.BEGIN_UPDATE);
            out.writeLong(begin.cacheId());
            CoreValueCodec.writeLockId(out, begin.id());
            out.writeVarLong(begin.ttlMillis());
            out.writeByte(begin.wholeCache() ? 1 : 0);
            FieldCodec.writeList(out, begin.keys(), ByteWriter::writeBytes);
        } else if (command instanceof SoftLockCommand.EndUpdate end) {
            EnumCodec.write(out, CommandTag.END_UPDATE);
            out.writeLong(end.cacheId());
            FieldCodec.writeList(out, end.writes(), WriteCodec::writeKeyed);
            CoreValueCodec.writeLockId(out, end.id());
            out.writeByte(end.wholeCache() ? 1 : 0);
        } else if (command instanceof Command.Sharding sharding) {
            EnumCodec.write(out, CommandTag.SHARDING);
            ShardCodec.writeStep(out, sharding.step());
        } else {
            throw new IllegalStateException("no codec for command " + command.getClass());
        }
    }

    private static Command readCommand(ByteReader in) {
        try {
            return readTagged(in);
        } catch (IllegalArgumentException e) {
            throw new CorruptDataException("not a command: " + e.getMessage(), e);
        }
    }

    private static Command readTagged(ByteReader in) {
        return switch (EnumCodec.read(in, CommandTag.values(), "command")) {
            case WRITE -> WriteCodec.readKeyed(in, in.readLong());
            case BATCH -> WriteCodec.readBatch(in);
            case CLEAR -> new Command.Clear(in.readLong());
            case CREATE_CACHE -> new ControlCommand.CreateCache(CoreValueCodec.readDefinition(in));
            case DESTROY_CACHE -> new ControlCommand.DestroyCache(in.readLong());
            case TICK -> new ControlCommand.Tick();
            case LOCK_KEY -> new Command.LockKey(in.readLong(), in.readBytes(), in.readVarLong());
            case UNLOCK_KEY -> new Command.UnlockKey(in.readLong(), in.readBytes(), in.readLong());
            case PART -> readPart(in);
            case REGISTER -> new ControlCommand.Register();
            case RENEW_LEASE -> new ControlCommand.RenewLease(in.readString(), in.readLong(), in.readVarLong());
            case SOFT_LOCK ->
                new SoftLockCommand.SoftLock(
                        CoreValueCodec.readLockId(in),
                        in.readVarLong(),
                        CoreValueCodec.readSlots(in),
                        CoreValueCodec.readIds(in));
            case EXTENDED_SOFT_LOCK -> SoftLockCodec.readExtendedSoftLock(in);
            case SOFT_UNLOCK ->
                new SoftLockCommand.SoftUnlock(
                        CoreValueCodec.readLockId(in), SoftLockCodec.readFills(in), CoreValueCodec.readSlots(in));
            case PUT_FROM_LOAD ->
                new LoadCommand.PutFromLoad(CoreValueCodec.readSlot(in), in.readLong(), in.readBytes());
            case VERSIONED_SOFT_UNLOCK -> SoftLockCodec.readVersionedSoftUnlock(in);
            case VERSIONED_PUT_FROM_LOAD -> SoftLockCodec.readVersionedLoad(in);
            case SET_LEVEL -> new ControlCommand.SetLevel(in.readByte());
            case FENCE_LOADS ->
                new LoadCommand.FenceLoads(in.readLong(), FieldCodec.readList(in, ByteReader::readBytes));
            case SHARDING -> new Command.Sharding(ShardCodec.readStep(in));
            case BEGIN_UPDATE ->
                new SoftLockCommand.BeginUpdate(
                        in.readLong(),
                        CoreValueCodec.readLockId(in),
                        in.readVarLong(),
                        in.readByte() != 0,
                        FieldCodec.readList(in, ByteReader::readBytes));
            case END_UPDATE -> {
                Command.Batch batch = WriteCodec.readBatch(in);
                yield new SoftLockCommand.EndUpdate(
                        batch.cacheId(), CoreValueCodec.readLockId(in), in.readByte() != 0, batch.writes());
            }
            case INVALIDATE -> new LoadCommand.Invalidate(CoreValueCodec.readSlot(in));
        };
    }

    private static Command.Part readPart(ByteReader in) {
        long transfer = in.readLong();
        long index = in.readVarLong();
        long count = in.readVarLong();
        if (index < 0 || index >= count || count > Integer.MAX_VALUE) {
            throw new CorruptDataException("invalid chunk index " + index + " of " + count);
        }
        return new Command.Part(transfer, (int) index, (int) count, in.readBytes());
    }
}
