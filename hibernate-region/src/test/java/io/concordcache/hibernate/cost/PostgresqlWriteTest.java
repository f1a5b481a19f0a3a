package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.cost.CascadeRaceTest.IdentityChild;
import io.concordcache.hibernate.cost.CascadeRaceTest.Parent;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Formula;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Invalidation by key with PostgreSQL's row locks and strict types. */
@Tag("system")
class PostgresqlWriteTest extends FamilyFixture {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static PostgresqlServer server;

    @BeforeAll
    static void takeServer() throws IOException {
        server = SharedServers.takePostgresql();
    }

    @BeforeEach
    void createDatabase() {
        url = server.createDatabase();
    }

    @Entity(name = "Parent")
    static class MaskingParent extends Row {
        @Formula("(select max(c.flags#1) from Child c)")
        int masked;

        @Override
        public String toString() {
            return String.valueOf(masked);
        }
    }

    @Entity(name = "Child")
    static class FlaggedChild extends Row {
        int flags;
    }

    @Test
    void aFormulaReadsTheColumnBeforeAHashOperator() {
        open(MaskingParent.class, FlaggedChild.class);
        sql("insert into Parent(id) values (1); insert into Child(id, flags) values (1, 2)");
        assertReads(MaskingParent.class, "3");
        bulk("update Child set flags = 4");
        assertReads(MaskingParent.class, "5");
    }

    @Entity(name = "Parent")
    static class LinkedParent extends Row {
        @ManyToMany(mappedBy = "parents")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<LinkingChild> children;

        @Override
        public String toString() {
            return String.valueOf(children);
        }
    }

    @Entity(name = "Child")
    static class LinkingChild extends Row {
        @ManyToMany
        @JoinTable(name = "Link")
        List<LinkedParent> parents;
    }

    /** The second delete of all links misses those that the first transaction has inserted again. */
    @Test
    void concurrentRewritesOfABagDoubleTheKeptLink() {
        openWithParents(LinkedParent.class, LinkingChild.class);
        sql("insert into Child(id) values (1); insert into Link(children_id, parents_id) values (1, 1)");
        assertReads(LinkedParent.class, "[1]", "[]", "[]");
        write(second -> {
            link(second, 3);
            flushBehind(second, first -> link(first, 2));
        });
        assertReads(LinkedParent.class, "[1, 1]", "[1]", "[1]");
    }

    private static void link(Session session, long parent) {
        session.find(LinkingChild.class, 1L).parents.add(session.find(LinkedParent.class, parent));
    }

    @Test
    void aCascadeDeletesTheChildWhoseInsertItHasWaitedFor() {
        openWithParents(Parent.class, IdentityChild.class);
        write(second -> {
            second.remove(second.find(Parent.class, 1L));
            flushBehind(second, first -> {
                IdentityChild child = new IdentityChild();
                child.parent = first.find(Parent.class, 1L);
                first.persist(child);
            });
            assertReads(IdentityChild.class, "1");
        });
        assertThat(read(IdentityChild.class, 1L)).isNull();
    }

    /** Lets a session's flush wait for the row locks of another transaction, which then commits. */
    private void flushBehind(Session waiting, Consumer<Session> other) {
        CompletableFuture<Void> flushed = factory.fromTransaction(session -> {
            other.accept(session);
            session.flush();
            CompletableFuture<Void> flush = CompletableFuture.runAsync(waiting::flush);
            await().atMost(TIMEOUT).until(this::isBlocked);
            return flush;
        });
        assertThat(flushed).succeedsWithin(TIMEOUT);
    }

    private boolean isBlocked() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet locks = statement.executeQuery("select 1 from pg_locks where not granted")) {
            return locks.next();
        }
    }

    @Entity(name = "Parent")
    static class ZipParent extends Row {
        @Column(columnDefinition = "varchar(10)")
        Integer zip;

        @Formula("(select count(*) from Child c where c.zip = zip)")
        long total;

        @Override
        public String toString() {
            return String.valueOf(total);
        }
    }

    @Entity(name = "Child")
    static class ZipChild extends Row {
        @Column(columnDefinition = "varchar(10)")
        Integer zip = 12345;
    }

    @Test
    void aFormulaComparesNumbersThatAreStoredAsText() {
        open(ZipParent.class, ZipChild.class);
        sql("insert into Parent(id, zip) values (1, '12345')");
        assertReads(ZipParent.class, "0");
        write(session -> session.persist(first(new ZipChild())));
        assertReads(ZipParent.class, "1");
    }
}
