package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jspecify.annotations.Nullable;

/** An entity with an assigned id and no version. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Part {
    @Id
    @Nullable
    Long id;

    String name = "";

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Bundle bundle;
}
