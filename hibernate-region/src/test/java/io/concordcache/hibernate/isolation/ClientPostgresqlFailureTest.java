package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.WithoutReadTimeout;
import org.junit.jupiter.api.Tag;

@WithoutReadTimeout
@Tag("long")
class ClientPostgresqlFailureTest extends PostgresqlFailureTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
