package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.stress.Database;

@WithoutReadTimeout
class MariaDbIsolationTest extends ServerIsolationContract {
    @Override
    Database database() {
        return Database.MARIADB;
    }

    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
