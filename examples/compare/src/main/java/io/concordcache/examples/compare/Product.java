package io.concordcache.examples.compare;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Product {
    @Id
    long id;

    int price;

    @OneToMany(mappedBy = "product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    Set<Review> reviews = new HashSet<>();

    Product() {}

    Product(long id, int price) {
        this.id = id;
        this.price = price;
    }
}
