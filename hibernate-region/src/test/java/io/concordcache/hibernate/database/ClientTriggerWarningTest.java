package io.concordcache.hibernate.database;

import org.junit.jupiter.api.Tag;

@Tag("system")
class ClientTriggerWarningTest extends PostgresqlTriggerWarningTest {
    @Override
    boolean isClient() {
        return true;
    }
}
