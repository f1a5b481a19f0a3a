package io.concordcache.annotations;

import io.smallrye.mutiny.Context;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.smallrye.mutiny.subscription.UniEmitter;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Presents each subscription to a {@code Uni} or {@code Multi} as a call that returns a stage. Loaded only if Mutiny is on the class path. */
final class MutinyResults {
    /** The caching of one subscription. */
    interface Interception {
        /** Returns a stage, as {@code subscribe} does. */
        @Nullable
        Object around(Invocation subscribe) throws Exception;
    }

    private MutinyResults() {}

    static Object uni(Invocation method, Interception interception) {
        return intercept(Uni.createFrom().<Object>deferred(() -> invokeUni(method)), interception);
    }

    /** The stage of a subscription lasts until the {@code Multi} terminates, which then waits for the interception. */
    @SuppressWarnings("FutureReturnValueIgnored") // an invocation returns its stage as an object
    static Object multi(Invocation method, Interception interception) {
        return Multi.createFrom().<Object>deferred(() -> {
            CompletableFuture<Boolean> mayStart = new CompletableFuture<>();
            CompletableFuture<Boolean> outcome = new CompletableFuture<>();
            CompletionStage<?> handled = Stages.of(() -> interception.around(() -> {
                mayStart.complete(true);
                return outcome;
            }));
            var _ = handled.exceptionally(failure -> {
                mayStart.completeExceptionally(failure);
                return null;
            });
            return Uni.createFrom()
                    .completionStage(mayStart.copy())
                    .onItem()
                    .<Object>transformToMulti(started -> invokeMulti(method))
                    .onTermination()
                    .call((failure, isCancelled) -> {
                        Uni<?> ended = Uni.createFrom().completionStage(handled);
                        if (failure == null && !isCancelled) {
                            outcome.complete(true);
                            return ended;
                        }
                        outcome.completeExceptionally(new CompletionException(
                                failure == null
                                        ? new SingleFlight.AbandonedException(new CancellationException())
                                        : failure));
                        return ended.onFailure().recoverWithNull();
                    });
        });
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
                outcome.completeExceptionally(new SingleFlight.AbandonedException(new CancellationException()));
            });
            return outcome;
        }
    }
}
