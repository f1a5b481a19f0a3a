package io.concordcache.hibernate.verify;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.SecondaryTable;
import java.io.Serializable;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.ColumnTransformer;
import org.hibernate.annotations.Generated;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.TimeZoneStorage;
import org.hibernate.annotations.TimeZoneStorageType;
import org.hibernate.annotations.UpdateTimestamp;
import org.hibernate.type.SqlTypes;

/** Entities with columns that do not return what was written, and with each way to spread an entity over tables. */
final class Specimens {
    static final Class<?>[] ENTITIES = {
        Specimen.class, Bin.class, Animal.class, Dog.class, Shape.class, Circle.class, Poster.class
    };

    private Specimens() {}

    /** Never writes a value in the same way twice, like encryption. */
    static final class Salting implements AttributeConverter<String, String> {
        @Override
        public String convertToDatabaseColumn(String value) {
            return value == null ? null : UUID.randomUUID() + ":" + value;
        }

        @Override
        public String convertToEntityAttribute(String column) {
            return column == null ? null : column.substring(column.indexOf(':') + 1);
        }
    }

    /** Has no {@code equals}. */
    static final class Opaque implements Serializable {
        private static final long serialVersionUID = 1;

        String text;
    }

    static final class OpaqueText implements AttributeConverter<Opaque, String> {
        @Override
        public String convertToDatabaseColumn(Opaque value) {
            return value == null ? null : value.text;
        }

        @Override
        public Opaque convertToEntityAttribute(String column) {
            Opaque value = new Opaque();
            value.text = column;
            return value;
        }
    }

    @Embeddable
    static class Size {
        @Column(precision = 8, scale = 1)
        BigDecimal width;

        Integer depth;
    }

    @Embeddable
    static class Label {
        String caption;
        Double ratio;
    }

    @Entity(name = "Specimen")
    @Cacheable
    @SecondaryTable(name = "SpecimenNote")
    static class Specimen {
        @Id
        long id;

        int edits;

        @Column(columnDefinition = "timestamp(0)")
        LocalDateTime seen;

        Instant stamped;
        Date legacy;
        LocalTime daily;
        Duration pause;
        OffsetDateTime zoned;

        @TimeZoneStorage(TimeZoneStorageType.COLUMN)
        OffsetDateTime split;

        @Column(precision = 10, scale = 2)
        BigDecimal amount;

        @Column(columnDefinition = "char(8)")
        String padded;

        @Column(columnDefinition = "real")
        Double narrowed;

        float single;

        @Lob
        String essay;

        @Lob
        byte[] image;

        String[] tags;

        @Enumerated(EnumType.STRING)
        Thread.State phase;

        @JdbcTypeCode(SqlTypes.JSON)
        Map<String, Object> document;

        @Convert(converter = Salting.class)
        String secret;

        @Convert(converter = OpaqueText.class)
        Opaque opaque;

        @ColumnTransformer(read = "lower(shout)", write = "upper(?)")
        String shout;

        @UpdateTimestamp
        Instant touched;

        @Generated
        @ColumnDefault("7")
        Integer lucky;

        @Embedded
        Size size;

        @Column(table = "SpecimenNote")
        String note;

        @ManyToOne
        Bin bin;

        @ManyToOne(fetch = FetchType.LAZY)
        Animal keeper;

