package io.concordcache.kotlin;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** The contract on a single node, with the class filter of a cluster. */
@Tag("slow")
@Tag("each-version")
class SingleNodeTest extends AsyncMethodsContract {
    private final Application application = new Application("concord.serialization.single-node=reject");

    @Override
    Application application() {
        return application;
    }

    @AfterAll
    void stop() {
        application.close();
    }
}
