package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.Entity;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** A delivery address, without a reference to its customer. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = Shop.CUSTOMER_REGION)
class Address extends BaseEntity {
    String street = "";
}
