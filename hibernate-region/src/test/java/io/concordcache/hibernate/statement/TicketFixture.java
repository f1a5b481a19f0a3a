package io.concordcache.hibernate.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Two nodes of a helpdesk whose entities have versions. Each test begins with hits for all {@link #READS}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternatives
abstract class TicketFixture {
    /** A statement inspector replaces this with the condition on ticket 2. */
    static final String REWRITTEN = "id = 1 and 0 = 0";

    private static final Class<?>[] ENTITIES = {Desk.class, Ticket.class, Note.class, Article.class};
    private static final Map<String, Function<Session, Object>> READS = new TreeMap<>();

    static {
        for (long id : List.of(1L, 2L)) {
            READS.put("ticket " + id, session -> session.find(Ticket.class, id).toString());
            READS.put("tags " + id, session -> new TreeSet<>(session.find(Ticket.class, id).tags));
            READS.put(
                    "article " + id, session -> session.find(Article.class, id).toString());
            READS.put(
                    "tickets of " + id,
                    session -> session.find(Desk.class, id).tickets.stream()
                            .map(each -> each.id)
                            .sorted()
                            .toList());
            READS.put(
                    "notes of " + id,
                    session -> session.find(Desk.class, id).notes.stream()
                            .map(each -> each.id)
                            .sorted()
                            .toList());
        }
        READS.put("views", session -> query(session, "select sum(views) from Ticket"));
        READS.put("desks", session -> query(session, "select count(*) from Desk"));
    }

    SessionFactory writer;
    SessionFactory reader;
    private SessionFactory uncached;
    private Deployment deployment;
    final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    @Entity(name = "Desk")
    @Cache(usage = READ_WRITE)
    static class Desk {
        @Id
        long id;

        @OneToMany(mappedBy = "desk")
        @Cache(usage = READ_WRITE)
        List<Ticket> tickets = new ArrayList<>();

        @OneToMany(mappedBy = "desk")
        @Cache(usage = READ_WRITE)
        List<Note> notes = new ArrayList<>();
    }

    @Entity(name = "Ticket")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Ticket {
        @Id
        long id;

        @Version
        int version;

        @NaturalId(mutable = true)
        String code;

        String title;
        int views;

        @ManyToOne(fetch = FetchType.LAZY)
        Desk desk;

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<String> tags = new HashSet<>();

        @Override
        public String toString() {
            return code + " " + title + " " + views + " " + version;
        }
    }

    @Entity(name = "Note")
    @Cache(usage = READ_WRITE)
    static class Note {
        @Id
        long id;

        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(updatable = false)
        Desk desk;
    }

    @Entity(name = "Article")
    @Cache(usage = READ_WRITE)
    @DynamicUpdate
    static class Article {
        @Id
        long id;

        @Version
        int version;

        String title;
        int views;

        @Override
        public String toString() {
            return title + " " + views;
        }
    }

    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    @BeforeAll
    void open() throws Exception {
        deployment = new Deployment(layout());
        StatementInspector inspector = sql -> sql.replace(REWRITTEN, "id = 2");
        List<SessionFactory> nodes = deployment.open(
                Map.of("hibernate.connection.url", url, "hibernate.session_factory.statement_inspector", inspector),
                ENTITIES);
        uncached = new Databases()
                .open(
                        Map.of(
                                "hibernate.connection.url",
                                url,
                                "hibernate.hbm2ddl.auto",
                                "none",
                                "hibernate.cache.use_second_level_cache",
                                "false",
                                "hibernate.cache.use_query_cache",
                                "false"),
                        ENTITIES);
        writer = nodes.get(0);
        reader = nodes.get(1);
    }

    @AfterAll
    void close() throws Exception {
        writer.close();
        reader.close();
        uncached.close();
        deployment.close();
    }

    @BeforeEach
    void reset() {

        DatabaseServer.execute(
                url,
                "delete from Ticket_tags; delete from Ticket; delete from Note; delete from Article; delete from Desk",
                "insert into Desk (id) values (1), (2)",
                "insert into Ticket (id, version, code, title, views, desk_id) values (1, 0, 'a', 'x', 0, 1), (2, 0, 'b', 'y', 0, 2)",
                "insert into Note (id, desk_id) values (1, 1)",
                "insert into Article (id, version, title, views) values (1, 0, 'x', 0), (2, 0, 'y', 0)");
        writer.getCache().evictAllRegions();
        awaitHits();
    }

    private static Object query(Session session, String hql) {
        return session.createSelectionQuery(hql, Object.class)
                .setCacheable(true)
                .getSingleResult();
    }

    static Long idOf(Session session, String code) {
        Ticket ticket = session.bySimpleNaturalId(Ticket.class).getReference(code);
        return ticket == null ? null : (Long) session.getIdentifier(ticket);
    }

    static Map<String, Object> view(Session session) {
        Map<String, Object> answers = new TreeMap<>();
        READS.forEach((name, read) -> answers.put(name, read.apply(session)));
        return answers;
    }

    void awaitHits() {
        for (SessionFactory node : List.of(writer, reader)) {
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> Databases.selects(node, () -> node.inSession(TicketFixture::view)) == 0);
        }
    }

    /** Returns the reads that run SQL on the reader. */
    List<String> misses() {
        return READS.keySet().stream()
                .sorted((first, second) -> Boolean.compare(!first.matches("ticket .*"), !second.matches("ticket .*")))
                .filter(name -> Databases.selects(reader, () -> reader.fromSession(READS.get(name))) > 0)
                .toList();
    }

    /** Asserts that both nodes answer as the database does, at once and when they have hits again. */
    void assertNoNodeIsStale() {
        Map<String, Object> ofReader = reader.fromSession(TicketFixture::view);
        Map<String, Object> ofWriter = writer.fromSession(TicketFixture::view);
        Map<String, Object> truth = uncached.fromSession(TicketFixture::view);
        assertThat(ofReader).as("the reader").isEqualTo(truth);
        assertThat(ofWriter).as("the writer").isEqualTo(truth);
        awaitHits();
        assertThat(reader.<Object>fromSession(TicketFixture::view))
                .as("the reader's hits")
                .isEqualTo(truth);
    }
}
