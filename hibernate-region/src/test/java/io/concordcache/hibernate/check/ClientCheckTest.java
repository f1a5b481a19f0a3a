package io.concordcache.hibernate.check;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ClientCheckTest extends TenantContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
