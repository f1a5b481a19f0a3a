package io.concordcache.hibernate.database;

import org.junit.jupiter.api.Tag;

@Tag("long")
@Tag("one-version")
class ClientInputsTest extends H2InputsTest {
    @Override
    boolean isClient() {
        return true;
    }
}
