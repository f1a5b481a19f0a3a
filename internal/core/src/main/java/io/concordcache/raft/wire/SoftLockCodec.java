package io.concordcache.raft.wire;

import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.WriteCheck;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes the soft locks of database transactions, and the loads that they guard. */
final class SoftLockCodec {

    private SoftLockCodec() {}

    static void writeSoftLock(ByteWriter out, SoftLockCommand.SoftLock lock) {
        boolean isExtended = lock.level() >= FeatureLevel.PREFIX_LOCKS;
        EnumCodec.write(out, isExtended ? CommandTag.EXTENDED_SOFT_LOCK : CommandTag.SOFT_LOCK);
        CoreValueCodec.writeLockId(out, lock.id());
        out.writeVarLong(lock.ttlMillis());
        CoreValueCodec.writeSlots(out, lock.slots());
        CoreValueCodec.writeIds(out, lock.caches());
        if (isExtended) {
            FieldCodec.writeList(out, lock.prefixes(), SoftLockCodec::writePrefixLock);
            FieldCodec.writeList(out, lock.checks(), SoftLockCodec::writeCheck);
        }
    }

    static SoftLockCommand.SoftLock readExtendedSoftLock(ByteReader in) {
        SoftLockCommand.SoftLock lock = new SoftLockCommand.SoftLock(
                CoreValueCodec.readLockId(in),
                in.readVarLong(),
                CoreValueCodec.readSlots(in),
                CoreValueCodec.readIds(in),
                FieldCodec.readList(in, SoftLockCodec::readPrefixLock),
                FieldCodec.readList(in, SoftLockCodec::readCheck));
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
        CoreValueCodec.writeSlot(out, check.slot());
        out.writeByte(check.isPrefix() ? 1 : 0);
        out.writeLong(check.since());
    }

    private static WriteCheck readCheck(ByteReader in) {
        return new WriteCheck(CoreValueCodec.readSlot(in), in.readByte() != 0, in.readLong());
    }

    static void writeSoftUnlock(ByteWriter out, SoftLockCommand.SoftUnlock unlock) {
        boolean isVersioned = !unlock.floors().isEmpty();
        EnumCodec.write(out, isVersioned ? CommandTag.VERSIONED_SOFT_UNLOCK : CommandTag.SOFT_UNLOCK);
        CoreValueCodec.writeLockId(out, unlock.id());
        out.writeVarLong(unlock.fills().size());
        unlock.fills().forEach(fill -> {
            CoreValueCodec.writeSlot(out, fill.slot());
            out.writeBytes(fill.value());
        });
        CoreValueCodec.writeSlots(out, unlock.marks());
        if (isVersioned) {
            FieldCodec.writeList(out, unlock.floors(), SoftLockCodec::writeFloor);
        }
    }

    static SoftLockCommand.SoftUnlock readVersionedSoftUnlock(ByteReader in) {
        SoftLockCommand.SoftUnlock unlock = new SoftLockCommand.SoftUnlock(
                CoreValueCodec.readLockId(in),
                readFills(in),
                CoreValueCodec.readSlots(in),
                FieldCodec.readList(in, SoftLockCodec::readFloor));
        if (unlock.floors().isEmpty()) { // its tag would pass the level check and stop older members
            throw new CorruptDataException("a versioned soft unlock needs a version floor");
        }
        return unlock;
    }

    private static void writeFloor(ByteWriter out, SoftLockCommand.VersionFloor floor) {
        CoreValueCodec.writeSlot(out, floor.slot());
        out.writeLong(floor.rowVersion());
        out.writeVarLong(floor.ttlMillis());
    }

    private static SoftLockCommand.VersionFloor readFloor(ByteReader in) {
        return new SoftLockCommand.VersionFloor(CoreValueCodec.readSlot(in), in.readLong(), in.readVarLong());
    }

    static void writeLoad(ByteWriter out, LoadCommand.PutFromLoad put) {
        EnumCodec.write(out, put.isVersioned() ? CommandTag.VERSIONED_PUT_FROM_LOAD : CommandTag.PUT_FROM_LOAD);
        CoreValueCodec.writeSlot(out, put.slot());
        out.writeLong(put.began());
        out.writeBytes(put.value());
        if (put.isVersioned()) {
            out.writeLong(put.rowVersion());
        }
    }

    static LoadCommand.PutFromLoad readVersionedLoad(ByteReader in) {
        LoadCommand.PutFromLoad put =
                new LoadCommand.PutFromLoad(CoreValueCodec.readSlot(in), in.readLong(), in.readBytes(), in.readLong());
        if (!put.isVersioned()) { // its tag would pass the level check and stop older members
            throw new CorruptDataException("a versioned load needs a row version");
        }
        return put;
    }

    static List<SoftLockCommand.Fill> readFills(ByteReader in) {
        int count = in.readCount();
        List<SoftLockCommand.Fill> fills = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            fills.add(new SoftLockCommand.Fill(CoreValueCodec.readSlot(in), in.readBytes()));
        }
        return fills;
    }
}
