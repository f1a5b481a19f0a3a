package io.concordcache.examples.jakarta;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import java.util.HashSet;
import java.util.Set;

/** An entity stored in the second-level cache. */
@Entity
@Cacheable
public class Country {
    @Id
    String code;

    String name;

    /** Cached by a property of the persistence unit, because JPA has no annotation for it. */
    @OneToMany(mappedBy = "country")
    Set<City> cities = new HashSet<>();

    /** For JPA. */
    protected Country() {}

    Country(String code, String name) {
        this.code = code;
        this.name = name;
    }
}
