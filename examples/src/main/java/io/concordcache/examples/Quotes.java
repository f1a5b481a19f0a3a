package io.concordcache.examples;

import io.concordcache.annotations.ComputeOnce;
import jakarta.enterprise.context.ApplicationScoped;
import java.math.BigDecimal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;

/** Caches the results of a service that takes 300 ms per call. */
@ApplicationScoped
@CacheDefaults(cacheName = "quotes")
public class Quotes {
    private static final long SLOW_MILLIS = 300;

    private final Map<String, BigDecimal> prices =
            new ConcurrentHashMap<>(Map.of("tea", new BigDecimal("3.10"), "milk", new BigDecimal("1.25")));
    private final AtomicInteger calls = new AtomicInteger();

    /** The price of an item. */
    public record Quote(String item, BigDecimal price) {}

    /** Thrown for an unknown item. */
    public static final class NotSoldException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NotSoldException(String item) {
            super(item + " is not sold here");
        }
    }

    // tag::annotations[]
    @CacheResult(cacheName = "quotes", exceptionCacheName = "quotes-not-sold")
    public Quote quote(String item) {
        return askTheSlowService(item);
    }
    // end::annotations[]

    /** Like {@link #quote}, but concurrent misses anywhere in the cluster call the service only once. */
    @CacheResult
    @ComputeOnce(scope = ComputeOnce.Scope.CLUSTER)
    public Quote quoteOnce(String item) {
        return askTheSlowService(item);
    }

    /** Updates the price and caches the quote. */
    @CachePut
    public void set(String item, @CacheValue Quote quote) {
        prices.put(item, quote.price());
    }

    /** Removes an item's cached quote. */
    @CacheRemove
    public void forget(String item) {}

    /** Removes all cached quotes. */
    @CacheRemoveAll
    public void forgetAll() {}

    /** Returns the number of calls to the slow service. */
    public int calls() {
        return calls.get();
    }

    private Quote askTheSlowService(String item) {
        calls.incrementAndGet();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SLOW_MILLIS);
        while (System.nanoTime() < end) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
        BigDecimal price = prices.get(item);
        if (price == null) {
            throw new NotSoldException(item);
        }
        return new Quote(item, price);
    }
}
