package io.concordcache.hibernate.mapping;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Types;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts literals and parameters to the parts of cache keys, but only where every database agrees on the conversion. */
public final class KeyValues {
    /** MySQL may compare a string with an integer as floating-point numbers. */
    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,15}");

    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Set<Integer> TEXT_TYPES = Set.of(Types.VARCHAR, Types.NVARCHAR, Types.CHAR, Types.NCHAR);

    private KeyValues() {}

    /**
     * Returns the value as the mapping's type, or null if it may match other keys, or be stored as another.
     *
     * @param type one that a {@link KeyColumn} can have
     */
    public static @Nullable Object convert(Object value, Class<?> type, ColumnType column) {
        if (type == String.class) {
            return value instanceof String text
                            && TEXT_TYPES.contains(column.code())
                            && (column.size() <= 0 || text.length() <= column.size())
                    ? text
                    : null;
        }
        if (type == UUID.class) {
            if (value instanceof String text && UUID_TEXT.matcher(text).matches()) {
                return UUID.fromString(text);
            }
            return value instanceof UUID ? value : null;
        }
        Long number = toLong(value);
        if (number == null || type == Long.class) {
            return number;
        }
        Number narrow = type == Integer.class ? (Number) number.intValue() : (Number) number.shortValue();
        return narrow.longValue() == number ? narrow : null;
    }

    private static @Nullable Long toLong(Object value) {
        return switch (value) {
            case Long number -> number;
            case Integer _, Short _, Byte _ -> ((Number) value).longValue();
            case BigInteger number when number.bitLength() < Long.SIZE -> number.longValue();
            case BigDecimal number when number.scale() == 0 -> toLong(number.unscaledValue());
            case String text when INTEGER.matcher(text).matches() -> Long.valueOf(text);
            default -> null;
        };
    }
}
