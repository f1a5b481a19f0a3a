package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** A buyer. */
@Entity
class Customer {
    @Id
    long id;

    String name = "";
}
