package io.concordcache.examples.shop;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** A customer of the shop. */
@Entity
@Cacheable
class Customer {
    @Id
    long id;

    String text = "";
}
