package io.concordcache.examples.jakarta;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;

/** An element of a cached collection. */
@Entity
@Cacheable
public class City {
    @Id
    String name;

    @ManyToOne
    Country country;

    /** For JPA. */
    protected City() {}

    City(String name, Country country) {
        this.name = name;
        this.country = country;
    }
}
