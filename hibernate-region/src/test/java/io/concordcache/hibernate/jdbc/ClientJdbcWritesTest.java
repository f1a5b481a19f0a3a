package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ClientJdbcWritesTest extends JdbcWritesContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
