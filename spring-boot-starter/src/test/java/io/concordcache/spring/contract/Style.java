package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Waits.result;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The kinds of cached method, behind one signature. Calls of the synchronous kinds block, and throw what the method throws. */
enum Style {
    VALUE("values"),
    SYNC_VALUE("values"),
    FUTURE("futures"),
    SYNC_FUTURE("futures"),
    MONO("monos"),
    SYNC_MONO("monos"),
    FLUX("fluxes"),
    SYNC_FLUX("fluxes"),
    JSR107("results");

    private final String cacheName;

    Style(String cacheName) {
        this.cacheName = cacheName;
    }

    String cacheName() {
        return cacheName;
    }

    /** Whether it has {@code sync = true}. */
    boolean isSynchronized() {
        return name().startsWith("SYNC_");
    }

    boolean isAsynchronous() {
        return this != VALUE && this != SYNC_VALUE && this != JSR107;
    }

    CompletableFuture<String> read(CachedMethods methods, String key, Supplier<CompletableFuture<String>> body) {
        return switch (this) {
            case VALUE -> completedFuture(methods.value(key, blocking(body)));
            case SYNC_VALUE -> completedFuture(methods.syncValue(key, blocking(body)));
            case FUTURE -> methods.future(key, body);
            case SYNC_FUTURE -> methods.syncFuture(key, body);
            case MONO -> methods.mono(key, mono(body)).toFuture();
            case SYNC_MONO -> methods.syncMono(key, mono(body)).toFuture();
            case FLUX -> single(methods.flux(key, flux(body)));
            case SYNC_FLUX -> single(methods.syncFlux(key, flux(body)));
            case JSR107 -> completedFuture(methods.jsr107(key, blocking(body)));
        };
    }

    CompletableFuture<String> put(CachedMethods methods, String key, Supplier<CompletableFuture<String>> body) {
        return switch (this) {
            case VALUE, SYNC_VALUE -> completedFuture(methods.putValue(key, blocking(body)));
            case FUTURE, SYNC_FUTURE -> methods.putFuture(key, body);
            case MONO, SYNC_MONO -> methods.putMono(key, mono(body)).toFuture();
            case FLUX, SYNC_FLUX -> single(methods.putFlux(key, flux(body)));
            case JSR107 -> completedFuture(methods.jsr107Put(key, result(body.get())));
        };
    }

    CompletableFuture<String> evict(CachedMethods methods, String key, Supplier<CompletableFuture<String>> body) {
        return switch (this) {
            case VALUE, SYNC_VALUE -> completedFuture(methods.evictValue(key, blocking(body)));
            case FUTURE, SYNC_FUTURE -> methods.evictFuture(key, body);
            case MONO, SYNC_MONO -> methods.evictMono(key, mono(body)).toFuture();
            case FLUX, SYNC_FLUX -> single(methods.evictFlux(key, flux(body)));
            case JSR107 -> completedFuture(methods.jsr107Remove(key, blocking(body)));
        };
    }

    private static Supplier<String> blocking(Supplier<CompletableFuture<String>> body) {
        return () -> result(body.get());
    }

    private static Supplier<Mono<String>> mono(Supplier<CompletableFuture<String>> body) {
        return () -> Mono.fromFuture(body);
    }

    private static Supplier<Flux<String>> flux(Supplier<CompletableFuture<String>> body) {
        return () -> Mono.fromFuture(body).flux();
    }

    private static CompletableFuture<String> single(Flux<String> flux) {
        return flux.singleOrEmpty().toFuture();
    }
}
