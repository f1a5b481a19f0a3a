package io.concordcache.benchmarks.hibernate;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jspecify.annotations.Nullable;

/** The root of a page. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
public class Article {
    @Id
    long id;

    String title = "";

    @ManyToOne
    @Nullable
    Author author;

    @OneToMany(mappedBy = "article")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    List<Comment> comments = new ArrayList<>();

    @ManyToMany
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    Set<Item> items = new HashSet<>();

    /** For Hibernate. */
    protected Article() {}

    Article(long id, Author author) {
        this.id = id;
        this.author = author;
        title = "article " + id;
    }
}
