package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Deployment;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class H2QueryDifferentialTest extends QueryDifferentialContract {
    @Override
    Supplier<String> startDatabase() {
        return () -> "jdbc:h2:mem:" + UUID.randomUUID();
    }

    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }
}
