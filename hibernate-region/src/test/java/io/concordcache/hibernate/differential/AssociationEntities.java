package io.concordcache.hibernate.differential;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ForeignKey;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapKey;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.annotations.SortNatural;

/** Entities with each kind of association, collection and database cascade. */
final class AssociationEntities {
    private AssociationEntities() {}

    @Entity(name = "Team")
    @Cache(usage = READ_WRITE)
    static class Team extends Row {
        @OneToMany(mappedBy = "team")
        @Cache(usage = READ_WRITE)
        Set<Player> players = new HashSet<>();
    }

    @Entity(name = "Player")
    @Cache(usage = READ_WRITE)
    static class Player extends Row {
        @Version
        int version;

        @ManyToOne(fetch = FetchType.LAZY)
        Team team;
    }

    @Entity(name = "League")
    @Cache(usage = READ_WRITE)
    static class League extends Row {
        @OneToMany(mappedBy = "league")
        @OrderBy("amount, id")
        @Cache(usage = READ_WRITE)
        List<Club> clubs = new ArrayList<>();

        @OneToMany(mappedBy = "league")
        @MapKey(name = "code")
        @Cache(usage = READ_WRITE)
        Map<String, Club> byCode = new HashMap<>();
    }

    @Entity(name = "Club")
    static class Club extends Row {
        @Version
        int version;

        @ManyToOne
        League league;

        @Column(unique = true, nullable = false)
        String code;
    }

    @Entity(name = "Student")
    @Cache(usage = READ_WRITE)
    static class Student extends Row {
        @ManyToMany
        @Cache(usage = READ_WRITE)
        Set<Course> courses = new HashSet<>();
    }

    @Entity(name = "Course")
    @Cache(usage = READ_WRITE)
    static class Course extends Row {
        @ManyToMany(mappedBy = "courses")
        @Cache(usage = READ_WRITE)
        Set<Student> students = new HashSet<>();
    }

    @Entity(name = "Person")
    @Cache(usage = READ_WRITE)
    static class Person extends Row {
        @OneToOne(mappedBy = "person")
        Passport passport;
    }

    @Entity(name = "Passport")
    @Cache(usage = READ_WRITE)
    static class Passport extends Row {
        @OneToOne(fetch = FetchType.LAZY)
        Person person;
    }

    @Entity(name = "Shelf")
    @Cache(usage = READ_WRITE)
    static class Shelf extends Row {
        @OneToMany
        @JoinColumn(name = "shelf_id")
        @Cache(usage = READ_WRITE)
        Set<Book> books = new HashSet<>();
    }

    @Entity(name = "Book")
    @Cache(usage = READ_WRITE)
    static class Book extends Row {
        @Column(name = "shelf_id", insertable = false, updatable = false)
        Long shelfId;
    }

    @Entity(name = "Cart")
    @Cache(usage = READ_WRITE)
    static class Cart extends Row {
        @OneToMany(cascade = CascadeType.ALL, orphanRemoval = true)
        @Cache(usage = READ_WRITE)
        Set<CartLine> lines = new HashSet<>();
    }

    @Entity(name = "CartLine")
    @Cache(usage = READ_WRITE)
    static class CartLine extends Row {}

    @Entity(name = "Recipe")
    static class Recipe extends Row {
        @ElementCollection
        @OrderColumn
        @Cache(usage = READ_WRITE)
        List<String> steps = new ArrayList<>();

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Collection<String> notes = new ArrayList<>();

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Map<String, Integer> weights = new HashMap<>();

        @ElementCollection
        @SortNatural
        @Cache(usage = READ_WRITE)
        SortedSet<String> tags = new TreeSet<>();

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<AttributeEntities.Address> shops = new HashSet<>();
    }

    @Entity(name = "Forum")
    @Cache(usage = READ_WRITE)
    static class Forum extends Row {}

    @Entity(name = "Topic")
    @Cache(usage = READ_WRITE)
    static class Topic extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Forum forum;

        @ElementCollection
        @OnDelete(action = OnDeleteAction.CASCADE)
        @Cache(usage = READ_WRITE)
        Set<String> labels = new HashSet<>();
    }

    @Entity(name = "Reply")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Reply extends Row {
        @NaturalId(mutable = true)
        String code;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Topic topic;
    }

    @Entity(name = "Bookmark")
    @Cache(usage = READ_WRITE)
    static class Bookmark extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.SET_NULL)
        Topic topic;
    }

    @Entity(name = "Drive")
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Drive extends Row {}

    @Entity(name = "SharedDrive")
    static class SharedDrive extends Drive {}

    @Entity(name = "Folder")
    @Cache(usage = READ_WRITE)
    static class Folder extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Drive drive;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Folder parent;
    }

    @Entity(name = "Project")
    static class Project extends Row {}

    /** Only the database knows of the cascade, as with a migration script. */
    @Entity(name = "Task")
    @Cache(usage = READ_WRITE)
    static class Task extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(
                name = "project_id",
                foreignKey =
                        @ForeignKey(
                                foreignKeyDefinition =
                                        "foreign key (project_id) references Project (id) on delete cascade"))
        Project project;
    }

    @Entity(name = "Post")
    @Cache(usage = READ_WRITE)
    static class Post extends Row {
        @ManyToMany
        @Cache(usage = READ_WRITE)
        List<Label> labels = new ArrayList<>();

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<String> keywords = new HashSet<>();
    }

    @Entity(name = "Label")
    @Cache(usage = READ_WRITE)
    static class Label extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Label broader;

        @OneToMany(mappedBy = "broader")
        @Cache(usage = READ_WRITE)
        List<Label> narrower = new ArrayList<>();
    }

    @Entity(name = "Customer")
    @Cache(usage = READ_WRITE)
    static class Customer extends Row {
        /** Its values overlap the ids. */
        @Column(unique = true, nullable = false)
        Long code;

        @OneToOne(mappedBy = "customer")
        Card card;
    }

    @Entity(name = "Card")
    @Cache(usage = READ_WRITE)
    static class Card extends Row {
        @OneToOne
        @JoinColumn(referencedColumnName = "code")
        Customer customer;
    }
}
