package io.concordcache.hibernate.differential;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SoftDelete;
import org.hibernate.annotations.TenantId;

/** Entities with rows that some sessions do not see. */
final class VisibilityEntities {
    private VisibilityEntities() {}

    @Entity(name = "Album")
    @Cache(usage = READ_WRITE)
    static class Album extends Row {
        @OneToMany(mappedBy = "album")
        @Cache(usage = READ_WRITE)
        Set<Photo> photos = new HashSet<>();

        @ManyToMany
        @JoinTable(name = "cover")
        @Cache(usage = READ_WRITE)
        Set<Photo> covers = new HashSet<>();

        @ElementCollection
        @SoftDelete
        @Cache(usage = READ_WRITE)
        Set<String> captions = new HashSet<>();
    }

    @Entity(name = "Photo")
    @Cache(usage = READ_WRITE)
    @SoftDelete
    static class Photo extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Album album;
    }

    @Entity(name = "Shop")
    @Cache(usage = READ_WRITE)
    static class Shop extends Row {
        @OneToMany(mappedBy = "shop")
        @Cache(usage = READ_WRITE)
        Set<Offer> offers = new HashSet<>();

        @OneToMany(mappedBy = "shop")
        @SQLRestriction("amount > 2")
        @Cache(usage = READ_WRITE)
        Set<Offer> largeOffers = new HashSet<>();
    }

    @Entity(name = "Offer")
    @Cache(usage = READ_WRITE)
    @SQLRestriction("amount > 0")
    static class Offer extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Shop shop;
    }

    @Entity(name = "Wish")
    @Cache(usage = READ_WRITE)
    static class Wish extends Row {
        @ManyToOne
        Offer offer;

        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        Shop shop;
    }

    @Entity(name = "Frame")
    @Cache(usage = READ_WRITE)
    static class Frame extends Row {
        @ManyToOne
        Photo photo;
    }

    @Entity(name = "Inbox")
    @Cache(usage = READ_WRITE)
    @FilterDef(
            name = "atLeast",
            parameters = @ParamDef(name = "bound", type = Integer.class),
            defaultCondition = "amount >= :bound")
    static class Inbox extends Row {
        @OneToMany(mappedBy = "inbox")
        @Filter(name = "atLeast")
        @Cache(usage = READ_WRITE)
        Set<Mail> mails = new HashSet<>();
    }

    @Entity(name = "Mail")
    @Cache(usage = READ_WRITE)
    @Filter(name = "atLeast")
    static class Mail extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Inbox inbox;
    }

    @Entity(name = "Secret")
    @Cache(usage = READ_WRITE)
    @FilterDef(
            name = "atMost",
            parameters = @ParamDef(name = "bound", type = Integer.class),
            defaultCondition = "amount <= :bound",
            applyToLoadByKey = true)
    @Filter(name = "atMost")
    static class Secret extends Row {}

    @Entity(name = "Tariff")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Tariff extends Row {
        @NaturalId(mutable = true)
        String code;

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<String> features = new HashSet<>();
    }

    @Entity(name = "Contract")
    @Cache(usage = READ_WRITE)
    static class Contract extends Row {
        @TenantId
        String tenant;

        @ManyToOne(fetch = FetchType.LAZY)
        Tariff tariff;

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<String> terms = new HashSet<>();
    }
}
