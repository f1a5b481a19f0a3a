package io.concordcache.benchmarks.hibernate;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.Serializable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;

/** An entity with a JSON attribute of an ordinary class, all of whose fields Java serialization writes. */
@Entity(name = "Offer")
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Offer {
    public static class Terms implements Serializable {
        public String carrier = "post";
        public Set<String> countries = new HashSet<>(List.of("AT", "CH", "DE"));
    }

    @Id
    long id;

    @JdbcTypeCode(SqlTypes.JSON)
    Terms terms = new Terms();
}
