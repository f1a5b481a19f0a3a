package io.concordcache.spring.session;

import io.concordcache.raft.bytes.Varint;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.MarshalException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** A value in the session cache. Immutable. */
sealed interface SessionValue {
    /** The format version. */
    byte FORMAT = 1;

    /**
     * The TTL of a session without a timeout. It is finite because the last access time is derived from the expiry
     * time.
     */
    long NO_TIMEOUT_MILLIS = Duration.ofDays(365_000).toMillis();

    int EXPECTED_BYTES = 1_024;

    byte STATE = 0;
    byte MOVED = 1;
    byte IDS = 2;

    Bytes toBytes();

    /**
     * Decodes the result of {@link #toBytes}.
     *
     * @throws MarshalException if the bytes are corrupt, or of a later format
     */
    static SessionValue of(Bytes bytes) {
        EncodingReader in = new EncodingReader(bytes.unwrap());
        byte format = in.readByte();
        if (format != FORMAT) {
            throw new MarshalException(
                    "a session was stored in format " + format + ", which this version does not know");
        }
        byte kind = in.readByte();
        return switch (kind) {
            case STATE -> State.read(in);
            case MOVED -> new Moved(text(in));
            case IDS -> Ids.read(in);
            default -> throw new MarshalException("corrupt session entry: unknown kind " + kind);
        };
    }

    private static EncodingWriter writer(byte kind, int expectedBytes) {
        return new EncodingWriter(expectedBytes).writeByte(FORMAT).writeByte(kind);
    }

    private static void write(EncodingWriter out, String text) {
        out.writeNested(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(EncodingReader in) {
        return new String(in.readBytes(in.readCount()), StandardCharsets.UTF_8);
    }

    /**
     * A session.
     *
     * @param createdMillis since the epoch
     * @param intervalMillis the idle timeout; negative for none
     * @param isRenamed whether it had another id before, in which case no creation event is published
     * @param attributes the serialized attributes by name
     * @param indexes the index values by index name
     */
    record State(
            long createdMillis,
            long intervalMillis,
            boolean isRenamed,
            Map<String, Bytes> attributes,
            Map<String, String> indexes)
            implements SessionValue {

        /**
         * Returns the TTL. It runs from the write, so that a slow request does not shorten the time left after a later
         * one.
         */
        long ttlMillis() {
            return intervalMillis < 0 ? NO_TIMEOUT_MILLIS : Math.min(NO_TIMEOUT_MILLIS, Math.max(1, intervalMillis));
        }

        /** Returns the precision of the last access time: a second, or a hundredth of the timeout if that is less. */
        long precisionMillis() {
            return Math.min(1_000, ttlMillis() / 100);
        }

        State renamed() {
            return new State(createdMillis, intervalMillis, true, attributes, indexes);
        }

        @Override
        public Bytes toBytes() {
            EncodingWriter out = writer(STATE, EXPECTED_BYTES)
                    .writeVarLong(createdMillis)
                    .writeVarLong(intervalMillis)
                    .writeByte(isRenamed ? 1 : 0)
                    .writeVarLong(attributes.size());
            attributes.forEach((name, value) -> {
                write(out, name);
                out.writeNested(value.unwrap());
            });
            out.writeVarLong(indexes.size());
            indexes.forEach((name, value) -> {
                write(out, name);
                write(out, value);
            });
            return Bytes.wrap(out.toBytes());
        }

        private static State read(EncodingReader in) {
            return new State(
                    Varint.read(in),
                    Varint.read(in),
                    in.readByte() != 0,
                    map(in, value -> Bytes.wrap(value.readBytes(value.readCount()))),
                    map(in, SessionValue::text));
        }

        private static <V> Map<String, V> map(EncodingReader in, Function<EncodingReader, V> value) {
            Map<String, V> all = new LinkedHashMap<>();
            for (long left = Varint.read(in); left > 0; left--) {
                all.put(text(in), value.apply(in));
            }
            return all;
        }
    }

    /** Forwards an old id to the new one, for requests that began before the id changed. */
    record Moved(String to) implements SessionValue {
        /** Longer than any request. */
        static final Expiry TTL = Expiry.after(Duration.ofMinutes(10).toMillis());

        @Override
        public Bytes toBytes() {
            EncodingWriter out = writer(MOVED, 64);
            write(out, to);
            return Bytes.wrap(out.toBytes());
        }
    }

    /** The ids of the sessions with one index value, some of which may have expired. */
    record Ids(Set<String> all) implements SessionValue {
        @Override
        public Bytes toBytes() {
            EncodingWriter out = writer(IDS, 64).writeVarLong(all.size());
            all.forEach(id -> write(out, id));
            return Bytes.wrap(out.toBytes());
        }

        private static Ids read(EncodingReader in) {
            Set<String> all = new LinkedHashSet<>();
            for (long left = Varint.read(in); left > 0; left--) {
                all.add(text(in));
            }
            return new Ids(all);
        }
    }
}
