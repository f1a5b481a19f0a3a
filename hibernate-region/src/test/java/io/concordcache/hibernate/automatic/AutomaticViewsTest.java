package io.concordcache.hibernate.automatic;

import static io.concordcache.hibernate.Databases.selects;
import static io.concordcache.hibernate.automatic.Library.SWITCH;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;

/** Only the database knows that a view reads an excluded table. */
class AutomaticViewsTest {
    @Entity(name = "BookTitle")
    static class BookTitle {
        @Id
        long id;

        String title;
    }

    @Entity(name = "AuthorName")
    static class AuthorName {
        @Id
        long id;

        String name;
    }

    @Entity(name = "Draft")
    @Cacheable(false)
    static class Draft {
        @Id
        long id;

        String title;
    }

    @Test
    void aViewOfAnExcludedTableShowsTheWritesOfAnotherProgram() throws SQLException {
        String url = Library.newDatabase();
        try (SessionFactory factory = Library.open(Map.of(SWITCH, "true", "hibernate.connection.url", url))) {
            factory.inTransaction(Library::populate);
        }
        Map<String, String> settings = Map.of(
                SWITCH,
                "true",
                "hibernate.connection.url",
                url,
                "hibernate.hbm2ddl.auto",
                "none",
                "hibernate.cache.concord.verify",
                "off",
                "hibernate.cache.concord.query-excluded-tables",
                "book");
        try (Connection connection = DriverManager.getConnection(url);
                Statement other = connection.createStatement()) {
            other.execute("create view BookTitle as select id, title from Book");
            other.execute("create view AuthorName as select id, name from Author");
            try (SessionFactory factory = Library.open(settings, BookTitle.class, AuthorName.class)) {
                Runnable findName = () -> factory.inTransaction(session -> session.find(AuthorName.class, 1L));
                findName.run();
                assertThat(selects(factory, findName)).isZero();

                assertThat(titleIn(factory)).isEqualTo("book11");
                other.execute("update Book set title = 'renamed'");
                assertThat(titleIn(factory)).isEqualTo("renamed");
            }
        }
    }

    @Test
    void aMissingRowOfAViewOfAnUncacheableEntityIsReadAgain() throws SQLException {
        String url = Library.newDatabase();
        Map<String, String> settings = Map.of(
                SWITCH,
                "true",
                "hibernate.connection.url",
                url,
                "hibernate.hbm2ddl.auto",
                "none",
                "hibernate.cache.concord.verify",
                "off");
        Library.open(Map.of(SWITCH, "true", "hibernate.connection.url", url), Draft.class)
                .close();
        try (Connection connection = DriverManager.getConnection(url);
                Statement other = connection.createStatement()) {
            other.execute("create view BookTitle as select id, title from Draft");
            try (SessionFactory factory = Library.open(settings, BookTitle.class, Draft.class)) {
                Runnable findAuthor = () -> factory.inTransaction(session -> session.find(Library.Author.class, 1L));
                for (int run = 0; run < 4; run++) {
                    findAuthor.run();
                    factory.inTransaction(session ->
                            assertThat(session.find(BookTitle.class, 11L)).isNull());
                    assertThat(titlesIn(factory)).isEmpty();
                }
                assertThat(selects(factory, findAuthor)).isZero();

                other.execute("insert into Draft (id, title) values (11, 'new')");
                assertThat(titlesIn(factory)).containsExactly("new");
                assertThat(titleIn(factory)).isEqualTo("new");
            }
        }
    }

    private static List<String> titlesIn(SessionFactory factory) {
        return factory.fromTransaction(
                session -> session.createSelectionQuery("select title from BookTitle", String.class)
                        .list());
    }

    private static String titleIn(SessionFactory factory) {
        return factory.fromTransaction(session -> session.find(BookTitle.class, 11L).title);
    }
}
