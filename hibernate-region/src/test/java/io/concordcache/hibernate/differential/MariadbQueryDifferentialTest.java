package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class MariadbQueryDifferentialTest extends QueryDifferentialContract {
    @Override
    Supplier<String> startDatabase() throws IOException {
        return SharedServers.take(Database.MARIADB)::createDatabase;
    }

    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }
}
