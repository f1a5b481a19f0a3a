package io.concordcache.hibernate.database;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class ClientInspectorTest extends InspectorTest {
    @Override
    boolean isClient() {
        return true;
    }
}
