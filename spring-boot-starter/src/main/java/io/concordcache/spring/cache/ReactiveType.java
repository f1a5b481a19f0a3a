package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A type of Spring's {@link ReactiveAdapterRegistry}, such as {@code Mono}, Kotlin's {@code Flow} or RxJava's {@code Single}. Needs Reactor. */
record ReactiveType(ReactiveAdapter adapter) implements AsyncType {
    /** Saves converting each hit to this type and back. */
    @Override
    public @Nullable Method lookupSignature() {
        Class<?> type = adapter.getReactiveType();
        if (type == Mono.class || type == Flux.class) {
            return null;
        }
        return adapter.isMultiValue() ? ReactorSupport.RETURNS_FLUX : ReactorSupport.RETURNS_MONO;
    }

    @Override
    public Object flatten(CompletableFuture<?> result) {
        Mono<?> outer = Mono.fromFuture(result, true);
        return adapter.fromPublisher(
                adapter.isMultiValue()
                        ? outer.flatMapMany(this::toReactor)
                        : outer.flatMap(inner -> Mono.from(toReactor(inner))));
    }

    /** After a deferred lookup, Spring casts the result to {@code Mono} or {@code Flux}. */
    @Override
    public @Nullable Object forSpring(@Nullable Object result, Lookup lookup) {
        return lookup == Lookup.DEFERRED && result != null ? toReactor(result) : result;
    }

    @Override
    public @Nullable Object forCaller(@Nullable Object result, Lookup lookup, PendingWrites writes) {
        return result == null || lookup == Lookup.SYNCHRONIZED
                ? result
                : adapter.fromPublisher(ReactorSupport.completingAfter(
                        result instanceof Mono<?> mono ? mono : toReactor(result), writes));
    }

    private Publisher<?> toReactor(Object result) {
        Publisher<?> publisher =
                result instanceof Publisher<?> given ? given : adapterOf(result).toPublisher(result);
        return adapter.isMultiValue() ? Flux.from(publisher) : Mono.from(publisher);
    }

    /** Spring may have changed the type: it turns Mutiny's {@code Multi} into the JDK's publisher. */
    private ReactiveAdapter adapterOf(Object result) {
        ReactiveAdapter other = adapter.getReactiveType().isInstance(result)
                ? null
                : ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
        return other == null ? adapter : other;
    }
}
