package io.concordcache.examples.shop;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The price of a product. */
@Entity
@Cacheable
class Price {
    @Id
    long id;

    String text = "";
}
