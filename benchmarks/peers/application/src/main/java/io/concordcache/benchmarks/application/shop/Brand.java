package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** The maker of a product. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Brand {
    @Id
    long id;

    String name = "";
}
