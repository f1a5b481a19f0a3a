package io.concordcache.hibernate.change;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.time.LocalDate;
import java.util.List;
import java.util.UUID;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.annotations.Subselect;
import org.hibernate.annotations.Synchronize;
import org.hibernate.annotations.TenantId;
import org.hibernate.annotations.View;

/** The entities of the tests. */
final class Shop {
    static final Class<?>[] CATALOG = {Category.class, Product.class};

    private Shop() {}

    @MappedSuperclass
    static class Named {
        String name;

        @Override
        public String toString() {
            return name;
        }
    }

    @Entity(name = "Category")
    @Cacheable
    static class Category extends Named {
        @Id
        long id;

        @OneToMany(mappedBy = "category")
        @OrderBy("id")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Product> products;
    }

    @Entity(name = "Product")
    @Cacheable
    @NaturalIdCache
    static class Product extends Named {
        @Id
        long id;

        @NaturalId(mutable = true)
        String code;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Category category;
    }

    /** Another application's view of the products. */
    @Entity(name = "Article")
    @Table(name = "Product")
    @Cacheable
    static class Article extends Named {
        @Id
        String code;
    }

    @Entity(name = "Offer")
    @Cacheable
    @Synchronize("Product")
    static class Offer extends Named {
        @Id
        long id;
    }

    @Entity(name = "Coupon")
    @Cacheable
    static class Coupon extends Named {
        @Id
        long id;

        @Version
        Integer version;
    }

    @Entity(name = "Receipt")
    @Cacheable
    static class Receipt extends Named {
        @Id
        @GeneratedValue
        Long id;
    }

    @Entity(name = "Ticket")
    @Cacheable
    static class Ticket extends Named {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;
    }

    @Entity(name = "Token")
    @Cacheable
    @Table(name = "`User's %s; $body$ ü`")
    static class Token extends Named {
        @Id
        @Column(name = "`Order 'Id`")
        UUID id;
    }

    @Embeddable
    record Place(String zone, int aisle) implements Serializable {}

    @Entity(name = "Bin")
    @Cacheable
    static class Bin extends Named {
        @EmbeddedId
        Place id;
    }

    @Entity(name = "Shelf")
    @Cacheable
    @NaturalIdCache
    static class Shelf extends Named {
        @Id
        long id;

        @NaturalId
        @ManyToOne(fetch = FetchType.LAZY)
        Category category;

        @NaturalId
        Place place;

        @NaturalId
        int height;
    }

    @Entity(name = "Holiday")
    @Cacheable
    static class Holiday extends Named {
        @Id
        LocalDate id;
    }

    @Entity(name = "Country")
    @Cacheable
    static class Country extends Named {
        @Id
        @Column(columnDefinition = "char(5)")
        String id;
    }

    @Entity(name = "Note")
    @Cacheable
    static class Note extends Named {
        @Id
        long id;

        @TenantId
        String tenant;
    }

    @Entity(name = "Stock")
    @Immutable
    @Subselect("select id, name from Product")
    static class Stock extends Named {
        @Id
        long id;
    }

    @Entity(name = "Listing")
    @Immutable
    @View(query = "select id, name from Product")
    static class Listing extends Named {
        @Id
        long id;
    }

    @Entity(name = "Label")
    @Cacheable
    static class Label {
        @Id
        long id;

        @Formula("(select max(l.name) from Listing l)")
        String last;
    }

    @Entity(name = "Review")
    @Cacheable
    static class Review {
        @Id
        long id;

        @ManyToOne
        @JoinColumn(name = "code", referencedColumnName = "code")
        Product product;
    }

    @Entity(name = "RatedReview")
    @Synchronize("rating")
    static class RatedReview extends Review {
        @Formula("(select r.stars from rating r)")
        int stars;
    }
}
