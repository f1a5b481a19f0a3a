package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.SqlChanges;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.Version;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The set-up without a server: each instance has a single node, and learns of the others' commits from the triggers. */
@Tag("system")
class SingleNodesTest extends ChangeFixture {
    /** Half of the fixture's bound, which is how long an abandoned cursor delays a wait. */
    private static final Duration PROMPTLY = Duration.ofSeconds(30);

    @Entity(name = "Account")
    @Cacheable
    static class Account {
        @Id
        long id = 1;

        @Version
        int version;

        int balance;

        @Override
        public String toString() {
            return String.valueOf(balance);
        }
    }

    private static String newNode() {
        return "concord:local?cluster.name=" + UUID.randomUUID();
    }

    private SessionFactory start(String node, String bound) {
        return open(Map.of("hibernate.cache.concord.uri", node, BOUND, bound), Account.class);
    }

    private void startWithAnAccount(String node, String bound) {
        app = start(node, bound);
        app.inTransaction(session -> session.persist(new Account()));
        SqlChanges.of(app).awaitVisible();
    }

    private static void deposit(SessionFactory instance) {
        instance.inTransaction(session -> session.find(Account.class, 1L).balance++);
    }

    /** Uses an unobserved connection, so that the other nodes learn as little of it as if they were in other JVMs. */
    private void depositUnobserved() {
        try (Connection connection = DriverManager.getConnection(url);
                Session session = app.withOptions().connection(connection).openSession()) {
            session.beginTransaction();
            session.find(Account.class, 1L).balance++;
            session.getTransaction().commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private Read balance() {
        return find(Account.class, 1L);
    }

    private static Duration timeOf(Runnable work) {
        long began = System.nanoTime();
        work.run();
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @Test
    void anInstanceThatHasShutDownDelaysNoWait() throws SQLException {
        startWithAnAccount(newNode(), "1s");
        start(newNode(), "1m").close();

        deposit(app);
        assertThat(timeOf(SqlChanges.of(app)::awaitVisible)).isLessThan(PROMPTLY);
        deposit(app);
        assertThat(timeOf(() -> sql("select concord_await_changes()"))).isLessThan(PROMPTLY);
        assertThat(count("concord_change_cursor")).isOne();
    }

    @Test
    void anotherFactoryOnTheSameNodeKeepsItsCursorAndItsEntries() throws SQLException {
        String node = newNode();
        startWithAnAccount(node, "1m");
        SessionFactory other = start(node, "1m");
        balance().caches("0");

        other.close();

        assertThat(count("concord_change_cursor")).isOne();
        SqlChanges.of(app).awaitVisible();
        balance().stillHits("0");
    }

    @Test
    void theCursorOfASharedStoreOutlivesItsInstances() throws SQLException {
        open(Map.of(), Account.class).close();

        assertThat(count("concord_change_cursor")).isOne();
    }

    @Test
    void aBlockedDeletionDoesNotHoldUpTheShutdown() throws SQLException {
        app = start(newNode(), "1m");

        try (Connection blocker = begin("select from concord_change_cursor for update")) {
            assertThat(timeOf(app::close)).isLessThan(Duration.ofSeconds(Statements.TIMEOUT_SECONDS));
            blocker.rollback();
        }
    }

    @Test
    void aCommitReachesTheOtherInstanceAlsoAfterItsRestart() {
        startWithAnAccount(newNode(), "500ms");
        for (int deposits = 0; deposits < 2; deposits++) {
            try (SessionFactory other = start(newNode(), "500ms")) {
                balance().in(other).caches(String.valueOf(deposits));

                depositUnobserved();
                SqlChanges.of(app).awaitVisible();

                balance().in(other).caches(String.valueOf(deposits + 1));
            }
        }
    }

    /** The first poll after the start is twelve seconds away. */
    @Test
    void theVersionRejectsAnUpdateOfAStaleEntity() {
        startWithAnAccount(newNode(), "1m");
        SessionFactory other = start(newNode(), "1m");
        balance().in(other).caches("0");

        depositUnobserved();

        assertThat(balance().get()).isEqualTo("1");
        balance().in(other).stillHits("0");
        assertThatThrownBy(() -> deposit(other)).isInstanceOf(OptimisticLockException.class);
        deposit(other);
        assertThat(balance().in(other).get()).isEqualTo("2");
    }
}
