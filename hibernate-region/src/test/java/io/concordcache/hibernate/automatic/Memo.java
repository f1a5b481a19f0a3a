package io.concordcache.hibernate.automatic;

import jakarta.persistence.Basic;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;

/** An entity with a lazy attribute, which asks for no caching. */
@Entity
public class Memo {
    @Id
    long id = 1;

    @Basic(fetch = FetchType.LAZY)
    String text = "hello";
}
