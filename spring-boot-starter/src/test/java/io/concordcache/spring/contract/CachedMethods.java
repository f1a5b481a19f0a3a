package io.concordcache.spring.contract;

import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An application's bean with every kind of caching annotation. Each method runs the body that the test passes. */
public class CachedMethods {
    @Cacheable(cacheNames = "values", key = "#key")
    public <T> T value(String key, Supplier<T> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "values", key = "#key", sync = true)
    public <T> T syncValue(String key, Supplier<T> body) {
        return body.get();
    }

    @CachePut(cacheNames = "values", key = "#key")
    public <T> T putValue(String key, Supplier<T> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "values", key = "#key")
    public <T> T evictValue(String key, Supplier<T> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "futures", key = "#key")
    public <T> CompletableFuture<T> future(String key, Supplier<CompletableFuture<T>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "futures", key = "#key", sync = true)
    public <T> CompletableFuture<T> syncFuture(String key, Supplier<CompletableFuture<T>> body) {
        return body.get();
    }

    @CachePut(cacheNames = "futures", key = "#key")
    public <T> CompletableFuture<T> putFuture(String key, Supplier<CompletableFuture<T>> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "futures", key = "#key")
    public <T> CompletableFuture<T> evictFuture(String key, Supplier<CompletableFuture<T>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "monos", key = "#key")
    public <T> Mono<T> mono(String key, Supplier<Mono<T>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "monos", key = "#key", sync = true)
    public <T> Mono<T> syncMono(String key, Supplier<Mono<T>> body) {
        return body.get();
    }

    @CachePut(cacheNames = "monos", key = "#key")
    public <T> Mono<T> putMono(String key, Supplier<Mono<T>> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "monos", key = "#key")
    public <T> Mono<T> evictMono(String key, Supplier<Mono<T>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "fluxes", key = "#key")
    public <T> Flux<T> flux(String key, Supplier<Flux<T>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "fluxes", key = "#key", sync = true)
    public <T> Flux<T> syncFlux(String key, Supplier<Flux<T>> body) {
        return body.get();
    }

    @CachePut(cacheNames = "fluxes", key = "#key")
    public <T> Flux<T> putFlux(String key, Supplier<Flux<T>> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "fluxes", key = "#key")
    public <T> Flux<T> evictFlux(String key, Supplier<Flux<T>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "values", key = "#key")
    public <T> Optional<T> optional(String key, Supplier<Optional<T>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "values", key = "#key", sync = true)
    public <T> Optional<T> syncOptional(String key, Supplier<Optional<T>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "values", key = "#key", condition = "#isCached", unless = "#result == 'skipped'")
    public <T> T conditional(boolean isCached, String key, Supplier<T> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "monos", key = "#key", unless = "#result == 'skipped'")
    public <T> Mono<T> conditionalMono(String key, Supplier<Mono<T>> body) {
        return body.get();
    }

    @Cacheable(
            cacheNames = {"values", "others"},
            key = "#key")
    public <T> T inTwoCaches(String key, Supplier<T> body) {
        return body.get();
    }

    @Cacheable(
            cacheNames = {"futures", "others"},
            key = "#key")
    public <T> CompletableFuture<T> futureInTwoCaches(String key, Supplier<CompletableFuture<T>> body) {
        return body.get();
    }

    @Caching(
            put = @CachePut(cacheNames = "values", key = "#key"),
            evict = @CacheEvict(cacheNames = "others", key = "#key"))
    public <T> T putAndEvict(String key, Supplier<T> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "values", key = "#key", beforeInvocation = true)
    public <T> T evictBefore(String key, Supplier<T> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "monos", key = "#key", beforeInvocation = true)
    public <T> Mono<T> evictBeforeMono(String key, Supplier<Mono<T>> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "futures", key = "#key", beforeInvocation = true)
    public <T> CompletableFuture<T> evictBeforeFuture(String key, Supplier<CompletableFuture<T>> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "values", allEntries = true)
    public <T> T evictAll(String key, Supplier<T> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "monos", allEntries = true)
    public <T> Mono<T> evictAllMono(String key, Supplier<Mono<T>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "values", key = "#key", cacheManager = "cacheManager")
    public <T> T byManager(String key, Supplier<T> body) {
        return body.get();
    }

    @Cacheable(cacheResolver = "firstArgument", key = "#key")
    public <T> T named(String cache, String key, Supplier<T> body) {
        return body.get();
    }

    @Cacheable(cacheResolver = "firstArgument", key = "#key", sync = true)
    public <T> T namedSync(String cache, String key, Supplier<T> body) {
        return body.get();
    }

    @Cacheable(cacheResolver = "firstArgument", key = "#key")
    public <T> Mono<T> namedMono(String cache, String key, Supplier<Mono<T>> body) {
        return body.get();
    }

    @Cacheable(cacheResolver = "firstArgument", key = "#key", sync = true)
    public <T> Mono<T> namedSyncMono(String cache, String key, Supplier<Mono<T>> body) {
        return body.get();
    }

    @Transactional
    @CacheEvict(cacheNames = "values", key = "#key")
    public <T> T evictInTransaction(String key, Supplier<T> body) {
        return body.get();
    }

    @Cacheable("values")
    public String byDefaultKey(String text, int number) {
        return UUID.randomUUID().toString();
    }

    @CacheResult(cacheName = "results")
    public <T> T jsr107(@CacheKey String key, Supplier<T> body) {
        return body.get();
    }

    @CacheResult(cacheName = "results", skipGet = true)
    public <T> T jsr107SkipGet(@CacheKey String key, Supplier<T> body) {
        return body.get();
    }

    @CacheResult(cacheName = "results", exceptionCacheName = "failures")
    public <T> T jsr107CachingFailures(@CacheKey String key, Supplier<T> body) {
        return body.get();
    }

    @javax.cache.annotation.CachePut(cacheName = "results")
    public <T> T jsr107Put(@CacheKey String key, @CacheValue T value) {
        return value;
    }

    @CacheRemove(cacheName = "results")
    public <T> T jsr107Remove(@CacheKey String key, Supplier<T> body) {
        return body.get();
    }

    @CacheRemoveAll(cacheName = "results")
    public void jsr107RemoveAll() {}
}
