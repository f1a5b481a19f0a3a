package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("each-version")
@Tag("slow")
class SingleNodeJdbcWritesTest extends JdbcWritesContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }
}
