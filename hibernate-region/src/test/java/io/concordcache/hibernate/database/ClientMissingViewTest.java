package io.concordcache.hibernate.database;

import org.junit.jupiter.api.Tag;

@Tag("long")
@Tag("one-version")
class ClientMissingViewTest extends MissingViewTest {
    @Override
    boolean isClient() {
        return true;
    }
}
