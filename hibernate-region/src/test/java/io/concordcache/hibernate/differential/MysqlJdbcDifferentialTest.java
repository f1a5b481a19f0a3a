package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class MysqlJdbcDifferentialTest extends JdbcDifferentialContract {
    @Override
    Supplier<String> startDatabase() throws IOException {
        return SharedServers.take(Database.MYSQL)::createDatabase;
    }
}
