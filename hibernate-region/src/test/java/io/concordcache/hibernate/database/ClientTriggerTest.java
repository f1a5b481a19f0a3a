package io.concordcache.hibernate.database;

import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class ClientTriggerTest extends PostgresqlTriggerTest {
    @Override
    boolean isClient() {
        return true;
    }
}
