package io.concordcache.hibernate.differential;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import java.sql.Clob;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.DiscriminatorFormula;
import org.hibernate.annotations.Immutable;

/** Entities whose state changes, or is rejected, on its way to the database or the cache. */
final class ConversionEntities {
    private ConversionEntities() {}

    /** Not serializable. */
    @Immutable
    record Grade(int points) {}

    static class GradeConverter implements AttributeConverter<Grade, Integer> {
        @Override
        public Integer convertToDatabaseColumn(Grade grade) {
            return grade == null ? null : grade.points();
        }

        @Override
        public Grade convertToEntityAttribute(Integer points) {
            return points == null ? null : new Grade(points);
        }
    }

    @Entity(name = "Exam")
    @Cache(usage = READ_WRITE)
    static class Exam extends Row {
        @Convert(converter = GradeConverter.class)
        Grade grade;
    }

    @Entity(name = "Essay")
    @Cache(usage = READ_WRITE)
    static class Essay extends Row {
        Clob body;
    }

    @Entity(name = "Treaty")
    @Cache(usage = READ_WRITE)
    @Immutable
    static class Treaty extends Row {
        @Version
        int version;

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<String> parties = new HashSet<>();
    }

    /** Because of its collection, Hibernate loads an instance where null was saved. */
    @Embeddable
    static class Wrapping {
        String material = "paper";

        @ElementCollection
        Set<String> stickers = new HashSet<>();

        @Override
        public String toString() {
            return "Wrapping(" + material + ")";
        }
    }

    @Entity(name = "Gift")
    @Cache(usage = READ_WRITE)
    static class Gift extends Row {
        Wrapping wrapping;
    }

    @Entity(name = "Shift")
    @Cache(usage = READ_WRITE)
    static class Shift extends Row {
        OffsetTime begins;
    }

    @Entity(name = "Sample")
    @Cache(usage = READ_WRITE)
    static class Sample extends Row {
        @Column(columnDefinition = "float(10)")
        Double weight;
    }

    @Entity(name = "Parcel")
    @Cache(usage = READ_WRITE)
    @DiscriminatorFormula("case when amount > 2 then 'HeavyParcel' else 'Parcel' end")
    static class Parcel extends Row {}

    @Entity(name = "HeavyParcel")
    static class HeavyParcel extends Parcel {}

    @Entity(name = "Holiday")
    @Cache(usage = READ_WRITE)
    static class Holiday {
        @Id
        Calendar id;

        int amount;
    }

    @Entity(name = "Meeting")
    @Cache(usage = READ_WRITE)
    static class Meeting {
        @Id
        ZonedDateTime id;

        int amount;
    }
}
