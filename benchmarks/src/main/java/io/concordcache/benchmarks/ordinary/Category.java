package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.Entity;
import jakarta.persistence.ManyToMany;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** A section of the catalog. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = Shop.CATALOG_REGION)
class Category extends BaseEntity {
    String name = "";

    @ManyToMany(mappedBy = "categories")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = Shop.CATALOG_REGION)
    Set<Product> products = new HashSet<>();
}
