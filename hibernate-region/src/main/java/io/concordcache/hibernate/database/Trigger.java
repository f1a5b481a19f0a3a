package io.concordcache.hibernate.database;

import io.concordcache.hibernate.sql.SqlWrite;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Code that the database runs for a write of a table: a trigger, a rule, or a function that a default or constraint calls.
 *
 * @param events names each that fires it, in upper case
 * @param source null if it is hidden, or is not SQL
 * @param variables the normalized names of the old and the new row
 */
record Trigger(
        TableName table,
        String events,
        Timing timing,
        @Nullable String source,
        Set<String> variables) {
    /** How it is related to the written row. */
    enum Timing {
        /** It can assign the row's columns. */
        BEFORE_ROW,
        /** It can update the row. */
        AFTER_ROW,
        /** It can replace the write. */
        INSTEAD,
        OTHER
    }

    Trigger(TableName table, String events, Timing timing, @Nullable String source) {
        this(table, events, timing, source, Set.of("old", "new"));
    }

    boolean firesOn(SqlWrite.Type event) {
        return events.contains(event.name());
    }
}
