package io.concordcache.faults.outage;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;

/** An entity in the second-level cache, whose amount only grows. */
@Entity
@Cacheable
public class Stock {
    @Id
    int id;

    @Version
    int version;

    long amount;
}
