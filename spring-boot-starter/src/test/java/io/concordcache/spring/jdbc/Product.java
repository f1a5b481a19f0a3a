package io.concordcache.spring.jdbc;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** An unversioned entity with a collection. */
@Entity(name = "Product")
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Product {
    @Id
    long id;

    int price;
    String name;

    @ElementCollection
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    Set<String> tags = new HashSet<>();
}
