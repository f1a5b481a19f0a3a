package io.concordcache.hibernate.differential;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.SecondaryTable;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.Subselect;
import org.hibernate.annotations.Synchronize;

/** Entities with each inheritance strategy, and other ways to map classes to tables. */
final class InheritanceEntities {
    private InheritanceEntities() {}

    @Entity(name = "Animal")
    @Cache(usage = READ_WRITE)
    static class Animal extends Row {}

    @Entity(name = "Cat")
    static class Cat extends Animal {
        Integer lives;
    }

    @Entity(name = "Dog")
    static class Dog extends Animal {
        @ManyToOne(fetch = FetchType.LAZY)
        Animal friend;

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<String> tricks = new HashSet<>();
    }

    @Entity(name = "Payment")
    @Cache(usage = READ_WRITE)
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Payment extends Row {
        @Version
        int version;
    }

    @Entity(name = "CardPayment")
    static class CardPayment extends Payment {
        String card;

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<String> codes = new HashSet<>();
    }

    @Entity(name = "CashPayment")
    static class CashPayment extends Payment {
        Integer coins;
    }

    @Entity(name = "Shape")
    @Cache(usage = READ_WRITE)
    @Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
    static class Shape extends Row {}

    @Entity(name = "Disc")
    static class Disc extends Shape {
        Integer radius;
    }

    @Entity(name = "Square")
    static class Square extends Shape {
        Integer side;
    }

    @Entity(name = "Profile")
    @Cache(usage = READ_WRITE)
    @SecondaryTable(name = "profile_detail")
    static class Profile extends Row {
        @Column(table = "profile_detail")
        String motto;
    }

    @Entity(name = "Article")
    @Cache(usage = READ_WRITE)
    @Table(name = "article")
    static class Article extends Row {
        String body;
    }

    @Entity(name = "ArticleSummary")
    @Cache(usage = READ_WRITE)
    @Table(name = "article")
    static class ArticleSummary extends Row {}

    @Entity(name = "ArticleView")
    @Cache(usage = READ_WRITE)
    @Immutable
    @Subselect("select id, 2 * amount as amount from article")
    @Synchronize("article")
    static class ArticleView extends Row {}
}
