package io.concordcache.quarkus.shop;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

@Entity
@Cacheable
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "products")
public class Product {
    /** An application class in cached values, which a live reload replaces. */
    public enum Size {
        SMALL
    }

    @Id
    public long id = 1;

    public String name;
    public Size size = Size.SMALL;

    String label() {
        return name + " " + size;
    }
}
