package io.concordcache.hibernate.conversion;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ClientApplicationCodeTest extends ApplicationCodeContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
