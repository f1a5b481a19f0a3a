package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.cache.Cache;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** The contract for {@code retrieve}, futures and publishers. */
interface AsyncContract extends Contract {
    /** Spring allows two forms of a miss, no future or a future of null, and a hit with or without a wrapper. */
    private Optional<Cache.ValueWrapper> retrieved(String key) {
        CompletableFuture<?> future = cache().retrieve(key);
        Object found = future == null ? null : result(future);
        return Optional.ofNullable(found).map(hit -> hit instanceof Cache.ValueWrapper wrapper ? wrapper : () -> hit);
    }

    @Test
    default void retrieveTellsAMissFromACachedNull() {
        String key = newKey();
        assertThat(retrieved(key)).isEmpty();
        cache().put(key, null);
        assertThat(retrieved(key).orElseThrow().get()).isNull();
        cache().put(key, "value");
        assertThat(retrieved(key).orElseThrow().get()).isEqualTo("value");
    }

    @Test
    default void retrieveSharesALoadWithoutWaitingForIt() {
        String key = newKey();
        Source source = Source.pending();
        CompletableFuture<String> first = cache().retrieve(key, source);
        CompletableFuture<String> second = cache().retrieve(key, source);
        source.awaitCall();
        assertThat(first).isNotDone();
        source.complete("value");
        assertThat(result(first)).isEqualTo("value");
        assertThat(result(second)).isEqualTo("value");
        assertThat(source.calls()).isOne();
        assertThat(cache().get(key, String.class)).isEqualTo("value");
    }

    @Test
    default void retrieveCachesNullButNoFailure() {
        String key = newKey();
        IOException failure = new IOException("from the loader");
        assertThatThrownBy(() -> result(cache().retrieve(key, Source.failing(failure))))
                .cause()
                .isSameAs(failure);
        assertThat(result(cache().retrieve(key, Source.of(null)))).isNull();
        assertThat(result(cache().retrieve(key, Source.of("second")))).isNull();
    }

    @Test
    default void aLoaderThatThrowsLeavesItsKeyUsable() {
        String key = newKey();
        RuntimeException failure = new IllegalStateException("before there is a future");
        assertThatThrownBy(() -> result(cache().retrieve(key, () -> {
                    throw failure;
                })))
                .isSameAs(failure);
        assertThat(result(cache().retrieve(key, Source.of("value")))).isEqualTo("value");
    }

    @Test
    default void aCancelledCallerDoesNotFailTheOthers() {
        String key = newKey();
        Source source = Source.pending();
        CompletableFuture<String> first = cache().retrieve(key, source);
        source.awaitCall();
        CompletableFuture<String> second = cache().retrieve(key, source);
        first.cancel(true);
        source.complete("value");
        assertThat(result(second)).isEqualTo("value");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*(FUTURE|MONO|FLUX)")
    default void anEvictionFollowsTheAsynchronousResult(Style style) {
        String key = newKey();
        application().read(style, key, "old");
        Source update = Source.pending();
        CompletableFuture<String> eviction = style.evict(methods(), key, update);
        assertThat(application().read(style, key, "early")).isEqualTo(subject().differs("early", "old"));
        update.complete("done");
        result(eviction);
        assertThat(application().read(style, key, "new")).isEqualTo("new");
    }

    @Test
    default void aFluxIsCachedAsAListOfItsElements() {
        String plain = newKey();
        String synced = newKey();
        for (Flux<Integer> body : List.of(Flux.just(1, 2, 3), Flux.just(4))) {
            assertThat(all(methods().flux(plain, () -> body))).containsExactly(1, 2, 3);
            assertThat(all(methods().syncFlux(synced, () -> body))).containsExactly(1, 2, 3);
        }
        assertThat(application().cache("fluxes").get(plain).get()).isEqualTo(List.of(1, 2, 3));
    }

    @Test
    default void aFluxThatFailsHalfwayIsNotCached() {
        String key = newKey();
        RuntimeException failure = new IllegalStateException("halfway");
        Flux<Integer> body = Flux.just(1).concatWith(Mono.error(failure));
        assertThatThrownBy(() -> all(methods().flux(key, () -> body))).isSameAs(failure);
        assertThatThrownBy(() -> all(methods().syncFlux(key, () -> body))).isSameAs(failure);
        assertThat(application().cache("fluxes").get(key)).isNull();
    }

    private static <T> List<T> all(Flux<T> flux) {
        return result(flux.collectList().toFuture());
    }

    @Test
    default void anEmptyMonoEvicts() {
        String key = newKey();
        application().read(Style.MONO, key, "first");
        result(methods().evictMono(key, Mono::empty).toFuture());
        assertThat(application().read(Style.MONO, key, "second")).isEqualTo("second");
        result(methods().evictAllMono(newKey(), Mono::empty).toFuture());
        assertThat(application().read(Style.MONO, key, "third")).isEqualTo("third");
    }

    @Test
    default void differenceAMonoWithoutASubscriberPutsNothingButEvicts() {
        String key = newKey();
        application().read(Style.MONO, key, "first");
        var _ = methods().putMono(key, () -> Mono.just("put"));
        var _ = methods().evictMono(key, () -> Mono.just("evicted"));
        assertThat(application().read(Style.MONO, key, "second"))
                .isEqualTo(subject().differs("second", "first"));
    }

    @Test
    default void unlessSeesTheValueOfAMono() {
        String key = newKey();
        result(methods().conditionalMono(key, () -> Mono.just("skipped")).toFuture());
        result(methods().conditionalMono(key, () -> Mono.just("cached")).toFuture());
        assertThat(application().read(Style.MONO, key, "third")).isEqualTo("cached");
    }

    @Test
    default void aMonoKeepsItsSubscriberContext() {
        Mono<String> call =
                methods().mono(newKey(), () -> Mono.deferContextual(context -> Mono.just(context.<String>get("user"))));
        assertThat(result(call.contextWrite(Context.of("user", "ann")).toFuture()))
                .isEqualTo("ann");
    }

    @Test
    default void aFutureIsFoundInItsSecondCache() {
        String key = newKey();
        result(methods().futureInTwoCaches(key, Source.of("first")));
        application().cache("futures").evict(key);
        assertThat(result(methods().futureInTwoCaches(key, Source.of("second"))))
                .isEqualTo("first");
    }
}
