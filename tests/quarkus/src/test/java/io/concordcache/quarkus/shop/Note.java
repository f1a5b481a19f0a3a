package io.concordcache.quarkus.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** Only automatic caching caches it. */
@Entity
public class Note {
    @Id
    public long id = 1;

    public String text;
}
