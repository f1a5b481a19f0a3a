package io.concordcache.spring.jdbc;

import jakarta.persistence.CollectionTable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.Table;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** An unversioned entity with a collection. Its name is unique, because some tests scan all packages. */
@Entity(name = "Article")
@Table(name = "product")
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Product {
    @Id
    long id;

    int price;
    String name;

    @ElementCollection
    @CollectionTable(name = "product_tags", joinColumns = @JoinColumn(name = "product_id"))
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    Set<String> tags = new HashSet<>();
}
