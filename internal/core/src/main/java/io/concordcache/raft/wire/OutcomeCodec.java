package io.concordcache.raft.wire;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;

/** Encodes and decodes an {@link Outcome}: status, previous version, new version, and the previous value if present. */
final class OutcomeCodec {
    private static final Outcome.Status[] STATUSES = Outcome.Status.values();

    private OutcomeCodec() {}

    static void write(ByteWriter out, Outcome outcome) {
        Bytes value = outcome.beforeValue();
        EnumCodec.write(out, outcome.status());
        out.writeVarLong(outcome.beforeVersion());
        out.writeVarLong(outcome.afterVersion());
        out.writeByte(value == null ? 0 : 1);
        if (value != null) {
            out.writeBytes(value);
        }
    }

    static Outcome read(ByteReader in) {
        Outcome.Status status = EnumCodec.read(in, STATUSES, "status");
        long before = in.readVarLong();
        long after = in.readVarLong();
        return new Outcome(status, before, in.readByte() == 0 ? null : in.readBytes(), after);
    }
}
