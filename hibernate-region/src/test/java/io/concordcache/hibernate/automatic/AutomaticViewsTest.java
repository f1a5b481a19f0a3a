package io.concordcache.hibernate.automatic;

import static io.concordcache.hibernate.Databases.selects;
import static io.concordcache.hibernate.automatic.Library.SWITCH;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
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

    private static String titleIn(SessionFactory factory) {
        return factory.fromTransaction(session -> session.find(BookTitle.class, 11L).title);
    }
}
