package io.concordcache.hibernate.sql;

/** An expression whose value is known before its statement runs. */
public sealed interface SqlValue {
    /** A parameter, whose position counts from 1, as in JDBC. */
    record Parameter(int position) implements SqlValue {}

    /** A literal, whose value is a {@code Long} or a {@code String}. */
    record Literal(Object value) implements SqlValue {}

    /** SQL's null. */
    record Null() implements SqlValue {}
}
