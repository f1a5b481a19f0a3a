package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ClientWriteBackTest extends WriteBackContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
