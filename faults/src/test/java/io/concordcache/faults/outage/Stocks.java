package io.concordcache.faults.outage;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;

/** The application's bean: it reads and changes an amount, either through Hibernate alone or behind a Spring cache. */
public class Stocks {
    private final EntityManager entities;

    public Stocks(EntityManagerFactory factory) {
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    }

    @Transactional
    public void create(int row) {
        Stock stock = new Stock();
        stock.id = row;
        entities.persist(stock);
    }

    @Transactional(readOnly = true)
    public long find(int row) {
        return entities.find(Stock.class, row).amount;
    }

    @Cacheable(cacheNames = "amounts", key = "#p0")
    public long cached(int row, Runnable onMiss) {
        onMiss.run();
        return entities.find(Stock.class, row).amount;
    }

    @Transactional
    public long add(int row) {
        return ++entities.find(Stock.class, row).amount;
    }

    @Transactional
    @CacheEvict("amounts")
    public long addAndEvict(int row) {
        return ++entities.find(Stock.class, row).amount;
    }
}
