package io.concordcache.raft.store.adapter;

import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits for the outcomes of {@link CacheStore#submit submitted} commands.
 */
public final class Answers {
    /** Extra wait beyond the operation timeout, so that the store's own timeout error arrives first. */
    private static final long GRACE_MILLIS = 400;

    private Answers() {}

    /** Waits for the outcomes and returns them. A {@link StoreException} is rethrown with the caller's stack trace. */
    public static List<Outcome> await(CompletableFuture<List<Outcome>> future, Duration operationTimeout) {
        try {
            return future.get(operationTimeout.toMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StoreException failure) {
                throw rethrown(failure);
            }
            throw new OutcomeUnknownException("the store failed: " + e.getCause(), e.getCause());
        } catch (TimeoutException e) {
            throw new OutcomeUnknownException(
                    "no response within " + operationTimeout.toMillis()
                            + " ms; the write may or may not have been applied",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("interrupted; the write may or may not have been applied", e);
        }
    }

    /** Wraps an unavailable or unknown-outcome failure in one of the same type, to add the caller's stack trace. */
    public static StoreException rethrown(StoreException failure) {
        if (failure instanceof StoreUnavailableException) {
            return new StoreUnavailableException(String.valueOf(failure.getMessage()), failure);
        }
        if (failure instanceof OutcomeUnknownException) {
            return new OutcomeUnknownException(String.valueOf(failure.getMessage()), failure);
        }
        return failure;
    }
}
