package io.concordcache.annotations.cdi;

import io.concordcache.annotations.ComputeOnce;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.control.ActivateRequestContext;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CacheInvocationContext;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheMethodDetails;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResolver;
import javax.cache.annotation.CacheResolverFactory;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;

@ApplicationScoped
@CacheDefaults(cacheName = "prices")
public class ReactiveMethods {
    @CacheResult
    public Uni<String> get(@CacheKey Object key, Supplier<Uni<String>> body) {
        return body.get();
    }

    @CacheResult
    @ComputeOnce(deadlineMillis = 600_000)
    public Uni<String> getOnce(@CacheKey Object key, Supplier<Uni<String>> body) {
        return body.get();
    }

    @CacheResult
    public Uni<String> describe(Object key) {
        return Uni.createFrom().item(key.toString());
    }

    @CacheResult
    public String getValue(Object key) {
        return "miss";
    }

    @CacheResult
    @ActivateRequestContext
    public CompletableFuture<Object> getInRequest(@CacheKey Object key, Supplier<Object> body) {
        return CompletableFuture.completedFuture(body.get());
    }

    @CacheResult(skipGet = true)
    public Uni<String> reload(@CacheKey Object key, Supplier<Uni<String>> body) {
        return body.get();
    }

    @CachePut
    public Uni<String> put(@CacheKey Object key, @CacheValue String value, Supplier<Uni<String>> body) {
        return body.get();
    }

    @CacheRemove(evictFor = IOException.class)
    public Uni<String> remove(@CacheKey Object key, Supplier<Uni<String>> body) {
        return body.get();
    }

    @CacheRemove(afterInvocation = false)
    public Uni<String> removeEarly(@CacheKey Object key, Supplier<Uni<String>> body) {
        return body.get();
    }

    @CacheRemoveAll
    public Uni<String> clear(Supplier<Uni<String>> body) {
        return body.get();
    }

    @CacheResult
    public Multi<String> getMany(@CacheKey Object key, Supplier<Multi<String>> body) {
        return body.get();
    }

    @CacheRemove
    public Multi<String> removeMany(@CacheKey Object key, Supplier<Multi<String>> body) {
        return body.get();
    }

    @CacheRemove(afterInvocation = false)
    public Multi<String> removeManyEarly(@CacheKey Object key, Supplier<Multi<String>> body) {
        return body.get();
    }

    @CacheResult
    public CompletableFuture<String> getStage(@CacheKey Object key, Supplier<CompletableFuture<String>> body) {
        return body.get();
    }

    @CachePut
    public CompletableFuture<String> putStage(
            @CacheKey Object key, @CacheValue String value, Supplier<CompletableFuture<String>> body) {
        return body.get();
    }

    @CacheResult(cacheResolverFactory = TenantCaches.class)
    public Uni<String> getOfTenant(@CacheKey Object key, Supplier<Uni<String>> body) {
        return body.get();
    }

    /** Takes the name of the cache from the Vert.x context. */
    public static class TenantCaches implements CacheResolverFactory {
        @Override
        public CacheResolver getCacheResolver(CacheMethodDetails<? extends Annotation> details) {
            Managers.current().getCache("absent"); // blocks
            return new CacheResolver() {
                @Override
                public <K, V> Cache<K, V> resolveCache(CacheInvocationContext<? extends Annotation> call) {
                    return Managers.current().getCache(Vertx.currentContext().get("tenant"));
                }
            };
        }

        @Override
        public CacheResolver getExceptionCacheResolver(CacheMethodDetails<CacheResult> details) {
            throw new UnsupportedOperationException();
        }
    }
}
