package io.concordcache.annotations;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A call of a method that returns a {@code Uni} or {@code Multi}, and may do its work before it returns. The locks that precede the method pass to the
 * first subscription. Later ones take their own. Thread-safe.
 */
final class EagerCall implements MutinyResults.Interception {
    /** How long the locks wait for the first subscriber. */
    private static final Executor UNSUBSCRIBED =
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Thread::startVirtualThread);

    private final Invocation method;
    private final MutinyResults.Interception interception;
    private final MutinyResults.Interception later;

    /** Whether the first locks have a subscriber, or are gone. */
    private final AtomicBoolean isClaimed = new AtomicBoolean();

    private final CompletableFuture<Boolean> hasReturned = new CompletableFuture<>();
    private final CompletableFuture<@Nullable Object> firstOutcome = new CompletableFuture<>();
    private final CompletableFuture<@Nullable Object> handled = new CompletableFuture<>();
    private volatile boolean hasRun;
    private volatile @Nullable Object returned;
    private volatile @Nullable Exception thrown;

    /** @param later for the subscriptions that take their own locks */
    EagerCall(Invocation method, MutinyResults.Interception interception, MutinyResults.Interception later) {
        this.later = later;
        this.method = method;
        this.interception = interception;
    }

    /** Locks the keys, and runs the method unless that fails. Returns before that only on an event loop. */
    void start() {
        Stages.relay(() -> interception.around(this::runLocked), Runnable::run, handled);
    }

    private CompletionStage<?> runLocked() throws Exception {
        var _ = result();
        hasReturned.complete(true);
        if (!isClaimed.get()) {
            UNSUBSCRIBED.execute(this::releaseUnlessClaimed);
        }
        return firstOutcome;
    }

    private void releaseUnlessClaimed() {
        if (isClaimed.compareAndSet(false, true)) {
            firstOutcome.completeExceptionally(new SingleFlight.AbandonedException());
        }
    }

    /** Runs a method that does not wait for locks. It may have done its work, so its key is then removed as after a cancellation. */
    @SuppressWarnings("FutureReturnValueIgnored") // an invocation returns its stage as an object
    void runUnlocked() {
        isClaimed.set(true);
        var _ = Stages.of(() -> {
            var _ = result();
            return null;
        });
        Stages.relay(
                () -> interception.around(() -> CompletableFuture.failedFuture(new SingleFlight.AbandonedException())),
                Runnable::run,
                handled);
    }

    /** Returns the exception of the method, if it has run and failed. */
    @Nullable
    Exception thrown() {
        return thrown;
    }

    /** Repeats the outcome of the method. Runs it if it has not run yet. */
    @Nullable
    Object result() throws Exception {
        if (thrown instanceof Exception failure) {
            throw failure;
        }
        try {
            if (!hasRun) {
                returned = method.proceed();
                hasRun = true;
            }
            return returned;
        } catch (Exception e) {
            thrown = e;
            throw e;
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // an invocation returns its stage as an object
    public @Nullable Object around(Invocation subscribe) throws Exception {
        if (!isClaimed.compareAndSet(false, true)) {
            return later.around(subscribe);
        }
        var _ = hasReturned.thenRun(() -> Stages.relay(subscribe, Runnable::run, firstOutcome));
        return handled;
    }
}
