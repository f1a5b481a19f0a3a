package io.concordcache.examples.compare;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.jspecify.annotations.Nullable;

@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
class Review {
    @Id
    long id;

    @ManyToOne(fetch = FetchType.LAZY)
    @OnDelete(action = OnDeleteAction.CASCADE)
    @Nullable
    Product product;

    Review() {}

    Review(long id, Product product) {
        this.id = id;
        this.product = product;
    }
}
