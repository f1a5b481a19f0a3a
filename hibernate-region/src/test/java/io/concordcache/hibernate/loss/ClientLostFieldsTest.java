package io.concordcache.hibernate.loss;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.WithoutReadTimeout;
import org.junit.jupiter.api.Tag;

@Tag("long")
@Tag("one-version")
@WithoutReadTimeout
class ClientLostFieldsTest extends LostFieldsTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
