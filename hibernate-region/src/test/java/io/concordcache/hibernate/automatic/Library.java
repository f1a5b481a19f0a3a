package io.concordcache.hibernate.automatic;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.NamedQuery;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.QueryHint;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.NaturalId;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;

/** A model that asks for no caching. */
final class Library {
    static final String SWITCH = "hibernate.cache.concord.automatic";

    private Library() {}

    /** Is not {@code Serializable}. */
    static class Genre {
        String name;

        Genre(String name) {
            this.name = name;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Genre genre && name.equals(genre.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    static class GenreConverter implements AttributeConverter<Genre, String> {
        @Override
        public String convertToDatabaseColumn(Genre genre) {
            return genre.name;
        }

        @Override
        public Genre convertToEntityAttribute(String name) {
            return new Genre(name);
        }
    }

    @Entity(name = "Author")
    static class Author {
        @Id
        long id;

        @NaturalId
        String login;

        String name;

        @OneToMany(mappedBy = "author", cascade = CascadeType.MERGE)
        @OrderBy("id")
        List<Book> books = new ArrayList<>();

        @ElementCollection
        Set<String> prizes = new TreeSet<>();

        @Override
        public String toString() {
            return name;
        }
    }

    @Entity(name = "Book")
    @NamedQuery(name = "unhinted", query = "from Book b order by b.title")
    @NamedQuery(
            name = "refused",
            query = "from Book b order by b.title",
            hints = @QueryHint(name = "org.hibernate.cacheable", value = "false"))
    static class Book {
        @Id
        long id;

        String title;
        byte[] cover = {1, 2};
        Timestamp published = new Timestamp(1_000);

        @Convert(converter = GenreConverter.class)
        Genre genre = new Genre("novel");

        @ManyToOne(fetch = FetchType.LAZY)
        Author author;

        @Override
        public String toString() {
            return title;
        }
    }

    static String newDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    /** Has no setting of a cache but the given ones. */
    static SessionFactory open(Map<String, ?> settings, Class<?>... more) {
        return open(settings, sources -> sources.addAnnotatedClasses(more));
    }

    static SessionFactory open(Map<String, ?> settings, Consumer<MetadataSources> more) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putIfAbsent("hibernate.connection.url", newDatabase());
        all.putIfAbsent("hibernate.hbm2ddl.auto", "create-only");
        all.put("hibernate.generate_statistics", "true");
        MetadataSources sources = new MetadataSources(
                        new StandardServiceRegistryBuilder().applySettings(all).build())
                .addAnnotatedClasses(Author.class, Book.class);
        more.accept(sources);
        return sources.buildMetadata().buildSessionFactory();
    }

    /** Adds two authors with three books each. */
    static void populate(Session session) {
        for (long id = 1; id <= 2; id++) {
            Author author = new Author();
            author.id = id;
            author.login = "login" + id;
            author.name = "author" + id;
            author.prizes.addAll(List.of("medal", "prize" + id));
            session.persist(author);
            for (long number = 1; number <= 3; number++) {
                addBook(session, 10 * id + number, author);
            }
        }
    }

    static void addBook(Session session, long id, Author author) {
        Book book = new Book();
        book.id = id;
        book.title = "book" + id;
        book.author = author;
        session.persist(book);
    }
}
