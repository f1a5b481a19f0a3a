package io.concordcache.examples.jakarta;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.BadRequestException;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;

/** Caches database rows with the JSR-107 annotations, in a cache that nothing declares. */
@ApplicationScoped
@CacheDefaults(cacheName = "prices")
public class Prices {
    @PersistenceContext
    EntityManager entities;

    @CacheResult
    public int price(String product) {
        return read(product);
    }

    @Transactional
    @CachePut
    public void writeAndPut(@CacheKey String product, @CacheValue int price) {
        write(product, price);
    }

    @Transactional
    @CacheRemove
    public void writeAndRemove(@CacheKey String product, int price) {
        write(product, price);
    }

    @Transactional
    @CacheRemoveAll
    public void writeAndClear(String product, int price) {
        write(product, price);
    }

    /** Reads the database, bypassing the cache. */
    public int read(String product) {
        return entities.find(Product.class, product).price;
    }

    /** Changes the database in the caller's transaction, bypassing the cache. A negative price fails after the flush. */
    public void write(String product, int price) {
        entities.find(Product.class, product).price = price;
        entities.flush();
        if (price < 0) {
            throw new BadRequestException("the price must not be negative");
        }
    }
}
