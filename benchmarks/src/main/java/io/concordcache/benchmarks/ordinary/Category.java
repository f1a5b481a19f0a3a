package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.Entity;
import jakarta.persistence.ManyToMany;
import java.util.HashSet;
import java.util.Set;

/** A section of the catalog. */
@Entity
class Category extends BaseEntity {
    String name = "";

    @ManyToMany(mappedBy = "categories")
    Set<Product> products = new HashSet<>();
}
