package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.Entity;

/** A delivery address, without a reference to its customer. */
@Entity
class Address extends BaseEntity {
    String street = "";
}
