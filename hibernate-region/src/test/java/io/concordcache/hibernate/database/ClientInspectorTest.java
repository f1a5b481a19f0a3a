package io.concordcache.hibernate.database;

import org.junit.jupiter.api.Tag;

@Tag("long")
class ClientInspectorTest extends InspectorTest {
    @Override
    boolean isClient() {
        return true;
    }
}
