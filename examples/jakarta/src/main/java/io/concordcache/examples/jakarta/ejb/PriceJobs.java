package io.concordcache.examples.jakarta.ejb;

import io.concordcache.examples.jakarta.Prices;
import jakarta.ejb.AsyncResult;
import jakarta.ejb.Asynchronous;
import jakarta.ejb.Stateless;
import jakarta.inject.Inject;
import java.util.concurrent.Future;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;

/** Reads and changes prices asynchronously, in container-managed transactions. */
@Stateless
@Asynchronous
@CacheDefaults(cacheName = "prices")
public class PriceJobs {
    @Inject
    Prices prices;

    @CacheResult
    public Future<Integer> price(String product) {
        return new AsyncResult<>(prices.read(product));
    }

    @CacheRemove
    public Future<Integer> update(@CacheKey String product, int price) {
        prices.write(product, price);
        return new AsyncResult<>(price);
    }
}
