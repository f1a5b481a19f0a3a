package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import org.jspecify.annotations.Nullable;

/** An order of one variant. */
@Entity
class Purchase {
    @Id
    @GeneratedValue
    long id;

    int price;

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Customer customer;

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Variant variant;
}
