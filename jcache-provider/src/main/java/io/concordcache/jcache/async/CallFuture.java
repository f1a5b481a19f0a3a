package io.concordcache.jcache.async;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The result of a call, or a stage that depends on it. Reports when a thread is kept waiting for it, and which code depends on it. */
final class CallFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    private static final long BRIEF_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Waiters waiters;
    private final CallKind kind;

    /** @param waiters is told of each wait that is not brief */
    CallFuture(Waiters waiters, CallKind kind) {
        this.waiters = waiters;
        this.kind = kind;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new CallFuture<>(waiters, kind);
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> stage) {
        return super.thenApply(kind.addCode(stage));
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> stage) {
        return super.thenAccept(kind.addCode(stage));
    }

    @Override
    public CompletableFuture<Void> thenRun(Runnable stage) {
        return super.thenRun(kind.addCode(stage));
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> stage) {
        return super.thenCompose(kind.addCode(stage));
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> stage) {
        return super.handle(kind.addCode(stage));
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> stage) {
        return super.whenComplete(kind.addCode(stage));
    }

    @Override
    public T join() {
        waitBriefly();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        waitBriefly();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        long nanos = unit.toNanos(timeout);
        if (nanos > BRIEF_NANOS) {
            waitBriefly();
            nanos -= BRIEF_NANOS;
        }
        return super.get(nanos, TimeUnit.NANOSECONDS);
    }

    private void waitBriefly() {
        try {
            var unused = super.get(BRIEF_NANOS, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | CancellationException e) {
            // the caller's own wait reports it
        } catch (TimeoutException e) {
            waiters.addCurrentThread();
        } catch (InterruptedException e) {
            waiters.addCurrentThread();
            Thread.currentThread().interrupt();
        }
    }
}
