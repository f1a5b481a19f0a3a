package io.concordcache.hibernate.batch;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;

/** A catalog whose articles a job imports and changes. */
final class BatchEntities {
    static final Class<?>[] ALL = {Shelf.class, Article.class, Label.class};
    static final int SHELVES = 100;

    private BatchEntities() {}

    @Entity(name = "Shelf")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Shelf {
        @Id
        long id;

        String name = "shelf";

        @OneToMany(mappedBy = "shelf")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Article> articles;
    }

    @Entity(name = "Article")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Article {
        @Id
        Long id;

        String name;
        int stock;

        @ManyToOne(fetch = FetchType.LAZY)
        Shelf shelf;
    }

    /** Hibernate has other callbacks for natural ids and collections. */
    @Entity(name = "Label")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @NaturalIdCache
    static class Label {
        @Id
        long id;

        @NaturalId
        String code;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> colors = new HashSet<>();
    }

    static Shelf shelf(long id) {
        Shelf shelf = new Shelf();
        shelf.id = id;
        return shelf;
    }

    static Article article(long id, Shelf shelf) {
        Article article = new Article();
        article.id = id;
        article.name = "Article number " + id;
        article.shelf = shelf;
        return article;
    }

    static Label label(long id) {
        Label label = new Label();
        label.id = id;
        label.code = "L" + id;
        return label;
    }

    /** Does the work for each number of a range, with flush and clear. */
    static void inChunks(Session session, long from, long to, LongConsumer work) {
        for (long i = from; i < to; i++) {
            work.accept(i);
            if (i % 1_000 == 999 || i == to - 1) {
                session.flush();
                session.clear();
            }
        }
    }
}
