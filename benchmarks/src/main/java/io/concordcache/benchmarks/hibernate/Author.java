package io.concordcache.benchmarks.hibernate;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** The target of eager references. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
public class Author {
    @Id
    long id;

    String name = "";

    /** For Hibernate. */
    protected Author() {}

    Author(long id) {
        this.id = id;
        name = "author " + id;
    }
}
