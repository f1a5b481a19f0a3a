package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Version;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jspecify.annotations.Nullable;

/** One size of a product, with its stock. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Variant {
    @Id
    long id;

    @Version
    int version;

    String name = "";
    int stock;

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Product product;
}
