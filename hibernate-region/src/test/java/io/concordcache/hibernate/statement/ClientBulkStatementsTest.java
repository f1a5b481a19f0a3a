package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ClientBulkStatementsTest extends BulkStatementsTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
