package io.concordcache.kotlin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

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
            for (Caller caller : Caller.values()) {
                assertThatACachedFunctionLocksItsEviction(own.bean(Coroutines.class), caller);
            }
        }
    }

    private static void assertThatACachedFunctionLocksItsEviction(Coroutines functions, Caller caller) {
        String key = newKey();
        UnaryOperator<String> read = row -> caller.await(functions.value(Operation.READ, key, () -> Mono.just(row)));
        assertThat(read.apply("old")).isEqualTo("old");
        assertThatThrownBy(() -> caller.await(functions.readAndEvict(key, () -> Mono.error(new SecurityException()))))
                .isInstanceOf(SecurityException.class);
        assertThat(read.apply("new")).isEqualTo("new");

        for (String row : List.of("loaded", "a miss")) {
            assertThat(caller.await(functions.readAndEvict(key, () -> Mono.just(row))))
                    .isEqualTo("loaded");
            assertThat(List.of(read.apply(row), read.apply("no hit"))).containsOnly(row);
        }
        assertThat(caller.await(functions.reload(key, () -> Mono.just("reloaded"))))
                .isEqualTo("reloaded");
        assertThat(caller.await(functions.readAndEvict(key, Mono::empty))).isEqualTo("reloaded");
    }

    @AfterAll
    void stop() {
        application.close();
    }
}
