package io.concordcache.hibernate.compat.jdbc;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Shows the final SQL and the parameters of the prepared statements that this thread executes on observed connections. */
public final class ExecutionListener {
    private static final ThreadLocal<@Nullable BiConsumer<String, Parameters>> CURRENT = new ThreadLocal<>();

    private ExecutionListener() {}

    /** Calls the listener before each execution, except for its own, until the result is run. */
    public static Runnable listen(BiConsumer<String, Parameters> listener) {
        BiConsumer<String, Parameters> outer = CURRENT.get();
        CURRENT.set(listener);
        return () -> CURRENT.set(outer);
    }

    public static void beforeExecution(String sql, Parameters parameters) {
        BiConsumer<String, Parameters> listener = CURRENT.get();
        if (listener != null) {
            CURRENT.set(null);
            try {
                listener.accept(sql, parameters);
            } finally {
                CURRENT.set(listener);
            }
        }
    }
}
