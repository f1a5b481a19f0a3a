package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ManyToOne;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jspecify.annotations.Nullable;

/** A product in a cart. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = Shop.CART_REGION)
class CartLine extends BaseEntity {
    int quantity = 1;

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Cart cart;

    @ManyToOne
    @Nullable
    Product product;
}
