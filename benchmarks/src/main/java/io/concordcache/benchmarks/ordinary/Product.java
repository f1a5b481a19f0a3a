package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.Entity;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** An article in the catalog. */
@Entity
class Product extends BaseEntity {
    String name = "";
    BigDecimal price = BigDecimal.ZERO;

    @ManyToMany
    Set<Category> categories = new HashSet<>();

    @OneToMany(mappedBy = "product")
    @OrderBy("stars desc, id")
    List<Review> reviews = new ArrayList<>();

    void addTo(Category category) {
        categories.add(category);
        category.products.add(this);
    }

    void removeFrom(Category category) {
        categories.remove(category);
        category.products.remove(this);
    }

    @Override
    public String toString() {
        return name + " at " + price;
    }
}
