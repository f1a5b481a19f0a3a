package io.concordcache.hibernate.mapping;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URL;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Year;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The type of a column, as {@link java.sql.DatabaseMetaData#getColumns} reports it.
 *
 * @param code one of {@link Types}
 * @param scale the number of fractional digits
 * @param collation null if the database has not reported one
 */
public record ColumnType(
        int code, int size, int scale, @Nullable Collation collation, Set<Trait> traits) {
    /** How a column differs from others with its JDBC type. */
    public enum Trait {
        /** Stores a value of its own for a null, if it accepts one. */
        REPLACES_NULL,
        /** Drops trailing spaces. */
        TRIMS,
        /** Returns six significant digits. */
        SIX_DIGITS,
        /** Returns text and numbers in a form of its own. */
        REFORMATS,
        /** Generates a number in place of a zero. */
        REPLACES_ZERO,
        /** Its collation equates strings of printable ASCII only if they differ in case or in trailing spaces. */
        TELLS_ASCII_APART
    }

    public static final ColumnType UNKNOWN = new ColumnType(Types.NULL, 0, 0, null, Set.of());

    private static final int NANO_DIGITS = 9;
    private static final int MILLI_DIGITS = 3;
    private static final int FIRST_YEAR = 1901;
    private static final int LAST_YEAR = 9999;
    private static final Instant LAST_INSTANT = Instant.parse("9999-12-31T00:00:00Z");
    private static final int FLOAT_BITS = 24;
    private static final int FLOAT_DIGITS = 6;
    private static final int DOUBLE_BITS = 53;
    private static final int DOUBLE_DIGITS = 15;

    /** The types that Hibernate stores as a whole number. */
    private static final List<Class<?>> INTEGERS = List.of(
            Long.class,
            Integer.class,
            Short.class,
            Byte.class,
            BigInteger.class,
            Boolean.class,
            Enum.class,
            Year.class);

    private static final List<Class<?>> FRACTIONAL =
            List.of(Temporal.class, Date.class, Calendar.class, BigDecimal.class, Double.class, Float.class);

    /** The types that Hibernate stores as a name. */
    private static final List<Class<?>> NAMES =
            List.of(UUID.class, Locale.class, Currency.class, ZoneId.class, URL.class, Class.class);

    /** Returns whether a key's part is of a type that columns round. A row is then not found by the value that was written. */
    public static boolean mayRound(@Nullable Object value) {
        return value instanceof Object[] parts
                ? Arrays.stream(parts).anyMatch(ColumnType::mayRound)
                : value != null && !(value instanceof LocalDate) && isOneOf(FRACTIONAL, value);
    }

    /** Returns whether this is text or bytes of length zero. Oracle stores that as null, and so do H2 and MariaDB in modes that can change at any time. */
    public static boolean isEmpty(@Nullable Object value) {
        return switch (value) {
            case String text -> text.isEmpty();
            case char[] text -> text.length == 0;
            case byte[] bytes -> bytes.length == 0;
            case Locale locale -> locale.toString().isEmpty();
            case null, default -> false;
        };
    }

    /** Returns whether strings of printable ASCII are equal only if they differ in case or in trailing spaces. */
    boolean tellsAsciiApart() {
        return collation == Collation.EXACT
                || collation == Collation.PADDED
                || traits.contains(Trait.TELLS_ASCII_APART);
    }

    /** Returns what holds for both of two columns with one name. */
    public ColumnType merge(ColumnType other) {
        if (equals(other)) {
            return this;
        }
        Collation wider = Stream.concat(Stream.ofNullable(collation), Stream.ofNullable(other.collation))
                .reduce(Collation::or)
                .orElse(null);
        return new ColumnType(Types.NULL, 0, 0, wider, Set.of());
    }

    /** Returns whether the column certainly returns this value unchanged: not rounded, padded or in another time zone. */
    boolean preserves(Object value) {
        if (traits.contains(Trait.REFORMATS)) {
            return value instanceof Enum || value instanceof Boolean;
        }
        return switch (code) {
            case Types.NUMERIC, Types.DECIMAL ->
                value instanceof BigDecimal decimal ? decimal.scale() == scale : isOneOf(INTEGERS, value);
            case Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE ->
                (value instanceof Instant instant
                                && !instant.isBefore(Instant.EPOCH)
                                && instant.isBefore(LAST_INSTANT)
                                && preservesTimestamp(LocalDateTime.ofInstant(instant, ZoneId.systemDefault())))
                        || (value instanceof LocalDateTime time && preservesTimestamp(time));
            case Types.TIME ->
                value instanceof LocalTime time && fractionalDigits(time) <= Math.min(scale, MILLI_DIGITS);
            case Types.DATE -> value instanceof LocalDate date && isOrdinary(date.atTime(LocalTime.NOON));
            case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT -> isOneOf(INTEGERS, value);
            case Types.BOOLEAN, Types.BIT -> value instanceof Boolean;
            case Types.CHAR, Types.NCHAR ->
                value instanceof Enum
                        || value instanceof Boolean
                        || (preservesText(value) && value.toString().length() == size);
            case Types.VARCHAR, Types.NVARCHAR, Types.LONGVARCHAR, Types.LONGNVARCHAR, Types.CLOB, Types.NCLOB ->
                preservesText(value instanceof char[] text ? new String(text) : value);
            case Types.BINARY -> value instanceof UUID || (value instanceof byte[] bytes && bytes.length == size);
            case Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB -> value instanceof UUID || value instanceof byte[];
            case Types.REAL, Types.FLOAT, Types.DOUBLE -> preservesFloatingPoint(value);
            case Types.OTHER -> value instanceof UUID || value instanceof Enum;
            default -> false;
        };
    }

    private boolean preservesTimestamp(LocalDateTime time) {
        return fractionalDigits(time.toLocalTime()) <= scale && isOrdinary(time);
    }

    private static int fractionalDigits(LocalTime time) {
        return BigDecimal.valueOf(time.get(ChronoField.NANO_OF_SECOND), NANO_DIGITS)
                .stripTrailingZeros()
                .scale();
    }

    /** Values pass through the types of {@code java.sql}, which have another calendar, and the gaps and overlaps of the JVM's time zone. */
    private static boolean isOrdinary(LocalDateTime time) {
        return time.getYear() >= FIRST_YEAR
                && time.getYear() <= LAST_YEAR
                && ZoneId.systemDefault().getRules().getTransition(time) == null;
    }

    /** Databases cut off surplus spaces, and drivers replace unpaired surrogates. */
    private boolean preservesText(Object value) {
        if (!(value instanceof String || value instanceof Character)) {
            return isOneOf(INTEGERS, value) || isOneOf(NAMES, value);
        }
        String text = value.toString();
        return (size <= 0 || text.length() <= size)
                && !(traits.contains(Trait.TRIMS) && text.endsWith(" "))
                && !hasUnpairedSurrogate(text);
    }

    private static boolean hasUnpairedSurrogate(String text) {
        for (int i = 0; i < text.length(); ) {
            int next = text.codePointAt(i);
            if (next >= Character.MIN_SURROGATE && next <= Character.MAX_SURROGATE) {
                return true;
            }
            i += Character.charCount(next);
        }
        return false;
    }

    /** Some databases have no negative zero. MySQL rounds to a declared scale. */
    private boolean preservesFloatingPoint(Object value) {
        if (traits.contains(Trait.SIX_DIGITS)
                && !(value instanceof Float number
                        && Float.isFinite(number)
                        && new BigDecimal(number.toString())
                                        .stripTrailingZeros()
                                        .precision()
                                <= FLOAT_DIGITS)) {
            return false;
        }
        boolean isDouble = code == Types.DOUBLE
                ? scale == 0 || scale >= DOUBLE_DIGITS
                : code == Types.FLOAT && size >= DOUBLE_BITS;
        boolean isFloat = isDouble || code == Types.REAL || (code == Types.FLOAT && size >= FLOAT_BITS);
        return (value instanceof Double && isDouble && !value.equals(-0.0))
                || (value instanceof Float && isFloat && !value.equals(-0.0f));
    }

    private static boolean isOneOf(List<Class<?>> types, Object value) {
        for (Class<?> type : types) {
            if (type.isInstance(value)) {
                return true;
            }
        }
        return false;
    }
}
