package io.concordcache.raft.wire;

/**
 * Encodes an enum constant as one byte, its ordinal. The order of these enums is therefore part of the stored format:
 * add constants at the end, and never move or remove one. The golden-bytes tests enforce this.
 */
final class EnumCodec {
    private EnumCodec() {}

    @SuppressWarnings("EnumOrdinal") // the order is the wire format, see above
    static void write(ByteWriter out, Enum<?> tag) {
        out.writeByte(tag.ordinal());
    }

    static <T extends Enum<T>> T read(ByteReader in, T[] known, String what) {
        int tag = in.readByte();
        if (tag >= known.length) {
            throw new CorruptDataException("unknown " + what + " tag " + tag + "; written by a newer version?");
        }
        return known[tag];
    }
}
