package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Kotlin's suspending functions. Inside Spring's proxy their result is a publisher, but an immediate hit is the cached value. Needs Reactor. */
enum SuspendingType implements AsyncType {
    /** The result is a {@code Mono}. */
    VALUE {
        @Override
        public Object flatten(CompletableFuture<?> result) {
            return Mono.fromFuture(result, true).flatMap(SuspendingType::toMono);
        }

        @Override
        public @Nullable Object forSpring(@Nullable Object result, Lookup lookup) {
            return lookup == Lookup.DEFERRED ? toMono(result) : result;
        }

        @Override
        public @Nullable Object forCaller(@Nullable Object result, Lookup lookup, PendingWrites writes) {
            return lookup != Lookup.SYNCHRONIZED && (result instanceof Mono || writes.hasQueued())
                    ? ReactorSupport.completingAfter(toMono(result), writes)
                    : result;
        }
    },

    /** The function returns a {@code Flow} or a publisher, and the result is a {@code Flux}. A synchronized load needs a {@code Mono}. */
    STREAM {
        @Override
        public Object flatten(CompletableFuture<?> result) {
            return Mono.fromFuture(result, true).flatMapMany(SuspendingType::toFlux);
        }

        @Override
        public Object forSpring(@Nullable Object result, Lookup lookup) {
            return lookup == Lookup.SYNCHRONIZED ? toFlux(result).collectList() : toFlux(result);
        }

        @Override
        public Object forCaller(@Nullable Object result, Lookup lookup, PendingWrites writes) {
            return lookup == Lookup.SYNCHRONIZED
                    ? toMono(result).flatMapMany(SuspendingType::toFlux)
                    : ReactorSupport.completingAfter(toFlux(result), writes);
        }
    };

    /** Returns the kind of a function with this return type in its source code. */
    static AsyncType of(Class<?> declared) {
        return declared.getName().equals("kotlinx.coroutines.flow.Flow")
                        || declared == Flux.class
                        || declared == Publisher.class
                ? STREAM
                : VALUE;
    }

    @Override
    public boolean isSuspending() {
        return true;
    }

    @Override
    public @Nullable Method lookupSignature() {
        if (!EventLoops.isCurrent()) {
            return null;
        }
        return this == STREAM ? ReactorSupport.RETURNS_FLUX : ReactorSupport.RETURNS_MONO;
    }

    private static Mono<?> toMono(@Nullable Object result) {
        return result instanceof Mono<?> mono ? mono : Mono.justOrEmpty(result);
    }

    private static Flux<?> toFlux(@Nullable Object result) {
        if (result instanceof Iterable<?> cached) {
            return Flux.fromIterable(cached);
        }
        return result instanceof Publisher<?> publisher
                ? Flux.from(publisher)
                : toMono(result).flux();
    }
}
