package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ClientLostUpdateTest extends LostUpdateTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
