package io.concordcache.spring.session;

import io.concordcache.raft.bytes.Varint;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Expiry;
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

/** What the store has under a key. Immutable. */
sealed interface Stored {
    /** Later formats have other numbers. */
    byte FORMAT = 1;

    /** How long a session lives that never ends: the end of its life tells when it was used last, as that of others does. */
    long FOR_EVER_MILLIS = Duration.ofDays(365_000).toMillis();

    int EXPECTED_BYTES = 1_024;

    byte STATE = 0;
    byte MOVED = 1;
    byte IDS = 2;

    Bytes toBytes();

    /**
     * Reads what {@link #toBytes} wrote.
     *
     * @throws MarshalException if the bytes are damaged, or of a later version
     */
    static Stored of(Bytes bytes) {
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
            default -> throw new MarshalException("the bytes are damaged: a session of kind " + kind);
        };
    }

    private static EncodingWriter writer(byte kind, int expectedBytes) {
        return new EncodingWriter(expectedBytes).writeByte(FORMAT).writeByte(kind);
    }

    private static void write(EncodingWriter out, String text) {
        out.writeNested(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(EncodingReader in) {
        return new String(in.readBytes(in.readNestedLength()), StandardCharsets.UTF_8);
    }

    /**
     * A session.
     *
     * @param createdMillis since the epoch
     * @param intervalMillis how long it lives after it was used; negative for ever
     * @param isRenamed whether it had another id before, so that its creation is no news
     * @param attributes by name, each as bytes
     * @param indexes by which values it can be found, by the name of the index
     */
    record State(
            long createdMillis,
            long intervalMillis,
            boolean isRenamed,
            Map<String, Bytes> attributes,
            Map<String, String> indexes)
            implements Stored {

        /** From the moment of a write, so that a request that took long does not take from the time after a later one. */
        long lifeMillis() {
            return intervalMillis < 0 ? FOR_EVER_MILLIS : Math.min(FOR_EVER_MILLIS, Math.max(1, intervalMillis));
        }

        /** How exact the last access time is: to a second, or a hundredth of the timeout if that is less. */
        long precisionMillis() {
            return Math.min(1_000, lifeMillis() / 100);
        }

        State renamed() {
            return new State(createdMillis, intervalMillis, true, attributes, indexes);
        }

        @Override
        public Bytes toBytes() {
            EncodingWriter out = writer(STATE, EXPECTED_BYTES)
                    .writeVarint(createdMillis)
                    .writeVarint(intervalMillis)
                    .writeByte(isRenamed ? 1 : 0)
                    .writeVarint(attributes.size());
            attributes.forEach((name, value) -> {
                write(out, name);
                out.writeNested(value.unwrap());
            });
            out.writeVarint(indexes.size());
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
                    map(in, value -> Bytes.wrap(value.readBytes(value.readNestedLength()))),
                    map(in, Stored::text));
        }

        private static <V> Map<String, V> map(EncodingReader in, Function<EncodingReader, V> value) {
            Map<String, V> all = new LinkedHashMap<>();
            for (long left = Varint.read(in); left > 0; left--) {
                all.put(text(in), value.apply(in));
            }
            return all;
        }
    }

    /** A session has another id, under which requests that began before find it to write to. */
    record Moved(String to) implements Stored {
        /** Longer than requests take. */
        static final Expiry LIFE = Expiry.after(Duration.ofMinutes(10).toMillis());

        @Override
        public Bytes toBytes() {
            EncodingWriter out = writer(MOVED, 64);
            write(out, to);
            return Bytes.wrap(out.toBytes());
        }
    }

    /** The sessions that have a value in an index, of which some may have ended; or the list of {@link ApplicationRegistry}. */
    record Ids(Set<String> all) implements Stored {
        @Override
        public Bytes toBytes() {
            EncodingWriter out = writer(IDS, 64).writeVarint(all.size());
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
