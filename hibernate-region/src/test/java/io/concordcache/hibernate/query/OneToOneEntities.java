package io.concordcache.hibernate.query;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderBy;
import jakarta.persistence.PostLoad;
import jakarta.persistence.PrimaryKeyJoinColumn;
import jakarta.persistence.Transient;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.Hibernate;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.SoftDelete;

/** A person with an inverse one-to-one of each kind. Their texts show identities and callbacks. */
public final class OneToOneEntities {
    static final List<Class<?>> ALL = List.of(
            Team.class,
            Person.class,
            Profile.class,
            Badge.class,
            Details.class,
            Seat.class,
            Draft.class,
            Guest.class,
            Pass.class);

    private OneToOneEntities() {}

    @Entity(name = "Team")
    @Cacheable
    public static class Team {
        @Id
        long id;

        @OneToMany(mappedBy = "team")
        @OrderBy("id")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Person> people = new ArrayList<>();

        @Override
        public String toString() {
            return people.toString();
        }
    }

    @Entity(name = "Person")
    @Cacheable
    public static class Person {
        @Id
        long id;

        String name;

        @ManyToOne(fetch = FetchType.LAZY)
        Team team;

        @OneToOne(mappedBy = "person")
        Profile profile;

        @OneToOne(mappedBy = "person", fetch = FetchType.LAZY)
        Badge badge;

        @OneToOne(mappedBy = "person")
        Details details;

        @OneToOne
        @PrimaryKeyJoinColumn
        Seat seat;

        @Transient
        int loads;

        @PostLoad
        void onLoad() {
            loads++;
        }

        @Override
        public String toString() {
            boolean isSame = profile == null || Hibernate.unproxy(profile.getPerson()) == this;
            return name + "/" + loads + " " + profile + " " + badge + " " + details + " " + seat
                    + (isSame ? "" : " of another");
        }
    }

    @Entity(name = "Profile")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "profiles")
    @FilterDef(name = "motto", parameters = @ParamDef(name = "text", type = String.class), applyToLoadByKey = true)
    @Filter(name = "motto", condition = "motto = :text")
    public static class Profile {
        @Id
        long id;

        String motto;

        @OneToOne
        Person person;

        @Transient
        int loads;

        @PostLoad
        void onLoad() {
            loads++;
        }

        public Person getPerson() {
            return person;
        }

        @Override
        public String toString() {
            return motto + "/" + loads;
        }
    }

    @Entity(name = "Badge")
    @Cacheable
    public static class Badge {
        @Id
        long id;

        @OneToOne(fetch = FetchType.LAZY)
        Person person;

        @Override
        public String toString() {
            return "badge" + id;
        }
    }

    @Entity(name = "Details")
    @Cacheable
    public static class Details {
        @Id
        long id;

        @MapsId
        @OneToOne(fetch = FetchType.LAZY)
        Person person;

        @Override
        public String toString() {
            return "details" + id;
        }
    }

    /** Is loaded by its person's id. */
    @Entity(name = "Seat")
    @Cacheable
    public static class Seat {
        @Id
        long id;

        int place;

        @Override
        public String toString() {
            return "seat" + place;
        }
    }

    @Entity(name = "Draft")
    @Cacheable
    @SoftDelete
    public static class Draft {
        @Id
        long id;

        String title;

        @Override
        public String toString() {
            return title;
        }
    }

    @Entity(name = "Guest")
    @Cacheable
    public static class Guest {
        @Id
        long id;

        @OneToOne(mappedBy = "guest")
        Pass pass;

        @Override
        public String toString() {
            return "guest " + (pass == null ? null : pass.id);
        }
    }

    /** Is not cached. */
    @Entity(name = "Pass")
    public static class Pass {
        @Id
        long id;

        @OneToOne(fetch = FetchType.LAZY)
        Guest guest;
    }
}
