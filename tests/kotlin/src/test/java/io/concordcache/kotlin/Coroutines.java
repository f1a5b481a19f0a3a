package io.concordcache.kotlin;

import java.util.List;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Calls annotated suspending functions; implemented in Kotlin. */
public interface Coroutines {
    Mono<String> value(Operation operation, String key, Supplier<Mono<String>> body);

    Mono<String> flow(Operation operation, String key, Supplier<Mono<String>> body);

    Mono<String> inTwoCaches(String key, Supplier<Mono<String>> body);

    Mono<String> withTwoAnnotations(String key, Supplier<Mono<String>> body);

    /** Caches its result in {@code b}, and evicts the key from {@code a}. */
    Mono<String> readAndEvict(String key, Supplier<Mono<String>> body);

    /** Evicts the key from {@code b} before it looks there. */
    Mono<String> reload(String key, Supplier<Mono<String>> body);

    Mono<String> refreshed(String key, String value);

    /** Returns the coroutine names that a cached function and an uncached flow see when their caller has this one. */
    Mono<List<String>> names(String name);

    /** Returns the coroutine name that a flow with an early eviction sees when its caller has this one. */
    Mono<String> nameAfterEviction(String name);

    /** Emits on the thread that ends all delays. */
    Mono<Boolean> timer();
}
