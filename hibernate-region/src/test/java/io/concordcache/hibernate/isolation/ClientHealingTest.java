package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.WithoutReadTimeout;
import org.junit.jupiter.api.Tag;

@Tag("long")
@WithoutReadTimeout
@Tag("one-version")
class ClientHealingTest extends HealingTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
