package io.concordcache.hibernate.compat.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The call that the application has made, on the object behind the proxy. */
public interface DriverCall {
    @Nullable
    Object run() throws SQLException;
}
