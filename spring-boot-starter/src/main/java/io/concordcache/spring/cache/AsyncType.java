package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import reactor.util.context.ContextView;

/** How a method delivers an asynchronous result, and how that result passes through Spring's interceptor. Immutable. */
interface AsyncType {
    /** How Spring has looked for a cached result, which decides what it accepts from the method. */
    enum Lookup {
        /** It had the answer at once, or did not look. */
        IMMEDIATE,
        /** It has a future of the answer, and calls the method from a pipeline. */
        DEFERRED,
        /** It has passed the method as a loader, for {@code sync = true}. */
        SYNCHRONIZED
    }

    /** The cache writes that a result waits for. */
    interface PendingWrites {
        /** Returns whether a write was queued or has failed. */
        boolean hasQueued();

        /** Returns whether the call may hold locks, which its result must release. */
        boolean changesCaches();

        /** Counts a subscription or a pending future, during which the call's keys stay locked. */
        Work beginWork();

        /** Makes the call's locks and loads wait for the transaction of a subscriber, if it has one. Follows {@link #beginWork}. */
        void join(ContextView subscriber);

        /** Completes after the writes so far, or with their first failure. */
        CompletableFuture<Void> drain();
    }

    /** One run of the work behind a result. Only the first report of its end counts. */
    interface Work {
        /** Completes when the keys are locked. */
        CompletableFuture<Void> locked();

        /** Reports the end, with its failure if there is one. */
        void end(@Nullable Throwable failure);

        void cancel();
    }

    /** Returns whether the method is a suspending function, for which Spring makes blocking lookups. */
    default boolean isSuspending() {
        return false;
    }

    /** Returns a method whose return type Spring must assume for a lookup on this thread; null for the method's own. */
    default @Nullable Method lookupSignature() {
        return null;
    }

    /** Returns a result of the method that continues with the one in the future; empty if that is null. */
    Object flatten(CompletableFuture<?> result);

    /** Converts the method's result to what Spring accepts after this lookup. */
    @Nullable
    Object forSpring(@Nullable Object result, Lookup lookup);

    /** Converts Spring's result to a result of the method that completes after the writes. */
    @Nullable
    Object forCaller(@Nullable Object result, Lookup lookup, PendingWrites writes);
}
