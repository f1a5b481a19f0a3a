package io.concordcache.hibernate.transaction;

import org.jspecify.annotations.Nullable;

/** Knows which statement a session's loaded state comes from. Confined to the session's thread. */
public final class LoadOrigin {
    private @Nullable String nativeSql;

    /** Returns the native query whose rows Hibernate may be reading, or null if it reads those of its own SQL. */
    public @Nullable String nativeSql() {
        return nativeSql;
    }

    public void setNativeSql(@Nullable String sql) {
        nativeSql = sql;
    }
}
