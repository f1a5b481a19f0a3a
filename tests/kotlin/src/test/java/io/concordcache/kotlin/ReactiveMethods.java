package io.concordcache.kotlin;

import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.flow.Flow;
import org.reactivestreams.Publisher;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Role;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A method for each reactive return type, and a subclass with the annotation of each {@link Operation}. */
abstract class ReactiveMethods {
    @Cacheable(cacheNames = "a", key = "#p0")
    static class Read extends ReactiveMethods {}

    @Cacheable(cacheNames = "a", key = "#p0", sync = true)
    static class Sync extends ReactiveMethods {}

    @CachePut(cacheNames = "a", key = "#p0")
    static class Put extends ReactiveMethods {}

    @CacheEvict(
            cacheNames = {"a", "b"},
            key = "#p0")
    static class Evict extends ReactiveMethods {}

    @CacheEvict(cacheNames = "a", key = "#p0", beforeInvocation = true)
    static class EvictBefore extends ReactiveMethods {}

    /** Applies the annotation of a class to the methods that it inherits from this one. */
    @Primary
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static class InheritedMethods extends AnnotationCacheOperationSource {
        @Override
        public Collection<CacheOperation> getCacheOperations(Method method, Class<?> targetClass) {
            return method.getDeclaringClass() == ReactiveMethods.class
                    ? findCacheOperations(targetClass)
                    : super.getCacheOperations(method, targetClass);
        }

        @Override
        public boolean hasCacheOperations(Method method, Class<?> targetClass) {
            return method.getDeclaringClass() == ReactiveMethods.class || super.hasCacheOperations(method, targetClass);
        }
    }

    static Class<? extends ReactiveMethods> with(Operation operation) {
        return switch (operation) {
            case READ -> Read.class;
            case SYNC -> Sync.class;
            case PUT -> Put.class;
            case EVICT -> Evict.class;
            case EVICT_BEFORE -> EvictBefore.class;
        };
    }

    public Mono<String> asMono(String key, Supplier<Mono<String>> body) {
        return body.get();
    }

    public Flux<String> asFlux(String key, Supplier<Flux<String>> body) {
        return body.get();
    }

    public Flow<String> asFlow(String key, Supplier<Flow<String>> body) {
        return body.get();
    }

    public Deferred<String> asDeferred(String key, Supplier<Deferred<String>> body) {
        return body.get();
    }

    public Publisher<String> asPublisher(String key, Supplier<Publisher<String>> body) {
        return body.get();
    }

    public CompletionStage<String> asCompletionStage(String key, Supplier<CompletionStage<String>> body) {
        return body.get();
    }

    public Maybe<String> asMaybe(String key, Supplier<Maybe<String>> body) {
        return body.get();
    }

    public Observable<String> asObservable(String key, Supplier<Observable<String>> body) {
        return body.get();
    }

    public Uni<String> asUni(String key, Supplier<Uni<String>> body) {
        return body.get();
    }

    public Multi<String> asMulti(String key, Supplier<Multi<String>> body) {
        return body.get();
    }
}
