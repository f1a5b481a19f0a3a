package io.concordcache.jcache.async;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The result of a call, or a stage that depends on it. Reports when a thread is kept waiting for it. */
final class CallFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    private static final long BRIEF_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Waiters waiters;

    /** @param waiters is told of each wait that is not brief */
    CallFuture(Waiters waiters) {
        this.waiters = waiters;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new CallFuture<>(waiters);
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
            var _ = super.get(BRIEF_NANOS, TimeUnit.NANOSECONDS);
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
