package io.concordcache.hibernate.database;

import org.junit.jupiter.api.Tag;

@Tag("long")
class ClientTriggerFormsTest extends PostgresqlTriggerFormsTest {
    @Override
    boolean isClient() {
        return true;
    }
}
