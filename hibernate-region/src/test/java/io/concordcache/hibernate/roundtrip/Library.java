package io.concordcache.hibernate.roundtrip;

import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.hibernate.Session;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.CacheLayout;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.hibernate.annotations.FetchProfile;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.QueryCacheLayout;

/** Entities with assigned ids. Shelf {@code n} has the books, loans and notes {@code n} to {@code 2n - 1}. */
final class Library {
    static final Class<?>[] ENTITIES = {
        Shelf.class, Book.class, Loan.class, Note.class, Author.class, Reader.class, Card.class, Journal.class
    };

    private Library() {}

    @Entity(name = "Shelf")
    @Cacheable
    @FetchProfile(
            name = "books",
            fetchOverrides = @FetchProfile.FetchOverride(entity = Shelf.class, association = "books"))
    static class Shelf {
        @Id
        long id;

        @OneToMany(mappedBy = "shelf")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Book> books = new ArrayList<>();

        @ManyToMany
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Map<String, Loan> loans = new HashMap<>();

        @ManyToMany
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Note> notes = new HashSet<>();

        @ManyToMany
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Journal> journals = new ArrayList<>();

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Mention> mentions = new ArrayList<>();
    }

    @Embeddable
    static class Mention {
        String remark = "remark";

        @ManyToOne
        Author author;
    }

    @Entity(name = "Book")
    @Cacheable
    @QueryCacheLayout(layout = CacheLayout.SHALLOW)
    @FetchProfile(
            name = "authors",
            fetchOverrides = @FetchProfile.FetchOverride(entity = Book.class, association = "author"))
    static class Book {
        @Id
        long id;

        String title = "title";

        @ManyToOne(fetch = FetchType.LAZY)
        Shelf shelf;

        @ManyToOne(fetch = FetchType.LAZY)
        Author author;

        @ElementCollection
        @BatchSize(size = 1000)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> tags = new HashSet<>();

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> languages = new HashSet<>();
    }

    @Entity(name = "Journal")
    @Cacheable
    static class Journal {
        @Id
        long id;

        String title = "title";

        @ElementCollection
        @Fetch(FetchMode.SUBSELECT)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> topics = new HashSet<>(Set.of("topic"));
    }

    @Entity(name = "Author")
    @Cacheable
    @BatchSize(size = 1000)
    static class Author {
        @Id
        long id;

        String name = "name";
    }

    @Embeddable
    record LoanId(long serial, String branch) implements Serializable {}

    @Entity(name = "Loan")
    @Cacheable
    @QueryCacheLayout(layout = CacheLayout.SHALLOW)
    static class Loan {
        @EmbeddedId
        LoanId id;

        @ManyToOne
        Book book;

        @ManyToOne
        Author author;
    }

    /** Is not cached. */
    @Entity(name = "Note")
    static class Note {
        @Id
        long id;

        @ManyToOne(fetch = FetchType.LAZY)
        Book book;
    }

    @Entity(name = "Reader")
    @Cacheable
    static class Reader {
        @Id
        long id;

        @OneToOne(mappedBy = "reader")
        Card card;
    }

    @Entity(name = "Card")
    @Cacheable
    @NaturalIdCache
    static class Card {
        @Id
        long id;

        @NaturalId
        String code;

        @OneToOne(fetch = FetchType.LAZY)
        Reader reader;
    }

    static List<Long> ids(int size) {
        return LongStream.range(size, 2L * size).boxed().toList();
    }

    static Card card(long id) {
        Card card = new Card();
        card.id = id;
        card.code = "code" + id;
        return card;
    }

    static void addShelf(Session session, int size) {
        Shelf shelf = new Shelf();
        shelf.id = size;
        session.persist(shelf);
        for (long id : ids(size)) {
            Author author = new Author();
            author.id = id;
            Book book = new Book();
            book.id = id;
            book.shelf = shelf;
            book.author = author;
            book.tags.add("tag");
            book.languages.add("en");
            Loan loan = new Loan();
            loan.id = new LoanId(id, "main");
            loan.book = book;
            loan.author = author;
            Note note = new Note();
            note.id = id;
            note.book = book;
            Card card = card(id);
            card.reader = new Reader();
            card.reader.id = id;
            List.of(author, book, loan, note, card.reader, card).forEach(session::persist);
            Mention mention = new Mention();
            mention.author = author;
            shelf.mentions.add(mention);
            shelf.loans.put("loan" + id, loan);
            shelf.notes.add(note);
            Journal journal = new Journal();
            journal.id = id;
            session.persist(journal);
            shelf.journals.add(journal);
        }
    }
}
