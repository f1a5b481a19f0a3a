package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class SingleNodeWriteBackTest extends WriteBackContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }
}
