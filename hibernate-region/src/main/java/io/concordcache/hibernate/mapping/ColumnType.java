package io.concordcache.hibernate.mapping;

import java.math.BigDecimal;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.UUID;

/**
 * The type of a column, as {@link java.sql.DatabaseMetaData#getColumns} reports it.
 *
 * @param code one of {@link Types}
 * @param scale the number of fractional digits
 */
public record ColumnType(int code, int size, int scale) {
    public static final ColumnType UNKNOWN = new ColumnType(Types.OTHER, 0, 0);

    private static final int NANO_DIGITS = 9;

    /** Returns whether the column certainly returns this value unchanged: not rounded, padded or in another time zone. */
    boolean preserves(Object value) {
        return switch (code) {
            case Types.NUMERIC, Types.DECIMAL ->
                value instanceof BigDecimal decimal
                        ? decimal.scale() == scale
                        : value instanceof Long
                                || value instanceof Integer
                                || value instanceof Boolean
                                || value instanceof Enum;
            case Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE, Types.TIME ->
                (value instanceof Instant || value instanceof LocalDateTime || value instanceof LocalTime)
                        && BigDecimal.valueOf(((Temporal) value).get(ChronoField.NANO_OF_SECOND), NANO_DIGITS)
                                        .stripTrailingZeros()
                                        .scale()
                                <= scale;
            case Types.DATE -> value instanceof LocalDate;
            case Types.CHAR, Types.NCHAR -> !(value instanceof String text) || text.length() == size;
            case Types.ARRAY, Types.STRUCT, Types.SQLXML -> false;
            case Types.BINARY -> !(value instanceof byte[] bytes) || bytes.length == size;
            case Types.REAL -> value instanceof Float;
            case Types.OTHER ->
                value instanceof UUID
                        || value instanceof Enum
                        || value instanceof Long
                        || value instanceof Integer
                        || value instanceof Boolean;
            default -> !(value instanceof BigDecimal);
        };
    }
}
