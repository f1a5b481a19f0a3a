package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("long")
class SingleNodeRollingDeploymentTest extends RollingDeploymentContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }
}
