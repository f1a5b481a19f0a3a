package io.concordcache.raft.wire;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes conditional writes, with their conditions and mutations. */
final class WriteCodec {
    // Cached because values() copies, and a log entry may have thousands of tags.
    private static final ConditionTag[] CONDITIONS = ConditionTag.values();
    private static final MutationTag[] MUTATIONS = MutationTag.values();
    private static final Command.Returning[] RETURNING = Command.Returning.values();

    private WriteCodec() {}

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

    static Command.Batch readBatch(ByteReader in) {
        long cacheId = in.readLong();
        int count = in.readCount();
        List<Command.Write> writes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            writes.add(readKeyed(in, cacheId));
        }
        return new Command.Batch(cacheId, writes);
    }

    static void writeKeyed(ByteWriter out, Command.Write write) {
        out.writeBytes(write.key());
        writeCondition(out, write.when());
        writeMutation(out, write.then());
        EnumCodec.write(out, write.returning());
        out.writeVarLong(write.lock());
    }

    static Command.Write readKeyed(ByteReader in, long cacheId) {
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
            CoreValueCodec.writeLockId(out, locked.own());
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
            case ABSENT_UNDER_SOFT_LOCK ->
                new Condition.AbsentUnderSoftLock(in.readLong(), CoreValueCodec.readLockId(in));
            case NOT_REMOVED -> new Condition.NotRemoved(in.readLong(), in.readVarLong());
            case VERSION_IS -> new Condition.VersionIs(in.readLong());
        };
    }

    private static void writeMutation(ByteWriter out, Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            EnumCodec.write(out, put.hasTwoTtls() ? MutationTag.PUT_WITH_TWO_TTLS : MutationTag.PUT);
            out.writeBytes(put.value());
            CoreValueCodec.writeExpiry(out, put.expiry());
            if (put.hasTwoTtls()) {
                CoreValueCodec.writeExpiry(out, put.onCreation());
            }
        } else if (mutation instanceof Mutation.Remove) {
            EnumCodec.write(out, MutationTag.REMOVE);
        } else if (mutation instanceof Mutation.Evict) {
            EnumCodec.write(out, MutationTag.EVICT);
        } else if (mutation instanceof Mutation.Touch touch) {
            EnumCodec.write(out, MutationTag.TOUCH);
            CoreValueCodec.writeExpiry(out, touch.expiry());
        } else if (mutation instanceof Mutation.Extend extend) {
            EnumCodec.write(out, MutationTag.EXTEND);
            CoreValueCodec.writeExpiry(out, extend.expiry());
            out.writeVarLong(extend.ageMillis());
            out.writeLong(extend.seenDeadlineMillis());
        } else {
            throw new IllegalStateException("no codec for mutation " + mutation.getClass());
        }
    }

    /** Equal TTLs would let this tag pass the check of the feature level. */
    private static Mutation readPutWithTwoTtls(ByteReader in) {
        Mutation.Put put =
                new Mutation.Put(in.readBytes(), CoreValueCodec.readExpiry(in), CoreValueCodec.readExpiry(in));
        if (!put.hasTwoTtls()) {
            throw new CorruptDataException("the two TTLs of a put are equal");
        }
        return put;
    }

    private static Mutation readMutation(ByteReader in) {
        return switch (EnumCodec.read(in, MUTATIONS, "mutation")) {
            case PUT -> new Mutation.Put(in.readBytes(), CoreValueCodec.readExpiry(in));
            case PUT_WITH_TWO_TTLS -> readPutWithTwoTtls(in);
            case REMOVE -> Mutation.REMOVE;
            case EVICT -> Mutation.EVICT;
            case TOUCH -> new Mutation.Touch(CoreValueCodec.readExpiry(in));
            case EXTEND -> new Mutation.Extend(CoreValueCodec.readExpiry(in), in.readVarLong(), in.readLong());
        };
    }

    /** Reads a write's condition and the tag of its mutation, and returns whether that is a put with one TTL. */
    static boolean readIsPut(ByteReader in) {
        readCondition(in);
        return EnumCodec.read(in, MUTATIONS, "mutation") == MutationTag.PUT;
    }
}
