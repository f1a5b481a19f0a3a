package io.concordcache.kotlin;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on a single node, with the class filter of a cluster. */
@Tag("slow")
@Tag("each-version")
class SingleNodeTest extends AsyncMethodsContract {
    private final Application application = new Application("concord.serialization.single-node=reject");

    @Override
    Application application() {
        return application;
    }

    @Test
    void keysAreLockedBehindTheApplicationsOwnInterceptor() {
        try (Application own = new Application(
                "spring.profiles.active=own-interceptor",
                "spring.main.allow-bean-definition-overriding=true",
                "concord.cluster.name=own-interceptor")) {
            for (Style style : Style.values()) {
                for (Caller caller : Caller.values()) {
                    assertLockedUntilTheResultEnds(own, style, caller);
                }
            }
        }
    }

    @AfterAll
    void stop() {
        application.close();
    }
}
