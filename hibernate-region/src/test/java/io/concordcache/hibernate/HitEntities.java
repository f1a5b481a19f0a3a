package io.concordcache.hibernate;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToOne;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.sql.Clob;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CreationTimestamp;
import org.hibernate.annotations.DiscriminatorFormula;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.type.SqlTypes;

/** Mappings that Hibernate's own cache strategies get wrong. A new instance is a valid row, and prints its state. */
final class HitEntities {
    private HitEntities() {}

    record Code(String text) {}

    @Immutable
    public static class CodeConverter implements AttributeConverter<Code, String> {
        @Override
        public String convertToDatabaseColumn(Code code) {
            return code == null ? null : code.text;
        }

        @Override
        public Code convertToEntityAttribute(String text) {
            return new Code(text);
        }
    }

    @Entity(name = "Coded")
    @Cache(usage = READ_WRITE)
    static class Coded {
        @Id
        long id;

        @Convert(converter = CodeConverter.class)
        Code code = new Code("c");

        @Override
        public String toString() {
            return String.valueOf(code);
        }
    }

    @Entity(name = "CodeList")
    @Cache(usage = READ_WRITE)
    static class CodeList {
        @Id
        long id;

        @ElementCollection
        @Convert(converter = CodeConverter.class)
        @Cache(usage = READ_WRITE)
        List<Code> codes = new ArrayList<>(List.of(new Code("c")));

        @Override
        public String toString() {
            return String.valueOf(codes);
        }
    }

    @Entity(name = "Scan")
    @Cache(usage = READ_WRITE)
    static class Scan {
        @Id
        long id;

        Clob body;
    }

    @Embeddable
    static class Contact {
        String mail;

        @ElementCollection
        Set<String> phones;
    }

    @Entity(name = "Guest")
    @Cache(usage = READ_WRITE)
    static class Guest {
        @Id
        long id;

        Contact contact;

        @Override
        public String toString() {
            return String.valueOf(contact != null);
        }
    }

    @Entity(name = "Alarm")
    @Cache(usage = READ_WRITE)
    static class Alarm {
        @Id
        long id;

        OffsetTime rings = OffsetTime.parse("08:00:00.123456789+02:00");

        @Override
        public String toString() {
            return String.valueOf(rings);
        }
    }

    @Entity(name = "Gauge")
    @Cache(usage = READ_WRITE)
    static class Gauge {
        @Id
        long id;

        @Column(precision = 10)
        double reading = 20.12;

        @Override
        public String toString() {
            return String.valueOf(reading);
        }
    }

    @Entity(name = "Vehicle")
    @Cache(usage = READ_WRITE)
    @DiscriminatorFormula("case when wheels = 2 then 'Bike' else 'Vehicle' end")
    static class Vehicle {
        @Id
        long id;

        int wheels = 2;

        @Override
        public String toString() {
            return String.valueOf(getClass());
        }
    }

    @Entity(name = "Bike")
    static class Bike extends Vehicle {}

    @Embeddable
    static class Size {
        int width = 3;
    }

    @Entity(name = "Parcel")
    @Cache(usage = READ_WRITE)
    static class Parcel {
        @Id
        long id;

        @JdbcTypeCode(SqlTypes.JSON)
        Size size = new Size();

        @Override
        public String toString() {
            return String.valueOf(size.width);
        }
    }

    @Entity(name = "Holder")
    @Cache(usage = READ_WRITE)
    static class Holder {
        @Id
        long id;

        @Column(unique = true)
        long serial = 7;

        @OneToOne(mappedBy = "holder", cascade = CascadeType.ALL)
        Card card = new Card();

        Holder() {
            card.holder = this;
        }

        @Override
        public String toString() {
            return String.valueOf(card != null);
        }
    }

    @Entity(name = "Card")
    @Cache(usage = READ_WRITE)
    static class Card {
        @Id
        long id;

        @OneToOne
        @JoinColumn(referencedColumnName = "serial")
        Holder holder;
    }

    @Entity(name = "Town")
    @Cache(usage = READ_WRITE)
    @BatchSize(size = 4)
    static class Town {
        @Id
        long id;

        String name;
    }

