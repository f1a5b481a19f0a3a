package io.concordcache.hibernate.differential;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Column;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Date;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.ColumnTransformer;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.GeneratedColumn;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;

/** Entities with each kind of identifier and attribute. */
final class AttributeEntities {
    private AttributeEntities() {}

    @Embeddable
    record Address(String street, Integer house) {}

    @Embeddable
    record SeatId(Integer line, Integer place) implements Serializable {}

    @Entity(name = "Seat")
    @Cache(usage = READ_WRITE)
    static class Seat {
        @EmbeddedId
        SeatId id;

        int amount;
        Address address;
    }

    @Entity(name = "Account")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Account extends Row {
        @NaturalId(mutable = true)
        String code;

        @Version
        int version;
    }

    @Entity(name = "Branch")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Branch extends Row {
        @NaturalId(mutable = true)
        String code;

        @NaturalId(mutable = true)
        boolean abroad;
    }

    @Entity(name = "Draft")
    @Cache(usage = CacheConcurrencyStrategy.NONSTRICT_READ_WRITE)
    @DynamicUpdate
    static class Draft extends Row {
        String title;
        DayOfWeek due;
    }

    @Entity(name = "Meter")
    @Cache(usage = READ_WRITE)
    static class Meter extends Row {
        @GeneratedColumn("amount * 2")
        Integer doubled;
    }

    @Entity(name = "Price")
    @Cache(usage = READ_WRITE)
    static class Price extends Row {
        BigDecimal net;
    }

    @Entity(name = "Visit")
    @Cache(usage = READ_WRITE)
    static class Visit extends Row {
        Instant began;
    }

    @Entity(name = "Ticket")
    @Cache(usage = READ_WRITE)
    static class Ticket extends Row {
        @Column(updatable = false)
        String author;
    }

    @Entity(name = "Coupon")
    @Cache(usage = READ_WRITE)
    static class Coupon extends Row {
        @Column(insertable = false)
        @ColumnDefault("'new'")
        String state;
    }

    @Entity(name = "Voucher")
    @Cache(usage = READ_WRITE)
    @DynamicInsert
    static class Voucher extends Row {
        @ColumnDefault("'new'")
        String state;
    }

    @Entity(name = "Alias")
    @Cache(usage = READ_WRITE)
    static class Alias extends Row {
        @ColumnTransformer(write = "upper(?)")
        String name;
    }

    @Entity(name = "Invoice")
    @Cache(usage = READ_WRITE)
    static class Invoice extends Row {
        @Formula("amount + 1")
        Integer gross;

        @Formula("(select sum(c.amount) from Charge c where c.invoice_id = id)")
        Long total;
    }

    @Entity(name = "Charge")
    static class Charge extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Invoice invoice;
    }

    @Entity(name = "Scan")
    @Cache(usage = READ_WRITE)
    static class Scan extends Row {
        byte[] pixels;
        Date taken;
    }
}
