package io.concordcache.hibernate.contract;

import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PostRemove;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;

/** The entities of the contract tests, covering every kind of caching. */
final class Model {
    static final Class<?>[] CLASSES = {
        Author.class, Book.class, Comic.class, Currency.class, Remark.class, Stock.class, Plain.class
    };

    private Model() {}

    @Entity(name = "Author")
    @Cacheable
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Author {
        @Id
        long id;

        String name;

        @OneToMany(mappedBy = "author")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Book> books = new ArrayList<>();

        Author() {}

        Author(long id, String name) {
            this.id = id;
            this.name = name;
        }
    }

    @Entity(name = "Book")
    @Cacheable
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @NaturalIdCache
    static class Book {
        static final AtomicInteger REMOVED = new AtomicInteger();

        @Id
        long id;

        @Version
        int version;

        @NaturalId(mutable = true)
        String isbn;

        String title;

        @ManyToOne(fetch = FetchType.LAZY)
        Author author;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> tags = new ArrayList<>();

        @PostRemove
        void removed() {
            REMOVED.incrementAndGet();
        }

        Book() {}

        Book(long id, String title) {
            this.id = id;
            this.isbn = "isbn-" + id;
            this.title = title;
        }
    }

    @Entity(name = "Comic")
    static class Comic extends Book {
        String artist;

        Comic() {}

        Comic(long id, String title, String artist) {
            super(id, title);
            this.artist = artist;
        }
    }

    @Entity(name = "Currency")
    @Cacheable
    @Cache(usage = CacheConcurrencyStrategy.READ_ONLY)
    static class Currency {
        @Id
        String code;

        String name;

        Currency() {}

        Currency(String code, String name) {
            this.code = code;
            this.name = name;
        }
    }

    @Entity(name = "Remark")
    @Cacheable
    @Cache(usage = CacheConcurrencyStrategy.NONSTRICT_READ_WRITE)
    static class Remark {
        @Id
        long id;

        String text;

        Remark() {}

        Remark(long id, String text) {
            this.id = id;
            this.text = text;
        }
    }

    @Entity(name = "Stock")
    @Cacheable
    @Cache(usage = CacheConcurrencyStrategy.TRANSACTIONAL)
    static class Stock {
        @Id
        long id;

        int count;

        Stock() {}

        Stock(long id, int count) {
            this.id = id;
            this.count = count;
        }
    }

    /** Not cached. */
    @Entity(name = "Plain")
    static class Plain {
        @Id
        long id;

        String name;

        Plain() {}

        Plain(long id, String name) {
            this.id = id;
            this.name = name;
        }
    }
}
