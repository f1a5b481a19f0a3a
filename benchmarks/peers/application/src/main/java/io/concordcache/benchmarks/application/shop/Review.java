package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jspecify.annotations.Nullable;

/** A customer's opinion of a product. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Review {
    @Id
    long id;

    String text = "";

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Product product;
}
