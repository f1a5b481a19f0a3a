package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.raft.log.LogLines;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.UUID;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.sqlite.SQLiteDataSource;

/** SQLite's driver reports SERIALIZABLE, and the database detects a lost update only if it has seen the read. */
@Tag("slow")
class SqliteIT extends FamilyFixture {
    @Entity(name = "Parent")
    static class Cart extends ParentOf<Line> {}

    @Entity(name = "Child")
    static class Line extends ChildOf<Cart> {}

    @Entity(name = "Login")
    @Cacheable
    static class Login {
        @Id
        String id;

        int failures;

        @Override
        public String toString() {
            return String.valueOf(failures);
        }
    }

    @BeforeEach
    void createDatabase(@TempDir Path directory) {
        url = "jdbc:sqlite:" + directory.resolve("shop.db") + "?journal_mode=wal";
    }

    @Test
    void theWarningNamesTheSettingThatGivesHits() {
        try (LogLines log = new LogLines("io.concordcache")) {
            openWithChildren(Cart.class, Line.class);
            assertThatThrownBy(this::overwriteAnotherCommit).hasMessageContaining("SQLITE_BUSY");
            assertThat(log.all())
                    .filteredOn(line -> line.contains("SERIALIZABLE"))
                    .singleElement()
                    .asString()
                    .contains("saves almost no SQL", "hibernate.cache.concord.isolation=ignore")
                    .doesNotContain("no action");
        }
    }

    @Test
    void thatSettingGivesHitsAtTheCostOfTheLevel() {
        settings.put("hibernate.cache.concord.isolation", "ignore");
        openWithChildren(Cart.class, Line.class);
        assertReads(Cart.class, "[1, 2]");
        write(session -> session.remove(session.getReference(Line.class, 1L)));
        assertReads(Cart.class, "[2]");

        overwriteAnotherCommit();

        assertThat(DatabaseServer.select(url, "select name from Child")).isEqualTo("b1");
    }

    @Test
    void lookingForALateTableDoesNotCommitAConnectionThatAllShare() throws SQLException {
        try (Connection shared = DriverManager.getConnection(url)) {
            Connection unclosable = (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Connection.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("close") ? null : method.invoke(shared, arguments));
            settings.put("hibernate.cache.concord.database", "shop");
            settings.put("hibernate.connection.datasource", new SQLiteDataSource() {
                @Override
                public Connection getConnection() {
                    return unclosable;
                }
            });
            settings.put("hibernate.hbm2ddl.auto", "none");
            sql("create table Parent(id bigint primary key, name text)");
            open(Cart.class, Line.class);
            sql("create table Child(id bigint primary key, name text, parent_id bigint)");

            try (Session session = factory.openSession()) {
                session.beginTransaction();
                session.persist(first(new Cart()));
                session.persist(first(new Line()));
                session.flush();
                session.getTransaction().rollback();
            }

            assertThat(DatabaseServer.select(url, "select count(*) from Parent"))
                    .isEqualTo("0");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "sqlite, '', collate nocase, BOB",
        "sqlite, '', '', bob",
        "h2, ;COLLATION=ENGLISH STRENGTH PRIMARY, '', BOB",
        "h2, ;IGNORECASE=TRUE, '', BOB",
        "derby, ;territory=en;collation=TERRITORY_BASED:PRIMARY, '', BOB",
        "derby, '', '', 'bob '"
    })
    void theEmbeddedDatabasesRevealTheirCollations(String product, String options, String clause, String spelling) {
        System.setProperty("derby.stream.error.method", "java.io.OutputStream.nullOutputStream"); // no derby.log
        url = switch (product) {
            case "h2" -> "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1" + options;
            case "derby" -> "jdbc:derby:memory:" + UUID.randomUUID() + ";create=true" + options;
            default -> url;
        };
        settings.put("hibernate.cache.concord.isolation", "ignore");
        settings.put("hibernate.hbm2ddl.auto", "none");
        DatabaseServer.execute(
                url,
                "create table Login(id varchar(9) " + clause + " primary key, failures int)",
                "insert into Login values ('bob', 0)");
        open(Login.class);
        write(session -> session.find(Login.class, spelling));
        assertThat(read(Login.class, "bob")).isEqualTo("0");

        write(session -> session.find(Login.class, "bob").failures++);

        write(session -> assertThat(session.find(Login.class, spelling)).hasToString("1"));
        assertThat(clearCauses()).hasSize(spelling.equals("BOB") ? 1 : 0);
    }

    private void overwriteAnotherCommit() {
        write(session -> {
            session.find(Line.class, 2L).name += "1";
            write(other -> other.find(Line.class, 2L).name += "2");
        });
    }
}
