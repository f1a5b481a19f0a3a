package io.concordcache.hibernate.database;

import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;

@Tag("long")
class NewestPostgresqlSchemaTest extends PostgresqlSchemaTest {
    @Override
    Database database() {
        return Database.NEWEST_POSTGRESQL;
    }
}
