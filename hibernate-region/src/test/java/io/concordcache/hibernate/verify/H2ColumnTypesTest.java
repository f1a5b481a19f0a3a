package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class H2ColumnTypesTest extends ColumnTypesContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }
}
