package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("one-version")
class ClientSampledReplicaTest extends SampledReplicaTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
