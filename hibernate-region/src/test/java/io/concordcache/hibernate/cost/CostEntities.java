package io.concordcache.hibernate.cost;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SoftDelete;

/** One mapping for each way in which a write reaches other entries, all in one region. Most entities have no version. */
final class CostEntities {
    static final String REGION = "shared";

    /** The number of rows of most entities. Those with the same id belong together. */
    static final int OWNERS = 200;

    private CostEntities() {}

    @MappedSuperclass
    abstract static class Base {
        @Id
        long id;

        String note = "";

        @Override
        public String toString() {
            return id + note;
        }
    }

    @Entity(name = "Owner")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Owner extends Base {
        @OneToMany(mappedBy = "owner")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Line> lines = new ArrayList<>();

        @OneToMany(mappedBy = "owner")
        @SQLRestriction("done = false")
        @OrderBy("priority, id")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Task> tasks = new ArrayList<>();

        @OneToMany(mappedBy = "owner")
        @SQLRestriction("done = false")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Entry> entries = new ArrayList<>();

        @OneToMany(mappedBy = "owner")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Part> parts = new ArrayList<>();

        @OneToMany(mappedBy = "owner")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Twice> twice = new ArrayList<>();

        @OneToMany
        @JoinColumn(name = "owner_id")
        @Cache(usage = READ_WRITE, region = REGION)
        Set<Book> books = new HashSet<>();

        @ManyToMany
        @Cache(usage = READ_WRITE, region = REGION)
        List<Tag> tags = new ArrayList<>();

        @ManyToMany
        @Cache(usage = READ_WRITE, region = REGION)
        Set<Photo> photos = new HashSet<>();

        @OneToMany(mappedBy = "owner")
        @OrderBy("note")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Refund> refunds = new ArrayList<>();
    }

    @Entity(name = "Line")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Line extends Base {
        @ManyToOne(fetch = FetchType.LAZY)
        Owner owner;
    }

    @Entity(name = "Task")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Task extends Base {
        @ManyToOne(fetch = FetchType.LAZY)
        Owner owner;

        boolean done;
        int priority;
    }

    @Entity(name = "Entry")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Entry extends Base {
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(updatable = false)
        Owner owner;

        boolean done;
    }

    @Embeddable
    record PartId(int serial, long ownerId) implements Serializable {}

    @Entity(name = "Part")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Part {
        @EmbeddedId
        PartId id;

        @MapsId("ownerId")
        @ManyToOne(fetch = FetchType.LAZY)
        Owner owner;

        @Version
        int version;

        @OneToMany(mappedBy = "part")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Bolt> bolts = new ArrayList<>();

        @Override
        public String toString() {
            return id.toString();
        }
    }

    @Entity(name = "Bolt")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Bolt extends Base {
        @ManyToOne(fetch = FetchType.LAZY)
        Part part;
    }

    @Entity(name = "Twice")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Twice extends Base {
        @Column(name = "owner_id")
        Integer ownerId;

        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(name = "owner_id", insertable = false, updatable = false)
        Owner owner;
    }

    @Entity(name = "Book")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Book extends Base {}

    @Entity(name = "Tag")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Tag extends Base {
        @ManyToMany(mappedBy = "tags")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Owner> owners = new ArrayList<>();
    }

    @Entity(name = "Photo")
    @Cache(usage = READ_WRITE, region = REGION)
    @SoftDelete
    static class Photo extends Base {}

    @Entity(name = "Payment")
    @Cache(usage = READ_WRITE, region = REGION)
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Payment extends Base {}

    @Entity(name = "Refund")
    static class Refund extends Payment {
        @ManyToOne(fetch = FetchType.LAZY)
        Owner owner;
    }

    @Entity(name = "Invoice")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Invoice extends Base {
        @Formula("(select sum(c.amount) from Charge c where c.invoiceId = id)")
        Long total;

        long rate;

        @Formula("(select r.factor from Rate r where r.id = rate)")
        Integer factor;
    }

    @Entity(name = "Audit")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Audit extends Base {
        @Formula("(select max(c.level) from Charge c where c.invoiceId = id or c.invoiceId < 0)")
        Integer worst;
    }

    @Entity(name = "Charge")
    static class Charge extends Base {
        long invoiceId;
        int amount;
        int level;
    }

    @Entity(name = "Rate")
    static class Rate extends Base {
        int factor;
    }

