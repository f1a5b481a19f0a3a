package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.WithoutReadTimeout;

@WithoutReadTimeout
class ClientPostgresqlFailureTest extends PostgresqlFailureTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
