package io.concordcache.hibernate.compat.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * The methods of a result set through which an application can write. {@link ResultSetClasses} generates subclasses that pass all other calls to the
 * target, because a reflective proxy would slow down the reading of each column.
 */
abstract class ResultSetProxy implements ResultSet {
    /** What has returned a result set. */
    interface Owner {
        /** Returns the observed form of the result set's statement. */
        @Nullable
        Statement statementOf(ResultSet target) throws SQLException;

        /** Surrounds a change through an updatable result set. */
        void changeRow(DriverCall call) throws SQLException;
    }

    private interface Change {
        void run() throws SQLException;
    }

    final ResultSet target;
    private final Owner owner;

    ResultSetProxy(ResultSet target, Owner owner) {
        this.target = target;
        this.owner = owner;
    }

    @Override
    public final @Nullable Statement getStatement() throws SQLException {
        return owner.statementOf(target);
    }

    @Override
    public final void updateRow() throws SQLException {
        change(target::updateRow);
    }

    @Override
    public final void insertRow() throws SQLException {
        change(target::insertRow);
    }

    @Override
    public final void deleteRow() throws SQLException {
        change(target::deleteRow);
    }

    private void change(Change change) throws SQLException {
        owner.changeRow(() -> {
            change.run();
            return null;
        });
    }

    @Override
    public final <T> T unwrap(Class<T> type) throws SQLException {
        return type.isInstance(this) ? type.cast(this) : target.unwrap(type);
    }

    @Override
    public final String toString() {
        return target.toString();
    }
}
