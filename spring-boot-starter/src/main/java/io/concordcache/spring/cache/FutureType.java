package io.concordcache.spring.cache;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The futures of the JDK. */
enum FutureType implements AsyncType {
    COMPLETABLE_FUTURE,

    /** Spring defers its lookup only with Reactor, and then casts the method's result to {@code Mono}. */
    COMPLETION_STAGE;

    @Override
    public CompletableFuture<?> flatten(CompletableFuture<?> result) {
        return result.thenCompose(inner -> inner instanceof CompletionStage<?> stage
                ? stage.<@Nullable Object>thenApply(value -> value)
                : CompletableFuture.<@Nullable Object>completedFuture(null));
    }

    @Override
    public @Nullable Object forSpring(@Nullable Object result, Lookup lookup) {
        return this == COMPLETION_STAGE && lookup == Lookup.DEFERRED && result instanceof CompletionStage<?> stage
                ? ReactorSupport.toMono(stage)
                : result;
    }

    @Override
    public @Nullable Object forCaller(@Nullable Object result, Lookup lookup, PendingWrites writes) {
        if (!(result instanceof CompletionStage<?> stage)) {
            return result;
        }
        Work work = writes.beginWork();
        return stage.whenComplete((value, failure) -> work.end(failure))
                .thenCompose(value -> writes.drain().<@Nullable Object>thenApply(done -> value));
    }
}
