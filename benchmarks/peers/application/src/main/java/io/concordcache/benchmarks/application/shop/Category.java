package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** A group of products. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Category {
    @Id
    long id;

    String name = "";
}
