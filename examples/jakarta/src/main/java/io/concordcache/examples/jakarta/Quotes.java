package io.concordcache.examples.jakarta;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.Date;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;

/** A slow service, cached with the JSR-107 annotations. No code creates its caches. */
@ApplicationScoped
public class Quotes {
    @CacheResult(cacheName = "quotes")
    public Quote forItem(String item) {
        return Quote.of(item);
    }

    @CacheResult(cacheName = "baskets")
    public Quote forBasket(Basket basket) {
        return Quote.of(basket.toString());
    }

    @CacheResult
    public Quote forDelivery(Date time) {
        return Quote.of(time.toInstant().toString());
    }

    @CacheRemove(cacheName = "quotes")
    public void forgetItem(String item) {
        // the annotation removes the entry
    }

    @CacheRemove(cacheName = "baskets")
    public void forgetBasket(Basket basket) {
        // the annotation removes the entry
    }
}
