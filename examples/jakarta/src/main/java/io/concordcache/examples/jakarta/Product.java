package io.concordcache.examples.jakarta;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** An entity that is not in the second-level cache; {@link Prices} caches its price. */
@Entity
public class Product {
    @Id
    String name;

    int price;

    /** For JPA. */
    protected Product() {}
}
