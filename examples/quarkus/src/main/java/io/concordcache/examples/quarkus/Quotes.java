package io.concordcache.examples.quarkus;

import jakarta.enterprise.context.ApplicationScoped;
import java.math.BigDecimal;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;

/** A slow service, cached with the JSR-107 annotations. */
@ApplicationScoped
public class Quotes {
    private final AtomicInteger asked = new AtomicInteger();

    @CacheResult(cacheName = "quotes")
    public Quote quote(String item) {
        asked.incrementAndGet();
        return new Quote(item, new BigDecimal(item.length()));
    }

    @CacheRemove(cacheName = "quotes")
    public void forget(String item) {
        // the annotation removes the entry
    }

    /** Returns the number of calls that were not served from the cache. */
    public int asked() {
        return asked.get();
    }
}
