package io.concordcache.hibernate.database;

import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ClientViewTest extends ViewContract {
    @Override
    Database database() {
        return null;
    }

    @Override
    boolean isClient() {
        return true;
    }
}
