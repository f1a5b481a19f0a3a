package io.concordcache.hibernate.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bounded waits for requests whose failure costs only a miss. */
public final class BestEffort {
    private static final Logger LOG = LoggerFactory.getLogger(BestEffort.class);
    private static final long TIMEOUT_MILLIS = 1_000;

    private BestEffort() {}

    /** Waits for a request to complete or fail. Returns false after a timeout. */
    public static boolean await(CompletableFuture<?> request) {
        return await(request, TIMEOUT_MILLIS);
    }

    /** The same with a timeout in milliseconds. */
    public static boolean await(CompletableFuture<?> request, long timeoutMillis) {
        try {
            var _ = request.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            LOG.debug("A load or a prefetch has failed", e);
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return true;
    }
}
