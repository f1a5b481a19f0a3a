package io.concordcache.benchmarks.hibernate;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jspecify.annotations.Nullable;

/** An element of a collection, with eager references. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
public class Comment {
    @Id
    long id;

    String text = "";

    @ManyToOne
    @Nullable
    Article article;

    @ManyToOne
    @Nullable
    Author author;

    /** For Hibernate. */
    protected Comment() {}

    Comment(long id, Article article, Author author) {
        this.id = id;
        this.article = article;
        this.author = author;
        text = "comment number " + id + " on " + article.title;
    }
}
