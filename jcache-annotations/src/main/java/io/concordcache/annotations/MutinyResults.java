package io.concordcache.annotations;

import io.smallrye.mutiny.Context;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.smallrye.mutiny.subscription.UniEmitter;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Presents each subscription to a {@code Uni} or {@code Multi} as a call that returns a stage. Loaded only if Mutiny is on the class path. */
final class MutinyResults {
    /** The caching of one subscription. */
    interface Interception {
        /** Returns a stage, as {@code subscribe} does. */
        @Nullable
        Object around(Invocation subscribe) throws Exception;
    }

    /** The class of a {@code Uni} that already has its item. */
    private static final Class<?> RESOLVED = resolvedClass();

    private MutinyResults() {}

    private static Class<?> resolvedClass() {
        Class<?> resolved = Uni.createFrom().item(true).getClass();
        if (resolved.isInstance(Uni.createFrom().item(() -> true))
                || !resolved.isInstance(Uni.createFrom().voidItem())) {
            LoggerFactory.getLogger(MutinyResults.class)
                    .warn(
                            "This version of Mutiny, or a UniInterceptor, hides whether a Uni already has its item. A method that returns one changes its cache only when it is subscribed to.");
            return Void.class;
        }
        return resolved;
    }

    static Object uni(Invocation method, Interception interception) {
        return intercept(Uni.createFrom().<Object>deferred(() -> invokeUni(method)), interception);
    }

    /** A method that returns a plain item has done its work, even if nobody subscribes. Its key is removed as after a cancellation. */
    @SuppressWarnings("FutureReturnValueIgnored") // a subscriber gets the outcome of its own change
    static void invalidateIfResolved(Invocation outcome, Interception change) {
        if (invokeUni(outcome).getClass() == RESOLVED) {
            var _ = Stages.of(
                    () -> change.around(() -> CompletableFuture.failedFuture(new SingleFlight.AbandonedException())));
        }
    }

    static Object multiThenChange(Invocation method, Interception change) {
        return Multi.createFrom()
                .<Object>deferred(() -> invokeMulti(method))
                .onTermination()
                .call((failure, isCancelled) -> {
                    if (failure == null && !isCancelled) {
                        return intercept(Uni.createFrom().voidItem(), change);
                    }
                    Throwable cause = failure == null ? new SingleFlight.AbandonedException() : failure;
                    return intercept(Uni.createFrom().failure(cause), change)
                            .onFailure()
                            .recoverWithNull();
                });
    }

    static Object changeThenMulti(Invocation method, Interception change) {
        return intercept(Uni.createFrom().voidItem(), change)
                .onItem()
                .<Object>transformToMulti(ignored -> invokeMulti(method));
    }

    private static Uni<?> invokeUni(Invocation method) {
        try {
            return (Uni<?>) Objects.requireNonNull(method.proceed(), "the method returned null instead of a Uni");
        } catch (Exception e) {
            return Uni.createFrom().failure(e);
        }
    }

    private static Multi<?> invokeMulti(Invocation method) {
        try {
            return (Multi<?>) Objects.requireNonNull(method.proceed(), "the method returned null instead of a Multi");
        } catch (Exception e) {
            return Multi.createFrom().failure(e);
        }
    }

    private static Uni<Object> intercept(Uni<?> source, Interception interception) {
        return Uni.createFrom().deferred(() -> {
            Subscription subscription = new Subscription(source, interception);
            return Uni.createFrom()
                    .<Object>emitter(subscription::start)
                    .onCancellation()
                    .invoke(subscription::cancel);
        });
    }

    private static final class Subscription {
        private final Uni<?> source;
        private final Interception interception;
        private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

        Subscription(Uni<?> source, Interception interception) {
            this.source = source;
            this.interception = interception;
        }

        void start(UniEmitter<? super Object> emitter) {
            var _ = Stages.of(() -> interception.around(() -> subscribe(emitter.context())))
                    .whenComplete((value, failure) -> {
                        if (failure == null) {
                            emitter.complete(value);
                        } else if (!cancelled.isDone()) {
                            emitter.fail(AsyncCompletions.unwrapped(failure));
                        }
                    });
        }

        void cancel() {
            cancelled.complete(true);
        }

        private CompletionStage<?> subscribe(Context context) {
            if (cancelled.isDone()) {
                return CompletableFuture.failedFuture(new SingleFlight.AbandonedException());
            }
            CompletableFuture<Object> outcome = new CompletableFuture<>();
            Cancellable upstream = source.subscribe()
                    .with(
                            context,
                            outcome::complete,
                            failure -> outcome.completeExceptionally(new CompletionException(failure)));
            var _ = cancelled.thenRun(() -> {
                upstream.cancel();
                outcome.completeExceptionally(new SingleFlight.AbandonedException());
            });
            return outcome;
        }
    }
}
