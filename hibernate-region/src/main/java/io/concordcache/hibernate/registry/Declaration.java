package io.concordcache.hibernate.registry;

import io.concordcache.hibernate.database.DatabaseName;
import org.jspecify.annotations.Nullable;

/**
 * What an instance publishes: the profile of its entries, and where their rows are.
 *
 * @param database null if it is unknown, or there are several
 */
record Declaration(@Nullable DatabaseName database, Profile profile) {
    static final Declaration EMPTY = new Declaration(null, Profile.EMPTY);

    /** Returns whether an instance on this database must invalidate the declared entries. */
    boolean concerns(@Nullable DatabaseName writer) {
        return database == null || writer == null || writer.mayWrite(database);
    }

    /** Returns whether all instances that the other declaration concerns are concerned by this one. */
    boolean reachesWritersOf(Declaration other) {
        return database == null || (other.database != null && concerns(other.database));
    }
}
