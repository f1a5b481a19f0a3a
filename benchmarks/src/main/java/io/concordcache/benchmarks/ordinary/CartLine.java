package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ManyToOne;
import org.jspecify.annotations.Nullable;

/** A product in a cart. */
@Entity
class CartLine extends BaseEntity {
    int quantity = 1;

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Cart cart;

    @ManyToOne
    @Nullable
    Product product;
}
