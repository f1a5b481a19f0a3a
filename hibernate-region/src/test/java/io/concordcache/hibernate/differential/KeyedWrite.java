package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.KeyedEntities.Keyed;
import java.util.List;
import java.util.Map;

/**
 * One call that writes a row of {@link KeyedEntities}, or that decides what a session believes about it.
 *
 * @param changes the new values by attribute, which may be null
 * @param filter the attribute by which a statement selects its rows
 * @param matches the values of that attribute
 */
record KeyedWrite(
        Kind kind,
        Class<? extends Keyed> type,
        long id,
        Map<String, Object> changes,
        String filter,
        List<Object> matches) {
    enum Kind {
        /** This one and the next keep the entity for later calls. */
        FIND,
        QUERY,
        REFRESH,
        /** Also increments a version. */
        LOCK,
        DETACH,
        /** Changes the entity while it is read-only, so that the session takes the changes for the row's state. */
        PRETEND,
        /** Flushes, rolls back, and begins another transaction in the same session. */
        ROLL_BACK,
        /** Does nothing if the row exists. */
        INSERT,
        /** Merges a detached entity first. */
        UPDATE,
        /** Merges or upserts an instance that was never loaded. */
        OVERWRITE,
        DELETE,
        DELETE_REFERENCE,
        BULK_UPDATE,
        BULK_DELETE,
        NATIVE_UPDATE,
        NATIVE_DELETE,
        JDBC_INSERT,
        JDBC_UPDATE,
        JDBC_DELETE,
        /** Has one update for each match. */
        JDBC_BATCH,
        AUTO_COMMIT_UPDATE
    }

    KeyedWrite(Kind kind, Class<? extends Keyed> type, long id, Map<String, Object> changes) {
        this(kind, type, id, changes, "id", List.of(id));
    }

    @Override
    public String toString() {
        return kind + " " + type.getSimpleName() + " " + filter + matches + (changes.isEmpty() ? "" : " " + changes);
    }
}
