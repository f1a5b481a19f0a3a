package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class MysqlColumnTypesTest extends ColumnTypesContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    @Override
    String createDatabase() throws IOException {
        return SharedServers.take(Database.MYSQL).createDatabase();
    }
}
