package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.format.Tag;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The compact codec for one JDK class, excluding its subclasses. Strings, booleans, enums and records are encoded
 * elsewhere.
 */
public record BuiltInCodec<T>(
        byte tag, Class<T> type, BiConsumer<EncodingWriter, T> body, Function<EncodingReader, T> parser) {
    private static final int USUAL_SIZE = 23;
    private static final int NANOS_PER_SECOND = 1_000_000_000;

    // Applications still use Date.
    @SuppressWarnings("JavaUtilDate")
    static final List<BuiltInCodec<?>> ALL = List.of(
            new BuiltInCodec<>(Tag.BYTE, Byte.class, (out, v) -> out.writeByte(v), EncodingReader::readByte),
            new BuiltInCodec<>(Tag.SHORT, Short.class, (out, v) -> out.writeShort(v), in -> (short) in.readShort()),
            new BuiltInCodec<>(
                    Tag.CHARACTER, Character.class, (out, v) -> out.writeShort(v), in -> (char) in.readShort()),
            new BuiltInCodec<>(
                    Tag.INTEGER, Integer.class, (out, v) -> out.writeZigzag(v), EncodingReader::readZigzagInt),
            new BuiltInCodec<>(Tag.LONG, Long.class, (out, v) -> out.writeZigzag(v), EncodingReader::readZigzag),
            // Not the raw bits: all NaNs are equal, so they must have the same bytes.
            new BuiltInCodec<>(
                    Tag.FLOAT,
                    Float.class,
                    (out, v) -> out.writeInt(Float.floatToIntBits(v)),
                    in -> Float.intBitsToFloat(in.readInt())),
            new BuiltInCodec<>(
                    Tag.DOUBLE,
                    Double.class,
                    (out, v) -> out.writeLong(Double.doubleToLongBits(v)),
                    in -> Double.longBitsToDouble(in.readLong())),
            new BuiltInCodec<>(Tag.BYTES, byte[].class, EncodingWriter::writeRaw, EncodingReader::readRest),
            new BuiltInCodec<>(Tag.INTS, int[].class, BuiltInCodec::writeInts, BuiltInCodec::readInts),
            new BuiltInCodec<>(Tag.LONGS, long[].class, BuiltInCodec::writeLongs, BuiltInCodec::readLongs),
            new BuiltInCodec<>(
                    Tag.UUID,
                    UUID.class,
                    (out, v) -> out.writeLong(v.getMostSignificantBits()).writeLong(v.getLeastSignificantBits()),
                    in -> new UUID(in.readLong(), in.readLong())),
            new BuiltInCodec<>(
                    Tag.BIG_INTEGER,
                    BigInteger.class,
                    (out, v) -> out.writeRaw(v.toByteArray()),
                    in -> new BigInteger(in.readRest())),
            new BuiltInCodec<>(
                    Tag.BIG_DECIMAL,
                    BigDecimal.class,
                    (out, v) -> out.writeZigzag(v.scale())
                            .writeRaw(v.unscaledValue().toByteArray()),
                    BuiltInCodec::readBigDecimal),
            new BuiltInCodec<>(
                    Tag.INSTANT,
                    Instant.class,
                    (out, v) -> out.writeZigzag(v.getEpochSecond()).writeVarLong(v.getNano()),
                    in -> Instant.ofEpochSecond(in.readZigzag(), readNanos(in))),
            new BuiltInCodec<>(
                    Tag.DURATION,
                    Duration.class,
                    (out, v) -> out.writeZigzag(v.getSeconds()).writeVarLong(v.getNano()),
                    in -> Duration.ofSeconds(in.readZigzag(), readNanos(in))),
            new BuiltInCodec<>(Tag.LOCAL_DATE, LocalDate.class, BuiltInCodec::writeDate, BuiltInCodec::readDate),
            new BuiltInCodec<>(Tag.LOCAL_TIME, LocalTime.class, BuiltInCodec::writeTime, BuiltInCodec::readTime),
            new BuiltInCodec<>(
                    Tag.LOCAL_DATE_TIME, LocalDateTime.class, BuiltInCodec::writeDateTime, BuiltInCodec::readDateTime),
            new BuiltInCodec<>(
                    Tag.OFFSET_DATE_TIME,
                    OffsetDateTime.class,
                    (out, v) -> {
                        writeDateTime(out, v.toLocalDateTime());
                        writeOffset(out, v.getOffset());
                    },
                    in -> OffsetDateTime.of(readDateTime(in), readOffset(in))),
            new BuiltInCodec<>(
                    Tag.ZONED_DATE_TIME, ZonedDateTime.class, BuiltInCodec::writeZoned, BuiltInCodec::readZoned),
            new BuiltInCodec<>(
                    Tag.YEAR, Year.class, (out, v) -> out.writeZigzag(v.getValue()), in -> Year.of(in.readZigzagInt())),
            new BuiltInCodec<>(
                    Tag.YEAR_MONTH,
                    YearMonth.class,
                    (out, v) -> out.writeZigzag(v.getYear()).writeByte(v.getMonthValue()),
                    in -> YearMonth.of(in.readZigzagInt(), in.readByte())),
            new BuiltInCodec<>(
                    Tag.PERIOD,
                    Period.class,
                    (out, v) -> out.writeZigzag(v.getYears())
                            .writeZigzag(v.getMonths())
                            .writeZigzag(v.getDays()),
                    in -> Period.of(in.readZigzagInt(), in.readZigzagInt(), in.readZigzagInt())),
            new BuiltInCodec<>(Tag.ZONE_OFFSET, ZoneOffset.class, BuiltInCodec::writeOffset, BuiltInCodec::readOffset),
            new BuiltInCodec<>(
                    Tag.DATE, Date.class, (out, v) -> out.writeZigzag(v.getTime()), in -> new Date(in.readZigzag())));

    private static final Set<Class<?>> MUTABLE = Set.of(byte[].class, int[].class, long[].class, Date.class);
    private static final Map<Class<?>, BuiltInCodec<?>> BY_TYPE = new HashMap<>();
    private static final @Nullable BuiltInCodec<?>[] BY_TAG = new BuiltInCodec<?>[Byte.MAX_VALUE + 1];

    static {
        for (BuiltInCodec<?> each : ALL) {
            BY_TYPE.put(each.type, each);
            BY_TAG[each.tag] = each;
        }
    }

    public static @Nullable BuiltInCodec<?> of(Class<?> type) {
        return BY_TYPE.get(type);
    }

    public static @Nullable BuiltInCodec<?> of(byte tag) {
        return tag < 0 ? null : BY_TAG[tag];
    }

    boolean isImmutable() {
        return !MUTABLE.contains(type);
    }

    public boolean isArray() {
        return type.isArray();
    }

    public byte[] encode(Object value) {
        EncodingWriter out = new EncodingWriter(tag, USUAL_SIZE);
        body.accept(out, type.cast(value));
        return out.toBytes();
    }

    public T decode(EncodingReader in) {
        T value = parser.apply(in);
        in.expectEnd();
        return value;
    }

    private static int readNanos(EncodingReader in) {
        long nanos = in.readVarLong();
        if (nanos < 0 || nanos >= NANOS_PER_SECOND) {
            throw new MarshalException("the bytes are corrupt: " + nanos + " is not a valid nano-of-second");
        }
        return (int) nanos;
    }

    private static BigDecimal readBigDecimal(EncodingReader in) {
        int scale = in.readZigzagInt();
        return new BigDecimal(new BigInteger(in.readRest()), scale);
    }

    private static void writeDate(EncodingWriter out, LocalDate date) {
        out.writeZigzag(date.toEpochDay());
    }

    private static LocalDate readDate(EncodingReader in) {
        return LocalDate.ofEpochDay(in.readZigzag());
    }

    private static void writeTime(EncodingWriter out, LocalTime time) {
        out.writeVarLong(time.toNanoOfDay());
    }

    private static LocalTime readTime(EncodingReader in) {
        return LocalTime.ofNanoOfDay(in.readVarLong());
    }

    private static void writeDateTime(EncodingWriter out, LocalDateTime dateTime) {
        writeDate(out, dateTime.toLocalDate());
        writeTime(out, dateTime.toLocalTime());
    }

    private static LocalDateTime readDateTime(EncodingReader in) {
        return LocalDateTime.of(readDate(in), readTime(in));
    }

    private static void writeOffset(EncodingWriter out, ZoneOffset offset) {
        out.writeZigzag(offset.getTotalSeconds());
    }

    private static ZoneOffset readOffset(EncodingReader in) {
        return ZoneOffset.ofTotalSeconds(in.readZigzagInt());
    }

    private static void writeZoned(EncodingWriter out, ZonedDateTime zoned) {
        writeDateTime(out, zoned.toLocalDateTime());
        writeOffset(out, zoned.getOffset());
        out.writeRaw(StringCodec.encode(zoned.getZone().getId()));
    }

    private static ZonedDateTime readZoned(EncodingReader in) {
        LocalDateTime dateTime = readDateTime(in);
        ZoneOffset offset = readOffset(in);
        byte[] id = in.readRest();
        if (id.length == 0) {
            throw new MarshalException("the bytes are corrupt: a ZonedDateTime has no zone id");
        }
        // Preserves the instant even if this JVM's zone rules differ from the writer's.
        return ZonedDateTime.ofInstant(dateTime, offset, ZoneId.of(StringCodec.decode(id, 0, id.length)));
    }

    private static void writeInts(EncodingWriter out, int[] values) {
        for (int value : values) {
            out.writeInt(value);
        }
    }

    private static int[] readInts(EncodingReader in) {
        int[] values = new int[in.remaining() / Integer.BYTES];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readInt();
        }
        return values;
    }

    private static void writeLongs(EncodingWriter out, long[] values) {
        for (long value : values) {
            out.writeLong(value);
        }
    }

    private static long[] readLongs(EncodingReader in) {
        long[] values = new long[in.remaining() / Long.BYTES];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readLong();
        }
        return values;
    }
}
