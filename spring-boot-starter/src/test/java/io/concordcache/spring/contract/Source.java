package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Waits.result;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The body of a cached method, which counts its calls. Thread-safe. */
final class Source implements Supplier<CompletableFuture<String>> {
    private final CompletableFuture<String> outcome;
    private final CompletableFuture<Thread> firstCaller = new CompletableFuture<>();
    private final AtomicInteger calls = new AtomicInteger();

    private Source(CompletableFuture<String> outcome) {
        this.outcome = outcome;
    }

    static Source of(@Nullable String value) {
        return new Source(completedFuture(value));
    }

    static Source failing(Exception failure) {
        return new Source(failedFuture(failure));
    }

    /** Has no result until {@link #complete}. */
    static Source pending() {
        return new Source(new CompletableFuture<>());
    }

    @Override
    public CompletableFuture<String> get() {
        calls.incrementAndGet();
        firstCaller.complete(Thread.currentThread());
        return outcome.copy();
    }

    void complete(String value) {
        outcome.complete(value);
    }

    /** Waits for the first call, and returns its thread. */
    Thread awaitCall() {
        return result(firstCaller);
    }

    int calls() {
        return calls.get();
    }
}
