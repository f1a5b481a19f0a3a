package io.concordcache.hibernate.transaction;

import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.jspecify.annotations.Nullable;

/**
 * The state that an entity's row had in the database. Hibernate's loaded state may instead come from a detached instance or a native query.
 * It is attached to the entity's entry, and so leaves the session with it. Confined to the session's thread.
 */
public final class RowSnapshot implements EntityEntryExtraState {
    private @Nullable EntityEntryExtraState next;
    private Object[] state = {};
    private long since;
    private boolean mayBeUncommitted;

    private RowSnapshot() {}

    public static @Nullable RowSnapshot of(@Nullable EntityEntry entry) {
        return entry == null ? null : entry.getExtraState(RowSnapshot.class);
    }

    public static void take(EntityEntry entry, long transactionStart, boolean mayBeUncommitted) {
        RowSnapshot snapshot = of(entry);
        if (snapshot == null) {
            snapshot = new RowSnapshot();
            entry.addExtraState(snapshot);
        }
        snapshot.state = entry.getLoadedState().clone();
        snapshot.since = transactionStart;
        snapshot.mayBeUncommitted = mayBeUncommitted;
    }

    public Object[] state() {
        return state;
    }

    /** Returns whether the state may show a write of the transaction that has read it, which a savepoint may have undone since. */
    public boolean mayBeUncommitted() {
        return mayBeUncommitted;
    }

    /** Returns the timestamp before which all commits are reflected in the state. */
    public long since() {
        return since;
    }

    @Override
    public void addExtraState(EntityEntryExtraState other) {
        if (next == null) {
            next = other;
        } else {
            next.addExtraState(other);
        }
    }

    @Override
    public <T extends EntityEntryExtraState> @Nullable T getExtraState(Class<T> type) {
        if (next == null) {
            return null;
        }
        return type.isInstance(next) ? type.cast(next) : next.getExtraState(type);
    }
}
