package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.SharedServers;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("system")
class PostgresqlColumnTypesTest extends ColumnTypesContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }

    @Override
    String createDatabase() throws IOException {
        return SharedServers.takePostgresql().createDatabase();
    }
}
