package io.concordcache.hibernate.write;

import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;

@Tag("long")
class MySqlGuardedTablesTest extends MariaDbGuardedTablesTest {
    @Override
    Database database() {
        return Database.MYSQL;
    }
}
