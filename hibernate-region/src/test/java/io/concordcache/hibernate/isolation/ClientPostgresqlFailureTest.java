package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;

class ClientPostgresqlFailureTest extends PostgresqlFailureTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
