package io.concordcache.hibernate.conversion;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("each-version")
class SingleNodeApplicationCodeTest extends ApplicationCodeContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }
}
