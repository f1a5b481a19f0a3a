package io.concordcache.hibernate.transaction;

import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.copy.ValueTemplates;
import java.util.Arrays;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * The mutable values of one query, as the database has returned them. Hibernate offers its rows to the cache only after callbacks, constructors and
 * transformers have had the same objects. Confined to the session's thread.
 */
public final class ColumnSnapshots {
    private final IdentityHashMap<Object, Object> snapshots = new IdentityHashMap<>();

    private boolean hasFailed;
    private boolean isDisabled;

    ColumnSnapshots() {}

    /** Saves the copies for a result that will probably not be cached. Its first mutable value then makes it incomplete. */
    public void disable() {
        isDisabled = true;
    }

    public void add(Object value, Marshaller marshaller) {
        if (isDisabled) {
            hasFailed = true;
            return;
        }
        try {
            snapshots.put(value, copyOf(value, marshaller));
        } catch (MarshalException e) {
            hasFailed = true;
        }
    }

    @SuppressWarnings("JavaUtilDate") // a type that JPA allows
    private static Object copyOf(Object value, Marshaller marshaller) {
        if (value instanceof Date date) {
            return date.clone();
        }
        ValueTemplate template = ValueTemplates.of(marshaller, value);
        Object copy = template == null ? null : template.instance();
        return copy != null ? copy : marshaller.unmarshal(marshaller.marshal(value));
    }

    public void markIncomplete() {
        hasFailed = true;
    }

    /** Returns false if a value could not be copied with all its data, so that the result must not be cached. */
    public boolean isComplete() {
        return !hasFailed;
    }

    /** Replaces the values in a result that Hibernate has built for the cache. */
    public void restore(List<Object> rows) {
        if (snapshots.isEmpty()) {
            return;
        }
        rows.replaceAll(row -> {
            Object onlyColumn = snapshots.get(row);
            if (onlyColumn != null) {
                // On a hit, Hibernate would take the elements of an array for the columns of a row.
                return onlyColumn instanceof Object[] ? new Object[] {onlyColumn} : onlyColumn;
            }
            if (row instanceof Object[] columns) {
                Arrays.setAll(columns, i -> snapshots.getOrDefault(columns[i], columns[i]));
            }
            return row;
        });
    }
}
