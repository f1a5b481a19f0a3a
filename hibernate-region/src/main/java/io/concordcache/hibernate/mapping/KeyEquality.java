package io.concordcache.hibernate.mapping;

import java.sql.Types;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which keys of a role denote the same row.
 *
 * @param widths the lengths to which the key's columns pad the strings that they return
 */
public record KeyEquality(Collation collation, Set<Integer> widths) {
    public static final KeyEquality EXACT = new KeyEquality(Collation.EXACT, Set.of());
    public static final KeyEquality LOOSE = new KeyEquality(Collation.LOOSE, Set.of());

    /** Drivers report a column without a length as a huge one. */
    private static final int MAX_WIDTH = 2_000;

    /** @param declared what the mapping suggests, which counts if the database has not reported a collation */
    static KeyEquality of(ColumnType column, Collation declared) {
        Collation collation = Objects.requireNonNullElse(column.collation(), declared);
        return column.code() == Types.CHAR || column.code() == Types.NCHAR
                ? new KeyEquality(
                        collation.or(Collation.PADDED), column.size() <= MAX_WIDTH ? Set.of(column.size()) : Set.of())
                : new KeyEquality(collation, Set.of());
    }

    KeyEquality or(KeyEquality other) {
        return new KeyEquality(
                collation.or(other.collation),
                Stream.concat(widths.stream(), other.widths.stream()).collect(Collectors.toSet()));
    }
}