    @Entity(name = "Forum")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Forum extends Base {
        @OneToMany(mappedBy = "forum")
        @Cache(usage = READ_WRITE, region = REGION)
        List<Topic> topics = new ArrayList<>();
    }

    @Entity(name = "Topic")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Topic extends Base {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Forum forum;
    }

    @Entity(name = "Reply")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Reply extends Base {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Topic topic;
    }

    @Entity(name = "Site")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Site extends Base {}

    @Entity(name = "Bookmark")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Bookmark extends Base {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.SET_NULL)
        Site site;
    }

    @Entity(name = "Folder")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Folder extends Base {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Folder parent;
    }

    @Entity(name = "Author")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Author {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;
    }

    @Entity(name = "Quote")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Quote extends Base {
        @Column(name = "author_id")
        long authorId;

        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        @JoinColumn(name = "author_id", insertable = false, updatable = false)
        Author author;
    }

    @Entity(name = "Counter")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Counter extends Base {
        @Version
        int version;
    }

    @Entity(name = "Article")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Article extends Base {
        String body;
    }

    @Entity(name = "Headline")
    @Cache(usage = READ_WRITE, region = REGION)
    @Table(name = "Article")
    static class Headline extends Base {}

    @Entity(name = "Account")
    @Cache(usage = READ_WRITE, region = REGION)
    @NaturalIdCache(region = REGION)
    static class Account extends Base {
        @NaturalId(mutable = true)
        String login;

        @ElementCollection
        @Cache(usage = READ_WRITE, region = REGION)
        List<String> aliases = new ArrayList<>();
    }

    @Entity(name = "Token")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Token {
        @Id
        @Column(columnDefinition = "varchar_ignorecase(36)")
        String id;

        int uses;
    }

    @Entity(name = "Person")
    static class Person extends Base {}

    @Entity(name = "Ticket")
    @Cache(usage = READ_WRITE, region = REGION)
    static class Ticket extends Base {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Person reporter;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Person assignee;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Person reviewer;

        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Person tester;
    }

    @Entity(name = "Visit")
    static class Visit {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;
    }

    static Class<?>[] all() {
        return CostEntities.class.getDeclaredClasses();
    }

    static String uuid(long id) {
        return new UUID(0xabcdefL, id).toString();
    }

    static <T extends Base> T add(Session session, T entity, long id, Consumer<T> setup) {
        entity.id = id;
        setup.accept(entity);
        session.persist(entity);
        return entity;
    }

    static <T extends Base> T add(Session session, T entity, long id) {
        return add(session, entity, id, any -> {});
    }

    static Part addPart(Session session, Owner owner, int serial) {
        Part part = new Part();
        part.id = new PartId(serial, owner.id);
        part.owner = owner;
        session.persist(part);
        return part;
    }

    static void populate(Session session, long id) {
        Owner owner = add(session, new Owner(), id);
        add(session, new Line(), id, line -> line.owner = owner);
        for (long each : List.of(id, id + OWNERS)) {
            add(session, new Task(), each, task -> task.owner = owner);
            add(session, new Refund(), each, refund -> {
                refund.owner = owner;
                refund.note = each == id ? "a" : "b";
            });
        }
        add(session, new Entry(), id, entry -> entry.owner = owner);
        add(session, new Bolt(), id, bolt -> bolt.part = addPart(session, owner, 0));
        add(session, new Twice(), id, twice -> twice.ownerId = (int) id);
        owner.books.add(add(session, new Book(), id));
        owner.tags.add(add(session, new Tag(), id));
        owner.photos.add(add(session, new Photo(), id));
        add(session, new Invoice(), id, invoice -> invoice.rate = id);
        add(session, new Charge(), id, charge -> charge.invoiceId = id);
        Topic topic = add(session, new Topic(), id, each -> each.forum = add(session, new Forum(), id));
        add(session, new Reply(), id, reply -> reply.topic = topic);
        add(session, new Bookmark(), id, bookmark -> bookmark.site = add(session, new Site(), id));
        add(session, new Account(), id, account -> account.login = "user" + id);
        Stream.of(new Audit(), new Rate(), new Folder(), new Quote(), new Counter(), new Article())
                .forEach(each -> add(session, each, id));
        add(session, new Ticket(), id, ticket -> ticket.reviewer = add(session, new Person(), id));
        Token token = new Token();
        token.id = uuid(id);
        session.persist(token);
    }
}
