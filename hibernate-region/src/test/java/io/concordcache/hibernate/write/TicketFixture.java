package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.jdbc.JdbcObserver;
import io.concordcache.raft.store.CacheStore;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.awaitility.core.ConditionFactory;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;

/** Cached queries over four tickets in two projects. Each answer is compared with that of the database. */
@WithoutReadTimeout
abstract class TicketFixture {
    static final String TABLE =
            "create table ticket (id bigint primary key, project int, status varchar(9), urgency smallint,"
                    + " code varchar(9), title varchar(9), views int default 0, version int default 0)";
    static final String INSERT = "insert into ticket (id, project, status, urgency, code, title) values ";
    static final String ROWS = INSERT
            + "(1, 1, 'OPEN', 0, 'a', 'one'), (2, 1, 'DONE', 1, 'b', 'two'), (3, 2, 'OPEN', 0, 'c', 'three'), (4, 2, 'OPEN', 0, 'd', 'four')";
    static final String[] INDEXES = List.of("project", "status", "urgency", "code").stream()
            .map(column -> "create index by_%s on ticket (%s)".formatted(column, column))
            .toArray(String[]::new);

    enum Status {
        OPEN,
        DONE
    }

    enum Urgency {
        LOW,
        HIGH
    }

    @Entity(name = "Ticket")
    @Table(name = "ticket")
    static class Ticket {
        @Id
        long id;

        Integer project;

        @Enumerated(EnumType.STRING)
        Status status;

        Urgency urgency;
        String code;
        String title;
        int views;

        @Version
        int version;

        @Override
        public String toString() {
            return Arrays.asList(id, project, status, urgency, code, title, views)
                    .toString();
        }
    }

    record Select(String hql, Object... parameters) {}

    interface Jdbc {
        void run(Connection connection) throws SQLException;
    }

    final JdbcObserver observer = new JdbcObserver();
    final Map<String, Select> selects = new LinkedHashMap<>();
    String url;
    SessionFactory writer;
    SessionFactory reader;

    TicketFixture() {
        for (int project = 1; project <= 2; project++) {
            selects.put("project" + project, new Select("from Ticket where project = ?1 order by id", project));
            selects.put("count" + project, new Select("select count(*) from Ticket where project = ?1", project));
        }
        selects.put("done1", new Select("from Ticket where project = 1 and title like 't%' order by id"));
        selects.put("views1", new Select("select sum(views) from Ticket where project = 1"));
        selects.put("popular", new Select("from Ticket order by views desc, id limit 1"));
        selects.put("latest", new Select("from Ticket order by id desc limit 2"));
        selects.put("id1", new Select("from Ticket where id = ?1", 1L));
        selects.put("id5", new Select("from Ticket where id = ?1", 5L));
        selects.put("codeC", new Select("from Ticket where code = ?1 order by id", "c"));
        selects.put("done", new Select("select count(*) from Ticket where status = ?1", Status.DONE));
        selects.put("high", new Select("select count(*) from Ticket where urgency = ?1", Urgency.HIGH));
    }

    static String newH2Url() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    static ConditionFactory eventually() {
        return await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1));
    }

    /** The observer reports only to the writer, so another node learns of a write through the store. */
    SessionFactory open(CacheStore store, boolean isWriter, Map<String, ?> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.connection.url", url);
        settings.putIfAbsent("hibernate.hbm2ddl.auto", "none");
        settings.put("hibernate.cache.region.factory_class", "concord");
        settings.put("hibernate.cache.concord.store", store);
        if (isWriter) {
            settings.put(JdbcObserver.PROPERTY, observer);
        }
        return new Databases().open(settings, Ticket.class);
    }

    void restoreRows() {
        DatabaseServer.execute(url, "delete from ticket", ROWS);
        writer.getCache().evictAllRegions();
    }

    void jdbc(Jdbc work) {
        try (Connection connection = observer.observe(DriverManager.getConnection(url))) {
            work.run(connection);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    void jdbc(String sql, Object... parameters) {
        jdbc(connection -> execute(connection, sql, parameters));
    }

    static void execute(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            statement.execute();
        }
    }

    static String answer(Session session, Select select, boolean isCached) {
        var query = session.createSelectionQuery(select.hql, Object.class).setCacheable(isCached);
        for (int i = 0; i < select.parameters.length; i++) {
            query.setParameter(i + 1, select.parameters[i]);
        }
        return query.getResultList().toString();
    }

    /** Runs each query, asserts that it answers as the database does, and returns the names of the hits. */
    List<String> hits(SessionFactory node) {
        List<String> hits = new ArrayList<>();
        selects.forEach((name, select) -> {
            String truth = node.fromSession(session -> {
                session.setCacheMode(CacheMode.IGNORE);
                return answer(session, select, false);
            });
            Runnable read = () -> assertThat(node.<String>fromSession(session -> answer(session, select, true)))
                    .as(name)
                    .isEqualTo(truth);
            if (Databases.selects(node, read) == 0) {
                hits.add(name);
            }
        });
        return hits;
    }

    void awaitHits() {
        awaitHits(reader);
    }

    void awaitHits(SessionFactory node) {
        for (Select select : selects.values()) {
            eventually()
                    .until(() -> Databases.selects(node, () -> node.inSession(session -> answer(session, select, true)))
                            == 0);
        }
    }

    /** Returns the names of the reader's results that the write has outdated. */
    List<String> outdatedBy(Runnable write) {
        awaitHits();
        write.run();
        List<String> outdated = new ArrayList<>(selects.keySet());
        outdated.removeAll(hits(reader));
        if (writer != reader) {
            hits(writer);
        }
        return outdated;
    }
}
