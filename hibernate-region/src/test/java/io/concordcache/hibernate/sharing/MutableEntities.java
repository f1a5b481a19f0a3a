package io.concordcache.hibernate.sharing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.Mutability;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.descriptor.java.MutableMutabilityPlan;

/** Entities with a mutable object in each place where a mapping allows one. */
final class MutableEntities {
    static final Class<?>[] ALL = {Document.class, Seat.class, Day.class, Gate.class, Bill.class, Memo.class};

    private MutableEntities() {}

    static Date date() {
        return new Date(1_000_000);
    }

    /** Hibernate does not copy it. */
    @Immutable
    static class Money implements Serializable {
        private static final long serialVersionUID = 1;

        int cents;

        Money(int cents) {
            this.cents = cents;
        }
    }

    static class MoneyConverter implements AttributeConverter<Money, Integer> {
        @Override
        public Integer convertToDatabaseColumn(Money money) {
            return money == null ? null : money.cents;
        }

        @Override
        public Money convertToEntityAttribute(Integer cents) {
            return cents == null ? null : new Money(cents);
        }
    }

    static class Picture {
        byte[] pixels;

        Picture(byte[] pixels) {
            this.pixels = pixels;
        }
    }

    /** Wraps the array that Hibernate has cached. */
    static class PictureConverter implements AttributeConverter<Picture, byte[]> {
        @Override
        public byte[] convertToDatabaseColumn(Picture picture) {
            return picture == null ? null : picture.pixels;
        }

        @Override
        public Picture convertToEntityAttribute(byte[] pixels) {
            return pixels == null ? null : new Picture(pixels);
        }
    }

    @Embeddable
    static class Term {
        Date begins = date();
        int weeks = 1;
    }

    @Entity(name = "Document")
    static class Document {
        @Id
        long id;

        String title = "draft";

        @JdbcTypeCode(SqlTypes.JSON)
        Map<String, Object> properties = new HashMap<>(Map.of("colors", new ArrayList<>(List.of("red"))));

        @JdbcTypeCode(SqlTypes.JSON)
        JsonNode outline = JsonNodeFactory.instance.objectNode().put("pages", 1);

        String[] tags = {"a", "b"};
        byte[] digest = {1};
        Term term = new Term();

        @Convert(converter = MoneyConverter.class)
        Money price = new Money(1);

        @Convert(converter = PictureConverter.class)
        Picture picture = new Picture(new byte[] {1});

        @ManyToOne
        Seat seat;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Term> terms = new ArrayList<>(List.of(new Term()));

        @ElementCollection
        @Convert(converter = MoneyConverter.class)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Money> payments = new ArrayList<>(List.of(new Money(1)));

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Map<Date, byte[]> scans = new HashMap<>(Map.of(date(), new byte[] {1}));

        @OneToMany
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Day> days = new ArrayList<>();
    }

    @Embeddable
    static class SeatId implements Serializable {
        private static final long serialVersionUID = 1;

        int place;

        static SeatId of(int place) {
            SeatId id = new SeatId();
            id.place = place;
            return id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof SeatId that && place == that.place;
        }

        @Override
        public int hashCode() {
            return place;
        }
    }

    @Entity(name = "Seat")
    @NaturalIdCache
    static class Seat {
        @EmbeddedId
        SeatId id;

        @NaturalId
        String code;

        int price;

        static Seat at(int place) {
            Seat seat = new Seat();
            seat.id = SeatId.of(place);
            seat.code = "seat " + place;
            return seat;
        }
    }

    @Entity(name = "Day")
    @Table(name = "Days")
    @NaturalIdCache
    static class Day {
        @Id
        Date id = date();

        @NaturalId
        byte[] code = {1};

        @Version
        Timestamp version;

        Calendar dawn = new Calendar.Builder().setInstant(date()).build();
    }

    /** Only deserialization can copy it. */
    @Immutable
    static class Counter implements Serializable {
        private static final long serialVersionUID = 1;

        int count;

        private Object readResolve() {
            return this;
        }
    }

    @Entity(name = "Gate")
    static class Gate {
        @Id
        long id;

        Counter visitors = new Counter();
    }

    static class ShallowPlan extends MutableMutabilityPlan<List<Money>> {
        private static final long serialVersionUID = 1;

        @Override
        protected List<Money> deepCopyNotNull(List<Money> fees) {
            return new ArrayList<>(fees);
        }
    }

    static class FeesConverter implements AttributeConverter<List<Money>, Integer> {
        @Override
        public Integer convertToDatabaseColumn(List<Money> fees) {
            return fees.get(0).cents;
        }

        @Override
        public List<Money> convertToEntityAttribute(Integer cents) {
            return new ArrayList<>(List.of(new Money(cents)));
        }
    }

    @Entity(name = "Bill")
    static class Bill {
        @Id
        long id;

        @Convert(converter = FeesConverter.class)
        @Mutability(ShallowPlan.class)
        List<Money> fees = new ArrayList<>(List.of(new Money(1)));
    }

    /** A commit caches it. */
    @Entity(name = "Memo")
    static class Memo {
        @Id
        long id;

        @Immutable
        byte[] seal = {1};

        byte[] body = {1};

        @PostLoad
        void decode() {
            body[0]++;
        }
    }
}
