package io.concordcache.examples.shop;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** A product; also represents all entity types that have no table of their own. */
@Entity
@Cacheable
class Product {
    @Id
    long id;

    String text = "";
}
