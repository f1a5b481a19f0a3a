package io.concordcache.hibernate.cost;

import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;

@Tag("long")
class MysqlKeySelectTest extends MariadbKeySelectTest {
    @Override
    Database database() {
        return Database.MYSQL;
    }
}
