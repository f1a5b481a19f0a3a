package io.concordcache.hibernate.database;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_ONLY;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Table;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.Subselect;
import org.hibernate.annotations.Synchronize;

/** Entities on the tables and views of {@link ViewContract}. */
final class ViewEntities {
    private ViewEntities() {}

    @Entity(name = "shelf")
    @Cache(usage = READ_WRITE)
    static class Shelf {
        @Id
        long id;

        String name;
    }

    @Entity(name = "book")
    @Cache(usage = READ_WRITE)
    static class Book {
        @Id
        long id = 3;

        String title = "c";
        int price = 4;
        long shelf = 1;
    }

    @Entity(name = "book")
    static class UncachedBook {
        @Id
        long id = 3;

        String title = "c";
        int price = 4;
        long shelf = 1;
    }

    /** Its table is unrelated to all views. */
    @Entity(name = "visitor")
    @Cache(usage = READ_WRITE)
    static class Visitor {
        @Id
        long id;

        int visits;
    }

    /** Is written through its view. */
    @Entity(name = "offer")
    @Cache(usage = READ_WRITE)
    static class Offer {
        @Id
        long id;

        int amount;
    }

    @Entity(name = "bargain")
    @Immutable
    @Cache(usage = READ_ONLY)
    @NaturalIdCache
    static class Bargain {
        @Id
        long id;

        @NaturalId
        String title;

        int price;
    }

    @Entity(name = "display")
    @Table(name = "shelf")
    @Cache(usage = READ_WRITE)
    static class Display {
        @Id
        long id;

        @OneToMany
        @JoinColumn(name = "shelf", insertable = false, updatable = false)
        @Cache(usage = READ_WRITE)
        Set<Bargain> bargains;

        @ManyToMany
        @JoinTable(
                name = "pick",
                joinColumns = @JoinColumn(name = "shelf"),
                inverseJoinColumns = @JoinColumn(name = "book"))
        @Cache(usage = READ_WRITE)
        Set<Bargain> picks;
    }

    /** Is neither cached nor declared immutable. */
    @Entity(name = "stock")
    static class Stock {
        @Id
        long id;

        long books;
    }

    /** No entity maps its view's table. */
    @Entity(name = "rating")
    @Immutable
    @Cache(usage = READ_ONLY)
    static class Rating {
        @Id
        long id;

        long reviews;
    }

    /** No entity maps the view in its formula. */
    @Entity(name = "valuation")
    @Table(name = "shelf")
    @Cache(usage = READ_WRITE)
    static class Valuation {
        @Id
        long id;

        @Formula("(select w.total from Worth w where w.id = id)")
        Long total;
    }

    @Entity(name = "appraisal")
    @Subselect("select w.id, w.total from Worth w")
    @Immutable
    @Cache(usage = READ_ONLY)
    static class Appraisal {
        @Id
        long id;

        long total;
    }

    /** Its view also reads the shelves. */
    @Entity(name = "listing")
    @Synchronize("book")
    @Immutable
    @Cache(usage = READ_ONLY)
    static class Listing {
        @Id
        long id;

        int price;
    }
}
