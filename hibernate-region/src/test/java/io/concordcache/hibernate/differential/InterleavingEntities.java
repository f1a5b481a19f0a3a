package io.concordcache.hibernate.differential;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SoftDelete;

/** Entities whose rows can move between cached collections. They share one region, and most have no version. */
final class InterleavingEntities {
    private static final String SHARED = "shared";

    private InterleavingEntities() {}

    @Entity(name = "Basket")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Basket extends Row {
        @OneToMany(mappedBy = "basket")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Fruit> fruits = new HashSet<>();
    }

    @Entity(name = "Fruit")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Fruit extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Basket basket;
    }

    @Entity(name = "Printer")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Printer extends Row {
        @OneToMany(mappedBy = "printer")
        @OrderBy("amount, id")
        @Cache(usage = READ_WRITE, region = SHARED)
        List<Job> jobs = new ArrayList<>();

        @OneToMany(mappedBy = "printer")
        @SQLRestriction("amount > 2")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Job> largeJobs = new HashSet<>();
    }

    @Entity(name = "Job")
    @Cache(usage = READ_WRITE, region = SHARED)
    @DynamicUpdate
    static class Job extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Printer printer;

        String note;
    }

    @Entity(name = "Race")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Race extends Row {
        @OneToMany(mappedBy = "race")
        @OrderBy("amount, id")
        @Cache(usage = READ_WRITE, region = SHARED)
        List<Runner> runners = new ArrayList<>();

        @ManyToMany
        @JoinTable(name = "favorite")
        @OrderBy("amount, id")
        @Cache(usage = READ_WRITE, region = SHARED)
        List<Runner> favorites = new ArrayList<>();
    }

    @Entity(name = "Runner")
    static class Runner extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Race race;

        String note;
    }

    @MappedSuperclass
    abstract static class CompositeRow {
        @EmbeddedId
        AttributeEntities.SeatId id;

        int amount;
    }

    @Entity(name = "Hall")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Hall extends CompositeRow {
        @OneToMany(mappedBy = "hall")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Chair> chairs = new HashSet<>();

        @OneToMany
        @JoinColumn(name = "spare_line", referencedColumnName = "line")
        @JoinColumn(name = "spare_place", referencedColumnName = "place")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Chair> spares = new HashSet<>();
    }

    @Entity(name = "Chair")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Chair extends CompositeRow {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Hall hall;
    }

    @Entity(name = "Poem")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Poem extends Row {
        @OneToMany(mappedBy = "poem")
        @SQLRestriction("amount > 0")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Verse> verses = new HashSet<>();
    }

    @Embeddable
    static class VerseId implements Serializable {
        private static final long serialVersionUID = 1;

        Long poemId;
        int line;

        VerseId() {}

        VerseId(long poemId, int line) {
            this.poemId = poemId;
            this.line = line;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof VerseId id && Objects.equals(poemId, id.poemId) && line == id.line;
        }

        @Override
        public int hashCode() {
            return Objects.hash(poemId, line);
        }

        @Override
        public String toString() {
            return poemId + "/" + line;
        }
    }

    @Entity(name = "Verse")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Verse {
        @EmbeddedId
        VerseId id;

        int amount;

        @ManyToOne(fetch = FetchType.LAZY)
        @MapsId("poemId")
        @OnDelete(action = OnDeleteAction.CASCADE)
        Poem poem;
    }

    @Entity(name = "Country")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Country extends Row {
        @OneToMany(mappedBy = "country")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<City> cities = new HashSet<>();

        @OneToMany(mappedBy = "country")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Street> highways = new HashSet<>();
    }

    @Entity(name = "City")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class City extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Country country;

        @OneToMany(mappedBy = "city")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Street> streets = new HashSet<>();
    }

    @Entity(name = "Street")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Street extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        City city;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.SET_NULL)
        Country country;
    }

    @Entity(name = "Film")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Film extends Row {
        @ManyToMany
        @Cache(usage = READ_WRITE, region = SHARED)
        List<Genre> genres = new ArrayList<>();
    }

    @Entity(name = "Genre")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Genre extends Row {
        @ManyToMany(mappedBy = "genres")
        @Cache(usage = READ_WRITE, region = SHARED)
        List<Film> films = new ArrayList<>();
    }

    @Entity(name = "Playlist")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Playlist extends Row {
        @ManyToMany
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Song> songs = new HashSet<>();
    }

    @Entity(name = "Song")
    @Cache(usage = READ_WRITE, region = SHARED)
    @SQLRestriction("amount > 0")
    static class Song extends Row {
        @ManyToMany(mappedBy = "songs")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Playlist> playlists = new HashSet<>();

        String note;
    }

    @Entity(name = "Board")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Board extends Row {
        @OneToMany(mappedBy = "board")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Notice> notices = new HashSet<>();

        @ManyToMany
        @JoinTable(name = "pin")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Notice> pinned = new HashSet<>();
    }

    @Entity(name = "Notice")
    @SoftDelete
    static class Notice extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Board board;
    }

    @Entity(name = "Train")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Train extends Row {
        @OneToMany
        @JoinColumn(name = "train_id")
        @OrderBy("amount, id")
        @Cache(usage = READ_WRITE, region = SHARED)
        List<Wagon> wagons = new ArrayList<>();
    }

    /** A move does not change the version. */
    @Entity(name = "Wagon")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Wagon extends Row {
        @Version
        int version;
    }

    @Entity(name = "Harbor")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Harbor extends Row {
        @OneToMany
        @JoinColumn(name = "harbor_id")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Boat> boats = new HashSet<>();
    }

    /** Both sides write the foreign key. */
    @Entity(name = "Boat")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Boat extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(name = "harbor_id")
        Harbor harbor;
    }

    @Entity(name = "Garage")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Garage extends Row {
        @OneToMany(mappedBy = "garage")
        @OrderBy("amount, id")
        @Cache(usage = READ_WRITE, region = SHARED)
        List<Truck> trucks = new ArrayList<>();
    }

    @Entity(name = "Vehicle")
    @Cache(usage = READ_WRITE, region = SHARED)
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Vehicle extends Row {}

    @Entity(name = "Truck")
    static class Truck extends Vehicle {
        @ManyToOne(fetch = FetchType.LAZY)
        Garage garage;
    }

    @Entity(name = "Twig")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Twig extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Twig twig;

        @OneToMany(mappedBy = "twig")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Twig> twigs = new HashSet<>();
    }

    @Entity(name = "Estate")
    static class Estate extends Row {
        @OneToMany(mappedBy = "estate")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<House> houses = new HashSet<>();
    }

    @Entity(name = "House")
    static class House extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Estate estate;
    }

    @Entity(name = "Room")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Room extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        House house;
    }

    @Entity(name = "Tour")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Tour extends Row {
        @ManyToMany
        @OrderColumn
        @Cache(usage = READ_WRITE, region = SHARED)
        List<Sight> sights = new ArrayList<>();
    }

    @Entity(name = "Sight")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Sight extends Row {
        @ManyToMany(mappedBy = "sights")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Tour> tours = new HashSet<>();
    }

    @Entity(name = "Choir")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Choir extends Row {
        @OneToMany(mappedBy = "choir")
        @SQLRestriction("amount > 1")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Singer> singers = new HashSet<>();
    }

    @Entity(name = "Singer")
    @Cache(usage = READ_WRITE, region = SHARED)
    @Table(name = "singer")
    static class Singer extends Row {
        @Version
        int version;

        @ManyToOne(fetch = FetchType.LAZY)
        Choir choir;
    }

    /** Moves a singer without changing the version. */
    @Entity(name = "SingerRow")
    @Cache(usage = READ_WRITE, region = SHARED)
    @Table(name = "singer")
    @DynamicUpdate
    static class SingerRow extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Choir choir;
    }

    @Entity(name = "Desk")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Desk extends Row {
        @OneToMany(mappedBy = "desk")
        @Cache(usage = READ_WRITE, region = SHARED)
        Set<Clerk> clerks = new HashSet<>();
    }

    @Entity(name = "Clerk")
    @Cache(usage = READ_WRITE, region = SHARED)
    static class Clerk extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinTable(name = "seating")
        Desk desk;
    }
}
