package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** The parent of 100 parts. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Bundle {
    @Id
    long id;

    String name = "";

    @OneToMany(mappedBy = "bundle")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    List<Part> parts = new ArrayList<>();
}
