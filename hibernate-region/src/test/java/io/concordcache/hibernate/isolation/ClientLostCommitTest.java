package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.WithoutReadTimeout;
import org.junit.jupiter.api.Tag;

@WithoutReadTimeout
@Tag("long")
class ClientLostCommitTest extends LostCommitTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
