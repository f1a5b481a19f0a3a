package io.concordcache.hibernate;

import jakarta.persistence.Basic;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import java.util.function.Function;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** An entity with a title and a lazy text, which callers in another class loader can also read. */
@Entity
@Cacheable
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
public class Letter implements Function<String, String> {
    @Id
    long id;

    String title;

    @Basic(fetch = FetchType.LAZY)
    String text;

    public Letter() {}

    public Letter(long id, String title, String text) {
        this.id = id;
        this.title = title;
        this.text = text;
    }

    @Override
    public String apply(String attribute) {
        return attribute.equals("text") ? text : title;
    }
}
