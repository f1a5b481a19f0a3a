package io.concordcache.hibernate.sql;

/** An expression whose value is known before its statement runs. */
public sealed interface SqlValue {
    /** @param position counts from 1, as in JDBC */
    record Parameter(int position) implements SqlValue {}

    /** @param value a {@code Long} or a {@code String} */
    record Literal(Object value) implements SqlValue {}

    /** SQL's null. */
    record Null() implements SqlValue {}
}
