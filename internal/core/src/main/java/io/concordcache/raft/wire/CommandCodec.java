package io.concordcache.raft.wire;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.ClientId;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.ExpiryRule;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.PrefixLock;
import io.concordcache.raft.core.Slot;
import io.concordcache.raft.core.WriteCheck;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

    // Cached because values() copies, and a log entry may have thousands of tags.
    private static final ConditionTag[] CONDITIONS = ConditionTag.values();
    private static final MutationTag[] MUTATIONS = MutationTag.values();
    private static final Command.Returning[] RETURNING = Command.Returning.values();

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
        if (command instanceof Command.EndUpdate end) {
            return OVERHEAD
                    + end.writes().stream().mapToLong(CommandCodec::sizeBound).sum();
        }
        if (command instanceof Command.Part part) {
            return (long) OVERHEAD + part.content().length();
        }
        if (command instanceof Command.PutFromLoad put) {
            return (long) OVERHEAD + put.slot().key().length() + put.value().length();
        }
        if (command instanceof Command.SoftUnlock unlock) {
            long size = OVERHEAD;
            for (Command.Fill fill : unlock.fills()) {
                size += (long) OVERHEAD
                        + fill.slot().key().length()
                        + fill.value().length();
            }
            for (Slot mark : unlock.marks()) {
                size += (long) OVERHEAD + mark.key().length();
            }
            for (Command.VersionFloor floor : unlock.floors()) {
                size += sizeBound(floor);
            }
            return size;
        }
        ByteWriter out = new ByteWriter(OVERHEAD);
        writeCommand(out, command);
        return out.length();
    }

    /** Returns a version floor's share of {@link #sizeBound(Command)}. */
    public static long sizeBound(Command.VersionFloor floor) {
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
                return new Head(1, isLoad ? readSlot(in) : null);
            }
            long cacheId = in.readLong();
            long writes = tag == CommandTag.BATCH ? in.readVarLong() : 1;
            Slot first = new Slot(cacheId, in.readBytes());
            readCondition(in);
            return new Head(
                    (int) Math.max(1, Math.min(writes, Integer.MAX_VALUE)),
                    EnumCodec.read(in, MUTATIONS, "mutation") == MutationTag.PUT ? first : null);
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
        if (command instanceof Command.Part || command instanceof Command.Register) {
            throw new CorruptDataException(
                    "command must not be chunked: " + command.getClass().getSimpleName());
        }
        return command;
    }

    private enum CommandTag {
        WRITE,
        BATCH,
        CLEAR,
        CREATE_CACHE,
        DESTROY_CACHE,
        TICK,
        LOCK_KEY,
        UNLOCK_KEY,
        PART,
        REGISTER,
        RENEW_LEASE,
        SOFT_LOCK,
        SOFT_UNLOCK,
        PUT_FROM_LOAD,
        INVALIDATE,
        SET_LEVEL,
        FENCE_LOADS,
        SHARDING,
        BEGIN_UPDATE,
        END_UPDATE,
        EXTENDED_SOFT_LOCK,
        VERSIONED_SOFT_UNLOCK,
        VERSIONED_PUT_FROM_LOAD
    }

    private enum ConditionTag {
        ANY,
        ABSENT,
        PRESENT,
        VERSION_IS,
        ABSENT_SINCE,
        UNWRITTEN_SINCE,
        ABSENT_UNDER_LOCK,
        ABSENT_UNDER_SOFT_LOCK,
        NOT_REMOVED
    }

    private enum MutationTag {
        PUT,
        REMOVE,
        EVICT,
        TOUCH,
        EXTEND,
        PUT_WITH_TWO_TTLS
    }

    static void writeCommand(ByteWriter out, Command command) {
        if (command instanceof Command.Write write) {
            EnumCodec.write(out, CommandTag.WRITE);
            out.writeLong(write.cacheId());
            writeKeyed(out, write);
        } else if (command instanceof Command.Batch batch) {
            EnumCodec.write(out, CommandTag.BATCH);
            out.writeLong(batch.cacheId());
            out.writeVarLong(batch.writes().size());
            batch.writes().forEach(write -> writeKeyed(out, write));
        } else if (command instanceof Command.Clear clear) {
            EnumCodec.write(out, CommandTag.CLEAR);
            out.writeLong(clear.cacheId());
        } else if (command instanceof Command.CreateCache create) {
            EnumCodec.write(out, CommandTag.CREATE_CACHE);
            writeDefinition(out, create.definition());
        } else if (command instanceof Command.DestroyCache destroy) {
            EnumCodec.write(out, CommandTag.DESTROY_CACHE);
            out.writeLong(destroy.cacheId());
        } else if (command instanceof Command.Tick) {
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
        } else if (command instanceof Command.Register) {
            EnumCodec.write(out, CommandTag.REGISTER);
        } else if (command instanceof Command.RenewLease lease) {
            EnumCodec.write(out, CommandTag.RENEW_LEASE);
            out.writeString(lease.holder());
            out.writeLong(lease.nonce());
            out.writeVarLong(lease.millis());
        } else if (command instanceof Command.SoftLock lock) {
            writeSoftLock(out, lock);
        } else if (command instanceof Command.SoftUnlock unlock) {
            writeSoftUnlock(out, unlock);
        } else if (command instanceof Command.PutFromLoad put) {
            writeLoad(out, put);
        } else if (command instanceof Command.Invalidate invalidate) {
            EnumCodec.write(out, CommandTag.INVALIDATE);
            writeSlot(out, invalidate.slot());
        } else if (command instanceof Command.SetLevel set) {
            EnumCodec.write(out, CommandTag.SET_LEVEL);
            out.writeByte(set.target());
        } else if (command instanceof Command.FenceLoads fence) {
            EnumCodec.write(out, CommandTag.FENCE_LOADS);
            out.writeLong(fence.cacheId());
            FieldCodec.writeList(out, fence.keys(), ByteWriter::writeBytes);
        } else if (command instanceof Command.BeginUpdate begin) {
            EnumCodec.write(out, CommandTag.BEGIN_UPDATE);
            out.writeLong(begin.cacheId());
            writeLockId(out, begin.id());
            out.writeVarLong(begin.ttlMillis());
            out.writeByte(begin.wholeCache() ? 1 : 0);
            FieldCodec.writeList(out, begin.keys(), ByteWriter::writeBytes);
        } else if (command instanceof Command.EndUpdate end) {
            EnumCodec.write(out, CommandTag.END_UPDATE);
            out.writeLong(end.cacheId());
            FieldCodec.writeList(out, end.writes(), CommandCodec::writeKeyed);
            writeLockId(out, end.id());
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
            case WRITE -> readKeyed(in, in.readLong());
            case BATCH -> readBatch(in);
            case CLEAR -> new Command.Clear(in.readLong());
            case CREATE_CACHE -> new Command.CreateCache(readDefinition(in));
            case DESTROY_CACHE -> new Command.DestroyCache(in.readLong());
            case TICK -> new Command.Tick();
            case LOCK_KEY -> new Command.LockKey(in.readLong(), in.readBytes(), in.readVarLong());
            case UNLOCK_KEY -> new Command.UnlockKey(in.readLong(), in.readBytes(), in.readLong());
            case PART -> readPart(in);
            case REGISTER -> new Command.Register();
            case RENEW_LEASE -> new Command.RenewLease(in.readString(), in.readLong(), in.readVarLong());
            case SOFT_LOCK -> new Command.SoftLock(readLockId(in), in.readVarLong(), readSlots(in), readIds(in));
            case EXTENDED_SOFT_LOCK -> readExtendedSoftLock(in);
            case SOFT_UNLOCK -> new Command.SoftUnlock(readLockId(in), readFills(in), readSlots(in));
            case PUT_FROM_LOAD -> new Command.PutFromLoad(readSlot(in), in.readLong(), in.readBytes());
            case VERSIONED_SOFT_UNLOCK -> readVersionedSoftUnlock(in);
            case VERSIONED_PUT_FROM_LOAD -> readVersionedLoad(in);
            case SET_LEVEL -> new Command.SetLevel(in.readByte());
            case FENCE_LOADS -> new Command.FenceLoads(in.readLong(), FieldCodec.readList(in, ByteReader::readBytes));
            case SHARDING -> new Command.Sharding(ShardCodec.readStep(in));
            case BEGIN_UPDATE ->
                new Command.BeginUpdate(
                        in.readLong(),
                        readLockId(in),
                        in.readVarLong(),
                        in.readByte() != 0,
                        FieldCodec.readList(in, ByteReader::readBytes));
            case END_UPDATE -> {
                Command.Batch batch = readBatch(in);
                yield new Command.EndUpdate(batch.cacheId(), readLockId(in), in.readByte() != 0, batch.writes());
            }
            case INVALIDATE -> new Command.Invalidate(readSlot(in));
        };
    }

    private static void writeSoftLock(ByteWriter out, Command.SoftLock lock) {
        boolean isExtended = lock.level() >= FeatureLevel.PREFIX_LOCKS;
        EnumCodec.write(out, isExtended ? CommandTag.EXTENDED_SOFT_LOCK : CommandTag.SOFT_LOCK);
        writeLockId(out, lock.id());
        out.writeVarLong(lock.ttlMillis());
        writeSlots(out, lock.slots());
        writeIds(out, lock.caches());
        if (isExtended) {
            FieldCodec.writeList(out, lock.prefixes(), CommandCodec::writePrefixLock);
            FieldCodec.writeList(out, lock.checks(), CommandCodec::writeCheck);
        }
    }

    private static Command.SoftLock readExtendedSoftLock(ByteReader in) {
        Command.SoftLock lock = new Command.SoftLock(
                readLockId(in),
                in.readVarLong(),
                readSlots(in),
                readIds(in),
                FieldCodec.readList(in, CommandCodec::readPrefixLock),
                FieldCodec.readList(in, CommandCodec::readCheck));
        if (lock.level() < FeatureLevel.PREFIX_LOCKS) { // its tag would pass the level check and stop older members
            throw new CorruptDataException("an extended soft lock needs a prefix or a check");
        }
        return lock;
    }

    private static void writePrefixLock(ByteWriter out, PrefixLock lock) {
        out.writeLong(lock.cacheId());
        out.writeBytes(lock.prefix());
        out.writeLong(lock.since());
        FieldCodec.writeList(out, lock.suffixes(), ByteWriter::writeBytes);
    }

    private static PrefixLock readPrefixLock(ByteReader in) {
        return new PrefixLock(
                in.readLong(), in.readBytes(), in.readLong(), FieldCodec.readList(in, ByteReader::readBytes));
    }

    private static void writeCheck(ByteWriter out, WriteCheck check) {
        writeSlot(out, check.slot());
        out.writeByte(check.isPrefix() ? 1 : 0);
        out.writeLong(check.since());
    }

    private static WriteCheck readCheck(ByteReader in) {
        return new WriteCheck(readSlot(in), in.readByte() != 0, in.readLong());
    }

    private static void writeSoftUnlock(ByteWriter out, Command.SoftUnlock unlock) {
        boolean isVersioned = !unlock.floors().isEmpty();
        EnumCodec.write(out, isVersioned ? CommandTag.VERSIONED_SOFT_UNLOCK : CommandTag.SOFT_UNLOCK);
        writeLockId(out, unlock.id());
        out.writeVarLong(unlock.fills().size());
        unlock.fills().forEach(fill -> {
            writeSlot(out, fill.slot());
            out.writeBytes(fill.value());
        });
        writeSlots(out, unlock.marks());
        if (isVersioned) {
            FieldCodec.writeList(out, unlock.floors(), CommandCodec::writeFloor);
        }
    }

    private static Command.SoftUnlock readVersionedSoftUnlock(ByteReader in) {
        Command.SoftUnlock unlock = new Command.SoftUnlock(
                readLockId(in), readFills(in), readSlots(in), FieldCodec.readList(in, CommandCodec::readFloor));
        if (unlock.floors().isEmpty()) { // its tag would pass the level check and stop older members
            throw new CorruptDataException("a versioned soft unlock needs a version floor");
        }
        return unlock;
    }

    private static void writeFloor(ByteWriter out, Command.VersionFloor floor) {
        writeSlot(out, floor.slot());
        out.writeLong(floor.rowVersion());
        out.writeVarLong(floor.ttlMillis());
    }

    private static Command.VersionFloor readFloor(ByteReader in) {
        return new Command.VersionFloor(readSlot(in), in.readLong(), in.readVarLong());
    }

    private static void writeLoad(ByteWriter out, Command.PutFromLoad put) {
        EnumCodec.write(out, put.isVersioned() ? CommandTag.VERSIONED_PUT_FROM_LOAD : CommandTag.PUT_FROM_LOAD);
        writeSlot(out, put.slot());
        out.writeLong(put.began());
        out.writeBytes(put.value());
        if (put.isVersioned()) {
            out.writeLong(put.rowVersion());
        }
    }

    private static Command.PutFromLoad readVersionedLoad(ByteReader in) {
        Command.PutFromLoad put = new Command.PutFromLoad(readSlot(in), in.readLong(), in.readBytes(), in.readLong());
        if (!put.isVersioned()) { // its tag would pass the level check and stop older members
            throw new CorruptDataException("a versioned load needs a row version");
        }
        return put;
    }

    private static List<Command.Fill> readFills(ByteReader in) {
        int count = in.readCount();
        List<Command.Fill> fills = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            fills.add(new Command.Fill(readSlot(in), in.readBytes()));
        }
        return fills;
    }

    static void writeLockId(ByteWriter out, LockId id) {
        out.writeLong(id.owner());
        out.writeVarLong(id.number());
    }

    static LockId readLockId(ByteReader in) {
        return new LockId(in.readLong(), in.readVarLong());
    }

    private static void writeSlot(ByteWriter out, Slot slot) {
        out.writeLong(slot.cacheId());
        out.writeBytes(slot.key());
    }

    private static Slot readSlot(ByteReader in) {
        return new Slot(in.readLong(), in.readBytes());
    }

    static void writeSlots(ByteWriter out, List<Slot> slots) {
        out.writeVarLong(slots.size());
        slots.forEach(slot -> writeSlot(out, slot));
    }

    static List<Slot> readSlots(ByteReader in) {
        int count = in.readCount();
        List<Slot> slots = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            slots.add(readSlot(in));
        }
        return slots;
    }

    static void writeIds(ByteWriter out, List<Long> ids) {
        out.writeVarLong(ids.size());
        ids.forEach(out::writeLong);
    }

    static List<Long> readIds(ByteReader in) {
        int count = in.readCount();
        List<Long> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(in.readLong());
        }
        return ids;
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

    private static Command.Batch readBatch(ByteReader in) {
        long cacheId = in.readLong();
        int count = in.readCount();
        List<Command.Write> writes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            writes.add(readKeyed(in, cacheId));
        }
        return new Command.Batch(cacheId, writes);
    }

    private static void writeKeyed(ByteWriter out, Command.Write write) {
        out.writeBytes(write.key());
        writeCondition(out, write.when());
        writeMutation(out, write.then());
        EnumCodec.write(out, write.returning());
        out.writeVarLong(write.lock());
    }

    private static Command.Write readKeyed(ByteReader in, long cacheId) {
        Bytes key = in.readBytes();
        Condition when = readCondition(in);
        Mutation then = readMutation(in);
        Command.Returning returning = EnumCodec.read(in, RETURNING, "returning");
        return new Command.Write(cacheId, key, when, then, returning, in.readVarLong());
    }

    private static void writeCondition(ByteWriter out, Condition condition) {
        if (condition instanceof Condition.Any) {
            EnumCodec.write(out, ConditionTag.ANY);
        } else if (condition instanceof Condition.Absent) {
            EnumCodec.write(out, ConditionTag.ABSENT);
        } else if (condition instanceof Condition.Present) {
            EnumCodec.write(out, ConditionTag.PRESENT);
        } else if (condition instanceof Condition.VersionIs is) {
            EnumCodec.write(out, ConditionTag.VERSION_IS);
            out.writeLong(is.version());
        } else if (condition instanceof Condition.AbsentSince since) {
            EnumCodec.write(out, ConditionTag.ABSENT_SINCE);
            out.writeLong(since.stamp());
        } else if (condition instanceof Condition.UnwrittenSince since) {
            EnumCodec.write(out, ConditionTag.UNWRITTEN_SINCE);
            out.writeLong(since.stamp());
        } else if (condition instanceof Condition.AbsentUnderSoftLock locked) {
            EnumCodec.write(out, ConditionTag.ABSENT_UNDER_SOFT_LOCK);
            out.writeLong(locked.stamp());
            writeLockId(out, locked.own());
        } else if (condition instanceof Condition.NotRemoved seen) {
            EnumCodec.write(out, ConditionTag.NOT_REMOVED);
            out.writeLong(seen.version());
            out.writeVarLong(seen.withinMillis());
        } else if (condition instanceof Condition.AbsentUnderLock) {
            EnumCodec.write(out, ConditionTag.ABSENT_UNDER_LOCK);
        } else {
            throw new IllegalStateException("no codec for condition " + condition.getClass());
        }
    }

    private static Condition readCondition(ByteReader in) {
        return switch (EnumCodec.read(in, CONDITIONS, "condition")) {
            case ANY -> Condition.ANY;
            case ABSENT -> Condition.ABSENT;
            case PRESENT -> Condition.PRESENT;
            case ABSENT_SINCE -> new Condition.AbsentSince(in.readLong());
            case UNWRITTEN_SINCE -> new Condition.UnwrittenSince(in.readLong());
            case ABSENT_UNDER_LOCK -> new Condition.AbsentUnderLock();
            case ABSENT_UNDER_SOFT_LOCK -> new Condition.AbsentUnderSoftLock(in.readLong(), readLockId(in));
            case NOT_REMOVED -> new Condition.NotRemoved(in.readLong(), in.readVarLong());
            case VERSION_IS -> new Condition.VersionIs(in.readLong());
        };
    }

    private static void writeMutation(ByteWriter out, Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            EnumCodec.write(out, put.hasTwoTtls() ? MutationTag.PUT_WITH_TWO_TTLS : MutationTag.PUT);
            out.writeBytes(put.value());
            writeExpiry(out, put.expiry());
            if (put.hasTwoTtls()) {
                writeExpiry(out, put.onCreation());
            }
        } else if (mutation instanceof Mutation.Remove) {
            EnumCodec.write(out, MutationTag.REMOVE);
        } else if (mutation instanceof Mutation.Evict) {
            EnumCodec.write(out, MutationTag.EVICT);
        } else if (mutation instanceof Mutation.Touch touch) {
            EnumCodec.write(out, MutationTag.TOUCH);
            writeExpiry(out, touch.expiry());
        } else if (mutation instanceof Mutation.Extend extend) {
            EnumCodec.write(out, MutationTag.EXTEND);
            writeExpiry(out, extend.expiry());
            out.writeVarLong(extend.ageMillis());
            out.writeLong(extend.seenDeadlineMillis());
        } else {
            throw new IllegalStateException("no codec for mutation " + mutation.getClass());
        }
    }

    /** Equal TTLs would let this tag pass the check of the feature level. */
    private static Mutation readPutWithTwoTtls(ByteReader in) {
        Mutation.Put put = new Mutation.Put(in.readBytes(), readExpiry(in), readExpiry(in));
        if (!put.hasTwoTtls()) {
            throw new CorruptDataException("the two TTLs of a put are equal");
        }
        return put;
    }

    private static Mutation readMutation(ByteReader in) {
        return switch (EnumCodec.read(in, MUTATIONS, "mutation")) {
            case PUT -> new Mutation.Put(in.readBytes(), readExpiry(in));
            case PUT_WITH_TWO_TTLS -> readPutWithTwoTtls(in);
            case REMOVE -> Mutation.REMOVE;
            case EVICT -> Mutation.EVICT;
            case TOUCH -> new Mutation.Touch(readExpiry(in));
            case EXTEND -> new Mutation.Extend(readExpiry(in), in.readVarLong(), in.readLong());
        };
    }

    /**
     * Writes 0 for by rule, 1 for unchanged, 2 for eternal, or else milliseconds + 3, so that the common cases take one
     * byte.
     */
    static void writeExpiry(ByteWriter out, Expiry expiry) {
        out.writeVarLong(
                expiry.millis() == Expiry.NEVER ? 2 : expiry.millis() < 0 ? expiry.millis() + 2 : expiry.millis() + 3);
    }

    static Expiry readExpiry(ByteReader in) {
        long code = in.readVarLong();
        if (code == 0 || code == 1) {
            return new Expiry(code - 2);
        }
        long millis = code == 2 ? Expiry.NEVER : code - 3;
        if (millis < 0) {
            throw new CorruptDataException("not an expiry: " + Long.toUnsignedString(code));
        }
        return new Expiry(millis);
    }

    static void writeDefinition(ByteWriter out, CacheDefinition definition) {
        out.writeString(definition.name());
        writeExpiry(out, definition.expiry().onCreation());
        writeExpiry(out, definition.expiry().onAccess());
        writeExpiry(out, definition.expiry().onUpdate());
        out.writeVarLong(definition.maxEntries());
        out.writeVarLong(definition.maxBytes());
        out.writeVarLong(definition.attributes().size());
        for (Map.Entry<String, String> attribute : definition.attributes().entrySet()) {
            out.writeString(attribute.getKey());
            out.writeString(attribute.getValue());
        }
    }

    static CacheDefinition readDefinition(ByteReader in) {
        String name = in.readString();
        try {
            ExpiryRule rule = new ExpiryRule(readExpiry(in), readExpiry(in), readExpiry(in));
            long maxEntries = in.readVarLong();
            long maxBytes = in.readVarLong();
            int count = in.readCount();
            TreeMap<String, String> attributes = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                attributes.put(in.readString(), in.readString());
            }
            return new CacheDefinition(name, rule, maxEntries, maxBytes, attributes);
        } catch (IllegalArgumentException e) {
            throw new CorruptDataException("not a cache definition: " + e.getMessage(), e);
        }
    }
}
