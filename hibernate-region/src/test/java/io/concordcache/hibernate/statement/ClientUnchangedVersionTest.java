package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ClientUnchangedVersionTest extends UnchangedVersionTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
