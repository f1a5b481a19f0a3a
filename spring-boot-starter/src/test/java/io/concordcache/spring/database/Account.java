package io.concordcache.spring.database;

import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** An unversioned entity with a collection. */
@Entity(name = "Account")
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Account {
    @Id
    long id;

    int balance;
    String name;

    @ElementCollection
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    Set<String> tags = new HashSet<>();

    /** A versioned entity that an update evicts, because it has a column that is not written. */
    @Entity(name = "Card")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Card {
        @Id
        long id;

        @Version
        int version;

        int balance;

        @Column(updatable = false)
        String issuer;
    }
}
