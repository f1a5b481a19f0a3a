package io.concordcache.hibernate.verify;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.concordcache.hibernate.Deployment;
import org.hibernate.Version;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class H2ColumnTypesTest extends ColumnTypesContract {
    @BeforeEach
    void requireJsonEmbeddables() {
        assumeFalse(Version.getVersionString().startsWith("6."), "Hibernate 6.6 has no JSON embeddables on H2");
    }

    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }
}