        /** Gives each attribute a value that the database may round, or null. */
        void randomize(Random random, Session session) {
            Instant time =
                    Instant.ofEpochSecond(1_700_000_000L + random.nextInt(1 << 25), random.nextInt(1_000_000_000));
            OffsetDateTime abroad = time.atOffset(ZoneOffset.ofHours(random.nextInt(-11, 12)));
            String word = "Ab" + random.nextInt(1000) + " ".repeat(random.nextInt(2));
            edits++;
            seen = maybe(random, abroad::toLocalDateTime);
            stamped = maybe(random, () -> time);
            legacy = maybe(random, () -> Date.from(time));
            daily = maybe(random, () -> abroad.toLocalTime().withSecond(1));
            pause = maybe(random, () -> Duration.ofNanos(random.nextInt(1 << 30)));
            zoned = maybe(random, () -> abroad);
            split = maybe(random, () -> abroad);
            amount = maybe(random, () -> BigDecimal.valueOf(random.nextInt(100_000), random.nextInt(5)));
            padded = maybe(random, () -> word);
            narrowed = maybe(random, random::nextDouble);
            single = random.nextBoolean() ? random.nextFloat() : -0f;
            essay = maybe(random, () -> word.repeat(100));
            image = maybe(random, () -> word.getBytes(StandardCharsets.UTF_8));
            tags = maybe(random, () -> new String[] {word, "b"});
            phase = maybe(random, () -> Thread.State.values()[random.nextInt(3)]);
            document = maybe(random, () -> new HashMap<>(Map.of("zz", random.nextLong(9), "a", List.of(word, 1.50))));
            secret = maybe(random, () -> word);
            opaque = new OpaqueText().convertToEntityAttribute(maybe(random, () -> word));
            shout = maybe(random, () -> word);
            size = maybe(random, Size::new);
            if (size != null) {
                size.width = maybe(random, () -> BigDecimal.valueOf(random.nextInt(1000), 2));
                size.depth = maybe(random, random::nextInt);
            }
            note = maybe(random, () -> word);
            bin = maybe(random, () -> session.find(Bin.class, new BinKey("row", random.nextInt(1, 3))));
            keeper = maybe(random, () -> session.getReference(Animal.class, random.nextLong(1, 3)));
        }

        private static <T> T maybe(Random random, Supplier<T> value) {
            return random.nextInt(4) == 0 ? null : value.get();
        }
    }

    static final class BinKey implements Serializable {
        private static final long serialVersionUID = 1;

        String zone;
        int aisle;

        BinKey() {}

        BinKey(String zone, int aisle) {
            this.zone = zone;
            this.aisle = aisle;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof BinKey that && zone.equals(that.zone) && aisle == that.aisle;
        }

        @Override
        public int hashCode() {
            return Objects.hash(zone, aisle);
        }
    }

    @Entity(name = "Bin")
    @Cacheable
    @IdClass(BinKey.class)
    static class Bin {
        @Id
        String zone;

        @Id
        int aisle;

        int stock;
    }

    @Entity(name = "Animal")
    @Cacheable
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Animal {
        @Id
        long id;

        int age;
    }

    /** Is apart from the specimen, because no query that selects its label is cached. */
    @Entity(name = "Poster")
    @Cacheable
    static class Poster {
        @Id
        long id = 1;

        int edits;

        @Embedded
        @JdbcTypeCode(SqlTypes.JSON)
        Label label;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Size> sizes = new ArrayList<>();

        @ElementCollection
        @OrderColumn(name = "place")
        @Convert(converter = Salting.class)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> verses = new ArrayList<>();

        @ManyToMany
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Bin> bins = new ArrayList<>();

        void extend(Random random, Session session) {
            Size size = new Size();
            size.width = BigDecimal.valueOf(random.nextInt(1000), 2);
            size.depth = Specimen.maybe(random, random::nextInt);
            sizes.add(size);
            verses.add(random.nextInt(verses.size() + 1), "Ab" + random.nextInt(3));
            bins.add(session.find(Bin.class, new BinKey("row", random.nextInt(1, 3))));
            Stream.of(sizes, verses, bins).filter(each -> each.size() > 3).forEach(List::removeFirst);
        }

        void randomize(Random random) {
            edits++;
            label = Specimen.maybe(random, Label::new);
            if (label != null) {
                label.caption = "Ab" + edits;
                label.ratio = Specimen.maybe(random, random::nextDouble);
            }
        }
    }

    @Entity(name = "Dog")
    static class Dog extends Animal {
        int tricks;
    }

    @Entity(name = "Shape")
    @Cacheable
    @Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
    static class Shape {
        @Id
        long id;

        int shade;
    }

    @Entity(name = "Circle")
    static class Circle extends Shape {
        int radius;
    }

    /** Inserts a poster, and two rows of each other hierarchy. The second animal is a dog, and the second shape a circle. */
    static void insert(Session session, Random random) {
        session.persist(new Poster());
        for (int id = 1; id <= 2; id++) {
            Bin bin = new Bin();
            bin.zone = "row";
            bin.aisle = id;
            Animal animal = id == 1 ? new Animal() : new Dog();
            animal.id = id;
            Shape shape = id == 1 ? new Shape() : new Circle();
            shape.id = id;
            List.of(bin, animal, shape).forEach(session::persist);
        }
        for (int id = 1; id <= 2; id++) {
            Specimen specimen = new Specimen();
            specimen.id = id;
            specimen.randomize(random, session);
            session.persist(specimen);
        }
    }
}
