package io.concordcache.hibernate.write;

import io.concordcache.hibernate.stress.Database;

class MySqlGuardedTablesTest extends MariaDbGuardedTablesTest {
    @Override
    Database database() {
        return Database.MYSQL;
    }
}