    @Entity(name = "Mayor")
    @Cache(usage = READ_WRITE)
    static class Mayor {
        @Id
        long id;

        long townId = 9;

        @ManyToOne
        @Fetch(FetchMode.SELECT)
        @NotFound(action = NotFoundAction.IGNORE)
        @JoinColumn(name = "townId", insertable = false, updatable = false)
        Town town;

        @Override
        public String toString() {
            return String.valueOf(town != null);
        }
    }

    @Entity(name = "Ranked")
    @Cache(usage = READ_WRITE)
    static class Ranked {
        @Id
        long id;

        @Formula("row_number() over (order by id)")
        int place;
    }

    @Entity(name = "Charter")
    @Cache(usage = READ_WRITE)
    @Immutable
    static class Charter {
        @Id
        long id;

        @Version
        int version;

        @ElementCollection
        Set<String> signers = new HashSet<>();
    }

    @Entity(name = "Note")
    @Cache(usage = READ_WRITE)
    @DynamicUpdate
    static class Note {
        @Id
        long id;

        @Version
        int version;

        String title = "old";
        String body = "old";

        @CreationTimestamp
        @Column(updatable = false)
        LocalDateTime created;

        @ElementCollection
        Set<String> marks = new HashSet<>();
    }

    @Entity(name = "Stamp")
    @Cache(usage = READ_WRITE)
    static class Stamp {
        @Id
        long id;

        Date printed = new Date(1_000_000);

        @Convert(converter = MillisConverter.class)
        Date sold = new Date(1_000_000);
    }

    @Immutable
    public static class MillisConverter implements AttributeConverter<Date, Long> {
        @Override
        public Long convertToDatabaseColumn(Date date) {
            return date.getTime();
        }

        @Override
        public Date convertToEntityAttribute(Long millis) {
            return new Date(millis);
        }
    }

    @Entity(name = "Asset")
    @Cache(usage = READ_WRITE)
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Asset {
        @Id
        long id;

        int price;
    }

    @Entity(name = "House")
    static class House extends Asset {
        int rooms;
    }

    @Entity(name = "ByCalendar")
    @Cache(usage = READ_WRITE)
    static class ByCalendar {
        @Id
        Calendar id = GregorianCalendar.from(ZonedDateTime.parse("2020-01-01T10:00+01:00[Europe/Paris]"));
    }

    @Entity(name = "ByZonedTime")
    @Cache(usage = READ_WRITE)
    static class ByZonedTime {
        @Id
        ZonedDateTime id = ZonedDateTime.parse("2020-01-01T10:00+01:00[Europe/Paris]");
    }

    @Entity(name = "ByDate")
    @Cache(usage = READ_WRITE)
    static class ByDate {
        @Id
        Date id = new Date(1_000_000);
    }

    @Embeddable
    record DatedKey(int serial, Date issued) implements Serializable {}

    @Entity(name = "ByDatedKey")
    @Cache(usage = READ_WRITE)
    static class ByDatedKey {
        @EmbeddedId
        DatedKey id = new DatedKey(1, new Date(1_000_000));
    }

    @Entity(name = "Lap")
    @Cache(usage = READ_WRITE)
    static class Lap {
        @Id
        long id;

        @Column(columnDefinition = "time(6)")
        LocalTime moment = LocalTime.parse("01:02:03.123456");

        @Override
        public String toString() {
            return String.valueOf(moment);
        }
    }

    @Entity(name = "Reform")
    @Cache(usage = READ_WRITE)
    static class Reform {
        @Id
        long id;

        LocalDate moment = LocalDate.parse("1582-10-10");

        @Override
        public String toString() {
            return String.valueOf(moment);
        }
    }

    @Entity(name = "Driver")
    @Cache(usage = READ_WRITE)
    static class Driver {
        @Id
        long id;

        @OneToOne(mappedBy = "driver")
        Licence licence;
    }

    @Entity(name = "Licence")
    @Cache(usage = READ_WRITE)
    static class Licence {
        @Id
        @OneToOne
        Driver driver;

        String grade;
    }

    @Entity(name = "Slot")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Slot {
        @Id
        long id;

        @NaturalId
        LocalDateTime begins = LocalDateTime.parse("2020-01-01T10:00:00.123456789");
    }
}
