package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.WithoutReadTimeout;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("one-version")
@WithoutReadTimeout
class ClientHealingTest extends HealingTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
