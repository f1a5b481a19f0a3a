package io.concordcache.kotlin;

import static io.concordcache.kotlin.Operation.EVICT;
import static io.concordcache.kotlin.Operation.EVICT_BEFORE;
import static io.concordcache.kotlin.Operation.PUT;
import static io.concordcache.kotlin.Operation.READ;
import static io.concordcache.kotlin.Operation.SYNC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.SpringVersion;
import reactor.core.publisher.Mono;

/** Every kind of asynchronous method is cached as one that returns a {@code Mono} or {@code Flux}. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AsyncMethodsContract {
    /** A method body whose result the test completes. */
    static final class PendingBody implements Supplier<Mono<String>> {
        final CompletableFuture<Boolean> started = new CompletableFuture<>();
        final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        final CompletableFuture<String> result = new CompletableFuture<>();

        @Override
        public Mono<String> get() {
            return Mono.fromFuture(result, true)
                    .doOnRequest(count -> started.complete(true))
                    .doOnCancel(() -> cancelled.complete(true));
        }
    }

    abstract Application application();

    static Stream<Arguments> stylesAndCallers() {
        return Stream.of(Style.values())
                .flatMap(style -> Stream.of(Caller.values()).map(caller -> Arguments.of(style, caller)));
    }

    static String newKey() {
        return UUID.randomUUID().toString();
    }

    Mono<String> call(Style style, Operation operation, String key, String value) {
        return style.call(application(), operation, key, () -> Mono.justOrEmpty(value));
    }

    @ParameterizedTest
    @MethodSource("stylesAndCallers")
    void readsSeePutsAndEvictions(Style style, Caller caller) {
        for (Operation read : List.of(READ, SYNC)) {
            String key = newKey();
            assertThat(caller.await(call(style, read, key, "first"))).isEqualTo("first");
            assertThat(caller.await(call(style, read, key, "second"))).isEqualTo("first");
            assertThat(caller.await(call(style, PUT, key, "put"))).isEqualTo("put");
            assertThat(caller.await(call(style, read, key, "third"))).isEqualTo("put");
            for (Operation evict : List.of(EVICT, EVICT_BEFORE)) {
                caller.await(call(style, evict, key, "evicted"));
                assertThat(application().cache("a").get(key)).isNull();
                assertThat(caller.await(call(style, read, key, "new"))).isEqualTo("new");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("stylesAndCallers")
    void anEmptyResultIsCachedButNoFailure(Style style, Caller caller) {
        for (Operation read : List.of(READ, SYNC)) {
            String key = newKey();
            RuntimeException failure = new IllegalArgumentException("from the method");
            for (Supplier<Mono<String>> body : List.<Supplier<Mono<String>>>of(() -> Mono.error(failure), () -> {
                throw failure;
            })) {
                assertThatThrownBy(() -> caller.await(style.call(application(), read, key, body)))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessage("from the method");
            }
            assertThat(caller.await(call(style, read, key, null))).isNull();
            assertThat(caller.await(call(style, read, key, "second"))).isNull();
        }
    }

    @ParameterizedTest
    @MethodSource("stylesAndCallers")
    void aLoadThatAnEvictionOvertakesIsNotStored(Style style, Caller caller) {
        for (Operation read : List.of(READ, SYNC)) {
            String key = newKey();
            PendingBody body = new PendingBody();
            CompletableFuture<String> load = caller.start(style.call(application(), read, key, body));
            Caller.result(body.started);
            caller.await(call(style, EVICT, key, null));
            body.result.complete("stale");
            assertThat(Caller.result(load)).isEqualTo("stale");
            assertThat(caller.await(call(style, read, key, "fresh"))).isEqualTo("fresh");
        }
    }

    @ParameterizedTest
    @MethodSource("stylesAndCallers")
    void aKeyIsLockedUntilItsResultEnds(Style style, Caller caller) {
        assertLockedUntilTheResultEnds(application(), style, caller);
    }

    /** Returns the style of Reactor that stores the same values. */
    private static Style readLike(Style style) {
        return switch (style) {
            case MONO, DEFERRED, COMPLETION_STAGE, MAYBE, UNI, SUSPEND -> Style.MONO;
            case FLUX, FLOW, PUBLISHER, OBSERVABLE, MULTI, SUSPEND_FLOW -> Style.FLUX;
        };
    }

    static void assertLockedUntilTheResultEnds(Application application, Style style, Caller caller) {
        for (Operation change : List.of(PUT, EVICT, EVICT_BEFORE)) {
            for (boolean fails : List.of(false, true)) {
                String key = newKey();
                UnaryOperator<String> read =
                        row -> caller.await(readLike(style).call(application, READ, key, () -> Mono.just(row)));
                var _ = read.apply("old");
                PendingBody body = new PendingBody();
                CompletableFuture<String> pending = caller.start(style.call(application, change, key, body));
                Caller.result(body.started);
                var _ = read.apply("old");
                assertThat(read.apply("new")).as("during %s", change).isEqualTo("new");

                if (fails) {
                    body.result.completeExceptionally(new IllegalArgumentException("from the method"));
                    assertThatThrownBy(() -> Caller.result(pending)).hasMessage("from the method");
                } else {
                    body.result.complete("new");
                    Caller.result(pending);
                }
                await("a hit after " + change)
                        .pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(10))
                        .atMost(Duration.ofSeconds(5))
                        .until(() -> read.apply(newKey()).equals(read.apply(newKey())));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("stylesAndCallers")
    void aSynchronizedLoadOutlivesItsCancelledCaller(Style style, Caller caller) {
        String key = newKey();
        PendingBody body = new PendingBody();
        CompletableFuture<String> first = caller.start(style.call(application(), SYNC, key, body));
        Caller.result(body.started);
        CompletableFuture<String> second = caller.start(call(style, SYNC, key, "second"));
        first.cancel(true);
        body.result.complete("first");
        assertThat(Caller.result(second)).isEqualTo("first");
    }

    @ParameterizedTest
    @EnumSource
    void cancellationReachesASuspendedFunction(Caller caller) {
        String key = newKey();
        PendingBody body = new PendingBody();
        CompletableFuture<String> load = caller.start(Style.SUSPEND.call(application(), READ, key, body));
        Caller.result(body.started);
        load.cancel(true);
        Caller.result(body.cancelled);
        assertThat(caller.await(call(Style.SUSPEND, READ, key, "second"))).isEqualTo("second");
    }

    @ParameterizedTest
    @EnumSource
    void unlessSeesTheValueOfASuspendingFunction(Caller caller) {
        String key = newKey();
        caller.await(call(Style.SUSPEND, READ, key, "skipped"));
        assertThat(caller.await(call(Style.SUSPEND, READ, key, "second"))).isEqualTo("second");
    }

    @ParameterizedTest
    @EnumSource
    void aSuspendingFunctionIsFoundInItsSecondCache(Caller caller) {
        Coroutines coroutines = application().bean(Coroutines.class);
        String key = newKey();
        caller.await(coroutines.inTwoCaches(key, () -> Mono.just("first")));
        application().cache("a").evict(key);
        assertThat(caller.await(coroutines.inTwoCaches(key, Mono::empty))).isEqualTo("first");
        assertThat(caller.await(coroutines.withTwoAnnotations(key, Mono::empty)))
                .isEqualTo("first");
    }

    @ParameterizedTest
    @EnumSource
    void aSuspendingFunctionIsRefreshed(Caller caller) {
        Coroutines coroutines = application().bean(Coroutines.class);
        String key = newKey();
        caller.await(coroutines.refreshed(key, "old"));
        await().pollInterval(Duration.ofMillis(10))
                .until(() -> caller.await(coroutines.refreshed(key, "new")).equals("new"));
        assertThat(application().cache("refreshed").get(key, String.class)).isEqualTo("new");
    }

    @ParameterizedTest
    @EnumSource
    void theCoroutineContextIsKept(Caller caller) {
        String name = newKey();
        assertThat(caller.await(application().bean(Coroutines.class).names(name)))
                .containsExactly(name, name);
    }

    @Test
    void aFlowThatEvictsEarlyKeepsTheCoroutineContext() {
        String name = newKey();
        assertThat(Caller.ORDINARY_THREAD.await(
                        application().bean(Coroutines.class).nameAfterEviction(name)))
                .isEqualTo(name);
    }

    /** A proxy of Spring 6 cannot return a value class around a reference unless the call suspends, with any cache or none. */
    static Stream<Values.Example> examples() {
        boolean isSpring6 = SpringVersion.getVersion().startsWith("6.");
        return Stream.of(Values.Example.values())
                .filter(example -> !isSpring6 || example != Values.Example.REFERENCE_VALUE_CLASS);
    }

    @ParameterizedTest
    @MethodSource("examples")
    void aHitEqualsTheMiss(Values.Example example) {
        Values values = application().bean(Values.class);
        Mono<Object> read = values.read(example, newKey());
        Object miss = Caller.EVENT_LOOP.await(read);
        int calls = values.calls();
        for (Caller caller : Caller.values()) {
            assertThat(caller.await(read)).isEqualTo(miss);
        }
        assertThat(values.calls()).as("calls").isEqualTo(calls);
    }
}
