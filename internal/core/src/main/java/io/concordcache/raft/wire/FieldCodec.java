package io.concordcache.raft.wire;

import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the fields that requests and responses share. */
final class FieldCodec {
    private FieldCodec() {}

    static void writeClusterId(ByteWriter out, ClusterId id) {
        out.writeLong(id.bootstrap());
        out.writeVarLong(id.epoch());
    }

    static ClusterId readClusterId(ByteReader in) {
        return new ClusterId(in.readLong(), in.readVarLong());
    }

    static void writeCursor(ByteWriter out, ChangeCursor cursor) {
        writeClusterId(out, cursor.cluster());
        out.writeLong(cursor.index());
        out.writeLong(cursor.stamp());
        out.writeVarLong(cursor.offset());
    }

    static ChangeCursor readCursor(ByteReader in) {
        ClusterId cluster = readClusterId(in);
        long index = in.readLong();
        long stamp = in.readLong();
        long offset = in.readVarLong();
        if (offset < 0 || offset > Integer.MAX_VALUE) {
            throw new CorruptDataException("a change cursor with the offset " + offset);
        }
        return new ChangeCursor(cluster, index, stamp, (int) offset);
    }

    static void writeMember(ByteWriter out, Member member) {
        out.writeString(member.id());
        out.writeString(member.host());
        out.writeVarLong(member.port());
    }

    static Member readMember(ByteReader in) {
        String id = in.readString();
        String host = in.readString();
        long port = in.readVarLong();
        try {
            return new Member(id, host, Math.toIntExact(port));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new CorruptDataException("not a member: " + e.getMessage(), e);
        }
    }

    static <T> void writeOptional(ByteWriter out, @Nullable T value, BiConsumer<ByteWriter, T> writer) {
        out.writeByte(value == null ? 0 : 1);
        if (value != null) {
            writer.accept(out, value);
        }
    }

    static <T> @Nullable T readOptional(ByteReader in, Function<ByteReader, T> reader) {
        return in.readByte() == 0 ? null : reader.apply(in);
    }

    static <T extends @Nullable Object> void writeList(ByteWriter out, List<T> list, BiConsumer<ByteWriter, T> writer) {
        out.writeVarLong(list.size());
        list.forEach(each -> writer.accept(out, each));
    }

    static <T> List<T> readList(ByteReader in, Function<ByteReader, T> reader) {
        int count = in.readCount();
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(reader.apply(in));
        }
        return list;
    }
}
