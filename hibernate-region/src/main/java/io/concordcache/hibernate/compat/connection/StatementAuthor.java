package io.concordcache.hibernate.compat.connection;

import org.jspecify.annotations.Nullable;

/** Tells an observed connection who prepares a statement on this thread. If that is missed, the statement's changes are only locked twice. */
public final class StatementAuthor {
    /** Stands for Concord itself, whose statements change no cached data. */
    public static final Object CONCORD = new Object();

    private static final ThreadLocal<@Nullable Object> CURRENT = new ThreadLocal<>();

    private StatementAuthor() {}

    /** Sets the author of this thread's statements: a session factory, {@link #CONCORD}, or null for the application. */
    public static void set(@Nullable Object author) {
        CURRENT.set(author);
    }

    public static @Nullable Object get() {
        return CURRENT.get();
    }
}
