package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ManyToOne;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.jspecify.annotations.Nullable;

/** A rating of a product. */
@Entity
class Review extends BaseEntity {
    int stars;

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    @OnDelete(action = OnDeleteAction.CASCADE)
    Product product;

    /** Sets only the owning side, as code that saves a child through its own repository does. */
    static Review of(Product product, int stars) {
        Review review = new Review();
        review.product = product;
        review.stars = stars;
        return review;
    }
}
