package io.concordcache.hibernate.sharing;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.WithoutReadTimeout;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@WithoutReadTimeout
@Tag("one-version")
class ClientMutableStateTest extends MutableStateTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
