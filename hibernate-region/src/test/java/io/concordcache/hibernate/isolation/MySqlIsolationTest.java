package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;

@Tag("long")
class MySqlIsolationTest extends ServerIsolationContract {
    @Override
    Database database() {
        return Database.MYSQL;
    }
}
