package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jspecify.annotations.Nullable;

/** An article in the catalog. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Product {
    @Id
    long id;

    @Version
    int version;

    String name = "";
    String description = "";
    int price;

    @ManyToOne
    @Nullable
    Category category;

    @ManyToOne
    @Nullable
    Brand brand;

    @OneToMany(mappedBy = "product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    List<Variant> variants = new ArrayList<>();

    @OneToMany(mappedBy = "product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    List<Review> reviews = new ArrayList<>();
}
