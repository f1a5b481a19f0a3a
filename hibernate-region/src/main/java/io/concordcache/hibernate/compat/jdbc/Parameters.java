package io.concordcache.hibernate.compat.jdbc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The values that are bound to a statement. Confined to the statement's thread. */
public final class Parameters {
    /** Stands for SQL's null. */
    public static final Object NULL = new Object();

    private static final Object[] NONE = {};

    /** No driver accepts more, and a wrong index must not exhaust the heap. */
    private static final int MAX_POSITION = 1 << 20;

    private @Nullable Object[] values = NONE;

    /**
     * Records a value.
     *
     * @param position counts from 1, as in JDBC
     * @param value null if it is unknown
     */
    public void set(int position, @Nullable Object value) {
        if (position >= 1 && position <= MAX_POSITION) {
            if (position > values.length) {
                values = Arrays.copyOf(values, Math.max(4, 2 * position));
            }
            values[position - 1] = value;
        }
    }

    /** Returns the value as the application has passed it, {@link #NULL}, or null if it is unknown. */
    public @Nullable Object get(int position) {
        return position >= 1 && position <= values.length ? values[position - 1] : null;
    }

    void clear() {
        Arrays.fill(values, null);
    }
}
