package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.Collation;
import io.concordcache.hibernate.mapping.ColumnType;
import java.sql.Types;
import java.util.Set;

/** Translates PostgreSQL's column types. */
final class PostgresqlTypes {
    /** What the modifier of a type of variable length adds to its arguments. */
    private static final int HEADER = 4;

    private static final int MAX_SCALE = 1_000;
    private static final int MICRO_DIGITS = 6;

    private PostgresqlTypes() {}

    /**
     * Returns the type of a column.
     *
     * @param output the name of the type's output function
     * @param modifier as in {@code atttypmod}; negative if the type has no arguments
     */
    static ColumnType of(String output, int modifier, Collation collation) {
        int arguments = Math.max(0, modifier - HEADER);
        int digits = modifier < 0 ? MICRO_DIGITS : modifier;
        return switch (output) {
            case "textout", "varcharout", "enum_out" ->
                new ColumnType(Types.VARCHAR, arguments, 0, collation, Set.of());
            case "bpcharout" -> new ColumnType(Types.CHAR, arguments, 0, collation, Set.of());
            case "citextout" ->
                new ColumnType(
                        Types.OTHER,
                        0,
                        0,
                        Collation.LOOSE,
                        collation == Collation.EXACT ? Set.of(ColumnType.Trait.TELLS_ASCII_APART) : Set.of());
            case "numeric_out" -> numeric(arguments >> Short.SIZE, (short) arguments);
            case "int2out" -> plain(Types.SMALLINT, 0);
            case "int4out" -> plain(Types.INTEGER, 0);
            case "int8out", "oidout" -> plain(Types.BIGINT, 0);
            case "float4out" -> plain(Types.REAL, 0);
            case "float8out" -> plain(Types.DOUBLE, 0);
            case "boolout", "bit_out" -> plain(Types.BIT, 0);
            case "byteaout" -> plain(Types.VARBINARY, 0);
            case "date_out" -> plain(Types.DATE, 0);
            case "time_out", "timetz_out" -> plain(Types.TIME, digits);
            case "timestamp_out", "timestamptz_out" -> plain(Types.TIMESTAMP, digits);
            default -> plain(Types.OTHER, 0);
        };
    }

    /** A negative scale, which rounds whole numbers, is stored as a large one. */
    private static ColumnType numeric(int precision, int scale) {
        return new ColumnType(
                Types.NUMERIC,
                precision,
                scale,
                null,
                scale > MAX_SCALE ? Set.of(ColumnType.Trait.REFORMATS) : Set.of());
    }

    private static ColumnType plain(int code, int scale) {
        return new ColumnType(code, 0, scale, null, Set.of());
    }
}
