package io.concordcache.quarkus.shop;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.Immutable;

/** Quarkus' own cache holds such an entity by reference. */
@Entity
@Cacheable
@Immutable
public class Currency {
    @Id
    public String code = "EUR";

    public String name = "euro";
}
