package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.conversion.RowRecord;
import io.concordcache.hibernate.compat.query.SelectShape;
import io.concordcache.hibernate.compat.query.SelectShape.Coverage;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Knows which statement a session's loaded state comes from, and whether a load by id would return the same. State of an unknown origin, such as a stored
 * procedure, is not trusted. Confined to the session's thread.
 */
public final class LoadOrigin {
    private static final String ALL_ENTITIES = "*";

    /** One execution of a query. */
    private static final class Source {
        private final String sql;

        /** Null unless Hibernate has generated the SQL. */
        private final @Nullable SelectShape shape;

        /** More than one means that a callback has run other SQL, whose rows cannot be told from this query's. */
        private int preparedStatements;

        private @Nullable RowRecord rows;

        private Source(String sql, @Nullable SelectShape shape) {
            this.sql = sql;
            this.shape = shape;
        }

        /** Returns whether the rows are those of the role's loader, or are read as it reads them. */
        private boolean isMapped(@Nullable String loaderSql) {
            return preparedStatements <= 1 && (loaderSql == null ? shape != null : sql.equals(loaderSql));
        }
    }

    /** The cursors that the session has opened, any of which may deliver a row. */
    private enum Cursors {
        NONE,
        ALL_TRUSTED,
        SOME_UNTRUSTED
    }

    /** How the application's code has made some of a session's instances differ from their rows. */
    public enum Deviation {
        /** A listener or an interceptor has changed loaded state. */
        STATE,
        /** A loaded natural id does not have the key of its row. */
        NATURAL_ID,
        /** A listener has vetoed an insert. */
        VETO
    }

    private record Mark(Deviation deviation, String rootName) {}

    private final SharedSessionContractImplementor session;
    private @Nullable SessionEventListener listener;
    private @Nullable Source running;

    /** The query that has just ended. Hibernate then completes the collections for which it had no rows. */
    private @Nullable Source ended;

    private Cursors cursors = Cursors.NONE;

    /** The root entities whose instances in the session may differ from their rows, although they are not dirty. */
    private Set<String> distrusted = Set.of();

    private Set<Mark> marks = Set.of();
    private @Nullable RowRecord rowsOfCursors;

    LoadOrigin(SharedSessionContractImplementor session) {
        this.session = session;
    }

    /** Returns what must run after the query. */
    public Runnable beginQuery(String sql, @Nullable SelectShape shape) {
        observeStatements();
        Source outer = running;
        Source started = new Source(sql, shape);
        running = started;
        ended = null;
        if (!session.getCacheMode().isPutEnabled()) {
            onUnofferedRows();
        }
        return () -> {
            running = outer;
            started.rows = null;
            ended = started;
        };
    }

    private void observeStatements() {
        if (listener == null) {
            listener = new SessionEventListener() {
                @Override
                public void jdbcPrepareStatementStart() {
                    ended = null;
                    if (running != null) {
                        running.preparedStatements++;
                    }
                }
            };
            session.getEventListenerManager().addListener(listener);
        }
    }

    /** Returns whether the rows that are being read are those of an HQL or criteria query, or of a cursor. */
    public boolean isOfQuery() {
        return running == null || (running.shape != null && running.shape.isQuery());
    }

    /** Returns whether the running query has reached the database. */
    public boolean hasSentQuery() {
        return running != null && running.preparedStatements > 0;
    }

    public void onCursorOpened(@Nullable SelectShape shape) {
        boolean isTrusted = shape != null && shape.alteredEntities().isEmpty();
        cursors = isTrusted && cursors != Cursors.SOME_UNTRUSTED ? Cursors.ALL_TRUSTED : Cursors.SOME_UNTRUSTED;
    }

    /**
     * Returns whether the entity that Hibernate is reading now has the state of a load by id.
     *
     * @param loaderSql that of the entity's custom loader, or null
     */
    public boolean trustsEntity(String rootName, @Nullable String loaderSql) {
        if (running == null) {
            return cursors == Cursors.ALL_TRUSTED && loaderSql == null && isReadingACursor();
        }
        return running.isMapped(loaderSql)
                && (running.shape == null || !running.shape.alteredEntities().contains(rootName));
    }

    /** Valid while no query is running. A procedure's rows have no load context. */
    private boolean isReadingACursor() {
        return !session.getPersistenceContextInternal().getLoadContexts().isLoadingFinished();
    }

    /** Judges the collection whose rows Hibernate has just read. A cursor ends a collection at the first row of another owner, so it is not trusted. */
    public Coverage coverageOf(String role, @Nullable String loaderSql) {
        if (running == null || !running.isMapped(loaderSql)) {
            return Coverage.PARTIAL;
        }
        return running.shape == null ? Coverage.EXACT : running.shape.coverageOf(role);
    }

    /** Returns whether a collection for which Hibernate has found no rows is really empty. */
    public boolean trustsEmpty(String role, @Nullable String loaderSql) {
        if (followsSubselect(role)) {
            return false;
        }
        if (coverageOf(role, loaderSql) != Coverage.PARTIAL) {
            return true;
        }
        return ended != null
                && ended.isMapped(loaderSql)
                && (ended.shape == null || role.equals(ended.shape.loadedRole()))
                && !mayBeJoined(role);
    }

    /** Returns whether the collection may belong to an enclosing query instead of the one that has ended. */
    private boolean mayBeJoined(String role) {
        return running == null
                ? cursors != Cursors.NONE && isReadingACursor()
                : running.shape == null || running.shape.collections().containsKey(role);
    }

    /** Returns whether the collections were loaded by repeating their owners' query, which omits the owners that have changed since. */
    public boolean followsSubselect(String role) {
        return ended != null
                && ended.shape != null
                && ended.shape.isBySubselect()
                && role.equals(ended.shape.loadedRole());
    }

    /** Returns whether the running query may fetch only a part of a collection. */
    public boolean fetchesPartially() {
        return running != null
                && running.shape != null
                && running.shape.collections().containsValue(Coverage.PARTIAL);
    }

    /** Returns the record of the running query, or else that of the cursors. */
    public RowRecord rowRecord() {
        if (running == null) {
            if (rowsOfCursors == null) {
                rowsOfCursors = new RowRecord(false);
            }
            return rowsOfCursors;
        }
        if (running.rows == null) {
            running.rows = new RowRecord(true);
        }
        return running.rows;
    }

    public void mark(Deviation deviation, String rootName) {
        if (marks.isEmpty()) {
            marks = new HashSet<>();
        }
        marks.add(new Mark(deviation, rootName));
    }

    public boolean has(Deviation deviation, String rootName) {
        return !marks.isEmpty() && marks.contains(new Mark(deviation, rootName));
    }

    public void distrustInstances(String rootName) {
        if (distrusted.isEmpty()) {
            distrusted = new HashSet<>();
        }
        distrusted.add(rootName);
    }

    /** Returns whether the session has the entity's true state for the columns that an update does not write. */
    public boolean trustsInstances(String rootName) {
        return !distrusted.contains(rootName) && !distrusted.contains(ALL_ENTITIES);
    }

    /** Notes that Hibernate does not offer the running query's entities to their regions, as for a result from the query cache. */
    public void onUnofferedRows() {
        if (running == null || running.shape == null) {
            distrustInstances(ALL_ENTITIES);
        } else {
            running.shape.alteredEntities().forEach(this::distrustInstances);
        }
    }
}
