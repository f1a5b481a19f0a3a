package io.concordcache.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Persistence;
import jakarta.persistence.Table;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.eclipse.persistence.exceptions.ValidationException;
import org.eclipse.persistence.indirection.IndirectList;
import org.eclipse.persistence.internal.helper.DatabaseField;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * EclipseLink's entities as values on clients.
 *
 * <p>The review behind the allow list, of EclipseLink 4.0.9, whose fields and hooks were compared with those of 5.0.1:
 * <ul>
 * <li>{@code IndirectList}, {@code IndirectSet} and {@code IndirectMap} have no hook for reading. They delegate to a JDK collection, which they
 *     take from a value holder at the first use. Their change listener is transient.
 * <li>{@code ValueHolder} holds a value. The other allowed holders load theirs through a session and a query, which are transient; without them,
 *     they throw an exception.
 * <li>The exception is the field {@code remoteUnitOfWork}: through it, a holder would connect to a database that the bytes name. So sessions
 *     stay rejected, as do the holders that call a remote server, a transformer or a proxy.
 * <li>A holder may keep its row, which consists of values, and the definitions of columns, tables, indexes and constraints. None has a hook. But
 *     {@code DatabaseField.getType} initializes the class that the column names, so a reader keeps that name only if the class is the JDK's.
 * </ul>
 */
class EclipseLinkIT {
    @RegisterExtension
    static final Clients CLIENTS = new Clients();

    private static EntityManagerFactory factory;
    private static Cache<Object, Object> written;
    private static Cache<Object, Object> read;

    @Entity(name = "Author")
    @Table(indexes = @Index(columnList = "id"))
    public static class Author implements Serializable {
        private static final long serialVersionUID = 1;

        @Id
        long id = 1;

        @OneToMany(mappedBy = "author", cascade = CascadeType.ALL)
        List<Book> books = new ArrayList<>();

        @ElementCollection
        Set<String> awards = new HashSet<>();

        @ElementCollection
        Map<String, String> links = new HashMap<>();
    }

    @Entity(name = "Book")
    public static class Book implements Serializable {
        private static final long serialVersionUID = 1;

        @Id
        String title;

        @ManyToOne
        Author author;
    }

    @BeforeAll
    static void populate() {
        written = CLIENTS.first.createCache("authors", new MutableConfiguration<>());
        read = CLIENTS.second.getCache("authors");
        factory = Persistence.createEntityManagerFactory("eclipselink");
        factory.runInTransaction(manager -> {
            Author author = new Author();
            Book book = new Book();
            book.title = "Emma";
            book.author = author;
            author.books.add(book);
            author.awards.add("gold");
            author.links.put("home", "Chawton");
            manager.persist(author);
        });
    }

    @AfterAll
    static void close() {
        factory.close();
    }

    private static Author copy(boolean isInSharedCache, Consumer<Author> use) {
        if (!isInSharedCache) {
            factory.getCache().evictAll();
        }
        try (EntityManager manager = factory.createEntityManager();
                LogLines log = new LogLines("io.concordcache")) {
            Author author = manager.find(Author.class, 1L);
            assertThat(author.books).isInstanceOf(IndirectList.class);
            use.accept(author);
            written.put("author", author);
            assertThat(log.warnings()).isEmpty();
        }
        return (Author) read.get("author");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void loadedCollectionsAreShared(boolean isInSharedCache) {
        Author hit = copy(
                isInSharedCache,
                author -> assertThat(author.books.size() + author.awards.size() + author.links.size())
                        .isEqualTo(3));
        assertThat(hit.books)
                .singleElement()
                .satisfies(book -> assertThat(book.author).isSameAs(hit));
        assertThat(hit.awards).containsExactly("gold");
        assertThat(hit.links.get("home")).isEqualTo("Chawton");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCollectionThatWasNotLoadedCannotLoad(boolean isInSharedCache) {
        Author hit = copy(isInSharedCache, author -> {});
        assertThatThrownBy(() -> hit.books.isEmpty()).isInstanceOf(ValidationException.class);
    }

    @Test
    void theFilterStillChecksTheElements() {
        assertThatThrownBy(() -> written.put("unsafe", new IndirectList<>(List.of(new RunsAProgram()))))
                .hasMessageContaining(RunsAProgram.class.getName());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "internal.sessions.AbstractSession",
                "internal.sessions.UnitOfWorkImpl",
                "internal.sessions.remote.RemoteValueHolder",
                "internal.indirection.TransformerBasedValueHolder",
                "internal.indirection.ProxyIndirectionHandler"
            })
    void classesThatConnectOrCallOutStayRejected(String name) throws ClassNotFoundException {
        assertThat(ClassFilter.of(FilterMode.DEFAULT, List.of())
                        .allows(Class.forName("org.eclipse.persistence." + name)))
                .isFalse();
    }

    private static Class<?> typeAfterReading(Class<?> type) {
        DatabaseField column = new DatabaseField("column");
        column.setTypeName(type.getName());
        written.put("column", column);
        return ((DatabaseField) read.get("column")).getType();
    }

    @Test
    void aColumnCannotInitializeAForeignClass() {
        assertThat(typeAfterReading(RunsAProgram.class)).isNull();
        assertThat(typeAfterReading(String.class)).isEqualTo(String.class);
        assertThat(typeAfterReading(byte[].class)).isEqualTo(byte[].class);
    }
}
