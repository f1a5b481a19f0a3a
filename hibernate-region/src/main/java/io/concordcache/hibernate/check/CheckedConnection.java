package io.concordcache.hibernate.check;

import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Receives what the application does with a connection to a checked database. No method throws. */
public interface CheckedConnection {
    /** Precedes a statement. The function returns the value at a position that counts from 1, or null if it is unknown. */
    void beforeStatement(String sql, IntFunction<@Nullable Object> parameters);

    void beforeSetSchema(String schema);

    void beforeSetCatalog(String catalog);

    /** Follows a statement that has succeeded. */
    void afterAnswer();
}
