package io.concordcache.raft.wire;

import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.CacheInfo;
import java.util.function.Supplier;

/** Encodes and decodes the fields that the steps of moves and of recovery share. */
final class ShardFieldCodec {

    private ShardFieldCodec() {}

    static void writeInfo(ByteWriter out, CacheInfo info) {
        out.writeLong(info.id());
        CoreValueCodec.writeDefinition(out, info.definition());
    }

    static CacheInfo readInfo(ByteReader in) {
        return new CacheInfo(in.readLong(), CoreValueCodec.readDefinition(in));
    }

    static void writeSlots(ByteWriter out, SlotSet slots) {
        out.writeBytes(slots.toBytes());
    }

    static SlotSet readSlots(ByteReader in) {
        return validated("a set of slots", () -> SlotSet.of(in.readBytes()));
    }

    static <T> T validated(String what, Supplier<T> read) {
        try {
            return read.get();
        } catch (IllegalArgumentException e) {
            throw new CorruptDataException("not " + what + ": " + e.getMessage(), e);
        }
    }

    static void writeTopology(ByteWriter out, Topology topology) {
        out.writeLong(topology.version());
        FieldCodec.writeList(out, topology.shards(), (to, shard) -> {
            to.writeLong(shard.id());
            to.writeString(shard.name());
            FieldCodec.writeList(to, shard.servers(), ByteWriter::writeString);
            EnumCodec.write(to, shard.state());
        });
        out.writeByte(topology.repair() ? 1 : 0);
        out.writeByte(topology.allowClockSkew() ? 1 : 0);
    }

    static Topology readTopology(ByteReader in) {
        return validated(
                "a topology",
                () -> new Topology(
                        in.readLong(),
                        FieldCodec.readList(in, ShardFieldCodec::readShard),
                        in.readByte() != 0,
                        in.readByte() != 0));
    }

    private static Topology.Shard readShard(ByteReader in) {
        return new Topology.Shard(
                in.readLong(),
                in.readString(),
                FieldCodec.readList(in, ByteReader::readString),
                EnumCodec.read(in, Topology.State.values(), "shard state"));
    }

    static void writeLongs(ByteWriter out, long... fields) {
        for (long field : fields) {
            out.writeLong(field);
        }
    }
}
