package io.concordcache.hibernate.database;

import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;

@Tag("long")
class MySqlTriggerTest extends MariaDbTriggerTest {
    @Override
    Database database() {
        return Database.MYSQL;
    }
}
