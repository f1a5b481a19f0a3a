package io.concordcache.annotations;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Helpers for completion stages. */
final class Stages {
    private Stages() {}

    /** Completes a future, on the executor, as the stage does that the step returns. The step may also throw or return null. */
    static void relay(Invocation step, Executor executor, CompletableFuture<@Nullable Object> to) {
        var _ = of(step).whenComplete((value, failure) -> executor.execute(() -> {
            if (failure == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(failure);
            }
        }));
    }

    /** Returns the step's stage: a failed stage if the step throws, or a stage of null if it returns null. */
    @SuppressWarnings("unchecked") // values are objects
    static CompletionStage<@Nullable Object> of(Invocation step) {
        try {
            Object stage = step.proceed();
            return stage == null ? CompletableFuture.completedFuture(null) : (CompletionStage<@Nullable Object>) stage;
        } catch (Throwable e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
