package io.concordcache.hibernate.compat.reflect;

import org.hibernate.dialect.Dialect;
import org.jspecify.annotations.Nullable;

/** Reads the properties of a dialect that Hibernate 8 has moved into objects of their own, and the failures of its locking strategies. */
public final class DialectInternals {
    private DialectInternals() {}

    /** Returns how many parameters a statement may have, or 0 if there is no limit. */
    public static int maxParameters(Dialect dialect) {
        return (Integer) read(dialect, Coupling.PARAMETER_LIMITS, Coupling.MAX_PARAMETERS);
    }

    public static boolean limitsInLists(Dialect dialect) {
        return (Integer) read(dialect, Coupling.PARAMETER_LIMITS, Coupling.MAX_IN_LIST) > 0;
    }

    /** Returns the from clause of a select without a table. It is empty, or begins with a space. */
    public static String fromDual(Dialect dialect) {
        return (String) read(dialect, Coupling.SINGLE_ROW_TABLE, Coupling.FROM_DUAL);
    }

    public static boolean storesEmptyStringAsNull(Dialect dialect) {
        return (Boolean) read(dialect, Coupling.STRING_SEMANTICS, Coupling.EMPTY_STRING_IS_NULL);
    }

    private static Object read(Dialect dialect, Coupling group, Coupling property) {
        return property.get(group.exists() ? group.get(dialect) : dialect);
    }

    /** Returns the entity whose optimistic lock has failed, or null for another kind of failure. */
    public static @Nullable Object staleEntityOf(Throwable failure) {
        return Coupling.FAILED_VERSION_CHECK.isMemberOf(failure) ? Coupling.LOCKED_ENTITY.getOrNull(failure) : null;
    }
}
