package io.concordcache.faults.loads;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** The Spring application's bean. Each method runs the body that it is given, and has the cache of its {@link LoadPath}. */
public class SpringRepository {
    @Cacheable(cacheNames = "spring", key = "#row")
    public Long plain(int row, Supplier<Long> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "spring-sync", key = "#row", sync = true)
    public Long sync(int row, Supplier<Long> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "spring-future", key = "#row")
    public CompletableFuture<Long> future(int row, Supplier<CompletableFuture<Long>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "spring-sync-future", key = "#row", sync = true)
    public CompletableFuture<Long> syncFuture(int row, Supplier<CompletableFuture<Long>> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "spring-mono", key = "#row")
    public Mono<Long> mono(int row, Mono<Long> body) {
        return body;
    }

    @CacheEvict(cacheNames = "spring-mono", key = "#row")
    public Mono<Long> evictMono(int row, Mono<Long> body) {
        return body;
    }

    @Cacheable(cacheNames = "spring-transaction", key = "#row")
    public Long transactional(int row, Supplier<Long> body) {
        return body.get();
    }

    @CacheEvict(cacheResolver = "firstArgument", key = "#row")
    public long evict(String cache, int row, LongSupplier body) {
        return body.getAsLong();
    }

    @Transactional
    public long inTransaction(LongSupplier body) {
        return body.getAsLong();
    }
}
