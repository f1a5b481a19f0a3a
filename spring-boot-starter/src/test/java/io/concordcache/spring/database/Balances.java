package io.concordcache.spring.database;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheResult;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;

/** Annotated methods whose bodies the tests supply. */
class Balances {
    @Cacheable(cacheNames = "balances", key = "#p0")
    public int get(long id, Supplier<Integer> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "balances", key = "#p0", sync = true)
    public int getOnce(long id, Supplier<Integer> body) {
        return body.get();
    }

    @CacheResult(cacheName = "balances")
    public int getByJsr107(@CacheKey long id, Supplier<Integer> body) {
        return body.get();
    }

    @Cacheable(cacheNames = "balances", key = "#p0")
    public CompletableFuture<Integer> getAsync(long id, Supplier<Integer> body) {
        return completedByAnotherThread(body);
    }

    @Cacheable(cacheNames = "balances", key = "#p0", sync = true)
    public CompletableFuture<Integer> getAsyncOnce(long id, Supplier<Integer> body) {
        return completedByAnotherThread(body);
    }

    private static CompletableFuture<Integer> completedByAnotherThread(Supplier<Integer> body) {
        return CompletableFuture.completedFuture(CompletableFuture.supplyAsync(body, task -> new Thread(task).start())
                .join());
    }

    @CachePut(cacheNames = "balances", key = "#p0")
    public int put(long id, Supplier<Integer> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "balances", key = "#p0")
    public void change(long id, Runnable body) {
        body.run();
    }
}
