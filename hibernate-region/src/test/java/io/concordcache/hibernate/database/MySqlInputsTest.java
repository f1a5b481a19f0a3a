package io.concordcache.hibernate.database;

import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;

@Tag("long")
class MySqlInputsTest extends MariaDbInputsTest {
    @Override
    Database database() {
        return Database.MYSQL;
    }
}
