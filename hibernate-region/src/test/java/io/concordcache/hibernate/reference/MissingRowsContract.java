package io.concordcache.hibernate.reference;

import static io.concordcache.hibernate.reference.ReferenceEntities.REFERRERS;
import static io.concordcache.hibernate.reference.ReferenceEntities.print;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.reference.ReferenceEntities.BareLines;
import io.concordcache.hibernate.reference.ReferenceEntities.Base;
import io.concordcache.hibernate.reference.ReferenceEntities.Dynamic;
import io.concordcache.hibernate.reference.ReferenceEntities.Eager;
import io.concordcache.hibernate.reference.ReferenceEntities.Lazy;
import io.concordcache.hibernate.reference.ReferenceEntities.Links;
import io.concordcache.hibernate.reference.ReferenceEntities.Row;
import io.concordcache.hibernate.reference.ReferenceEntities.Selected;
import io.concordcache.hibernate.reference.ReferenceEntities.Target;
import io.concordcache.hibernate.reference.ReferenceEntities.Tree;
import io.concordcache.hibernate.reference.ReferenceEntities.Unconstrained;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.graph.RootGraph;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** A reference without a validated foreign key reads as it does without a cache while its target comes and goes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
abstract class MissingRowsContract {
    private static final Class<?>[] ENTITIES = Stream.concat(Stream.of(Target.class, Base.class), REFERRERS.stream())
            .toArray(Class<?>[]::new);

    /** A foreign key that refers to a target or a tree. */
    record Constraint(String table, String name, String column, String parent) {}

    private enum Read {
        FIND,
        FIND_WITH_GRAPH,
        MULTI_LOAD,
        STATELESS,
        QUERY,
        FETCH_JOIN;

        @SuppressWarnings("removal") // Hibernate 6.6 has no findMultiple
        Object in(Session session, Class<? extends Row> type, long id) {
            String from = "from " + type.getSimpleName() + " r ";
            return switch (this) {
                case FIND -> session.find(type, id);
                case FIND_WITH_GRAPH -> {
                    RootGraph<?> graph = session.createEntityGraph(type);
                    graph.addAttributeNodes("link");
                    yield session.find(type, id, Map.of("jakarta.persistence.loadgraph", graph));
                }
                case MULTI_LOAD ->
                    session.byMultipleIds(type).with(session.getCacheMode()).multiLoad(id, 1L);
                case STATELESS ->
                    session.getSessionFactory().fromStatelessSession(other -> Stateless.get(other, type, id));
                case QUERY -> query(session, type, from + "where r.id = " + id);
                case FETCH_JOIN -> query(session, type, from + "left join fetch r.link where r.id = " + id);
            };
        }

        private static List<?> query(Session session, Class<?> type, String hql) {
            return session.createSelectionQuery(hql, type).setCacheable(true).list();
        }
    }

    private Deployment deployment;
    private String url;
    private int batchSize;
    private SessionFactory plain;
    private SessionFactory node;
    private SessionFactory writer;

    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    String createDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    String drop(Constraint key) {
        return "alter table " + key.table + " drop constraint " + key.name;
    }

    @BeforeAll
    void deploy() throws Exception {
        deployment = new Deployment(layout());
    }

    @AfterAll
    void undeploy() throws IOException {
        deployment.close();
    }

    @AfterEach
    void close() {
        Stream.of(node, writer, plain).forEach(SessionFactory::close);
        batchSize = 0;
    }

    @Test
    void aTargetIsDeletedAndInserted() throws SQLException {
        createSchema();
        dropConstraints();
        openNodes("full");

        compare(List.of(Read.values()));
    }

    @Test
    void targetsAreFetchedInBatches() throws SQLException {
        batchSize = 16;
        createSchema();
        dropConstraints();
        openNodes("full");

        compare(List.of(Read.values()));
    }

    @Test
    void aResultHasOnlyIds() throws SQLException {
        createSchema();
        dropConstraints();
        openNodes("shallow");

        compare(List.of(Read.QUERY, Read.FETCH_JOIN));
    }

    @Test
    void anEditKeepsTheColumnThatItKeepsWithoutACache() throws SQLException {
        createSchema();
        dropConstraints();
        openNodes("full");
        deleteTargets();
        node.inTransaction(session -> {
            assertThat(session.find(Eager.class, 2L).link).isNull();
            session.find(Dynamic.class, 2L).name = "edited";
        });

        insertTargets();
        node.inTransaction(session -> session.find(Eager.class, 2L).name = "edited");

        for (SessionFactory each : List.of(plain, node)) {
            assertThat(answer(each, Read.FIND, Eager.class, 2)).isEqualTo("2:edited>2:null>null");
            assertThat(answer(each, Read.FIND, Dynamic.class, 2)).isEqualTo("2:edited>2:null>null");
        }
    }

    @Test
    void aDeletedTargetInTheSessionDoesNotCompleteAHit() throws SQLException {
        createSchema();
        dropConstraints();
        openNodes("full");
        awaitHit(Eager.class, 2);

        node.inTransaction(session -> {
            assertThat(session.find(Target.class, 2L)).isNotNull();
            deleteTargets();
            assertThat(session.find(Eager.class, 2L).link).isNull();
        });
    }

    @Test
    void existingTargetsAndCertainNullsKeepTheirHits() throws SQLException {
        createSchema();
        dropConstraints();
        openNodes("full");

        REFERRERS.stream()
                .filter(type ->
                        !List.of(Links.class, BareLines.class, Tree.class).contains(type))
                .forEach(type -> awaitHit(type, 2));
        List.of(Unconstrained.class, Lazy.class, Selected.class).forEach(type -> awaitHit(type, 3));
        assertThat(answer(node, Read.QUERY, Eager.class, 3)).isEqualTo("[3:null>null]");
        awaitHit(Eager.class, 3);
    }

    @Test
    void foreignKeysKeepAllHits() {
        createSchema();
        openNodes("full");

        for (Class<? extends Row> type : REFERRERS) {
            Stream.of(2, 3)
                    .filter(id -> !answer(plain, Read.FIND, type, id).equals("null"))
                    .forEach(id -> awaitHit(type, id));
        }
    }

    final void createSchema() {
        url = createDatabase();
        Map<String, Object> settings = commonSettings();
        settings.put("hibernate.hbm2ddl.auto", "create-only");
        settings.put("hibernate.cache.use_second_level_cache", "false");
        settings.put("hibernate.cache.use_query_cache", "false");
        plain = new Databases().open(settings, ENTITIES);
        sql(ReferenceEntities.ROWS);
    }

    /** Returns the foreign keys that it has dropped. */
    final List<Constraint> dropConstraints() throws SQLException {
        List<Constraint> keys = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url)) {
            for (String parent : List.of("Target", "Tree", "TARGET", "TREE", "target", "tree")) {
                try (ResultSet rows = connection.getMetaData().getExportedKeys(connection.getCatalog(), null, parent)) {
                    while (rows.next()) {
                        keys.add(new Constraint(
                                rows.getString("FKTABLE_NAME"),
                                rows.getString("FK_NAME"),
                                rows.getString("FKCOLUMN_NAME"),
                                rows.getString("PKTABLE_NAME")));
                    }
                }
            }
        }
        sql(keys.stream().map(this::drop).distinct().toArray(String[]::new));
        return keys;
    }

    final void openNodes(String queryLayout) {
        Map<String, Object> settings = commonSettings();
        settings.put("hibernate.hbm2ddl.auto", "none");
        settings.put("jakarta.persistence.sharedCache.mode", "ALL");
        settings.put("hibernate.cache.query_cache_layout", queryLayout);
        List<SessionFactory> nodes = deployment.open(settings, ENTITIES);
        node = nodes.get(0);
        writer = nodes.get(1);
    }

    private Map<String, Object> commonSettings() {
        return new HashMap<>(Map.of("hibernate.connection.url", url, "hibernate.default_batch_fetch_size", batchSize));
    }

    final void sql(String... statements) {
        DatabaseServer.execute(url, statements);
    }

    /** Lets each kind of read fill the cache before each change, and then compares all kinds. */
    private void compare(List<Read> reads) {
        Set<String> differences = new TreeSet<>();
        for (Read first : reads) {
            for (Runnable change : List.<Runnable>of(this::deleteTargets, this::insertTargets)) {
                node.getCache().evictAllRegions();
                compare(differences, first);
                compare(differences, first);
                change.run();
                reads.forEach(read -> compare(differences, read));
            }
        }
        assertThat(String.join("; ", differences)).isEmpty();
    }

    private void compare(Set<String> differences, Read read) {
        for (Class<? extends Row> type : REFERRERS) {
            String actual = answer(node, read, type, 2);
            String expected = answer(plain, read, type, 2);
            if (!actual.equals(expected)) {
                differences.add("%s of %s is %s instead of %s".formatted(read, type.getSimpleName(), actual, expected));
            }
        }
    }

    final void deleteTargets() {
        writer.inTransaction(session -> {
            session.remove(session.find(Target.class, 2L));
            session.remove(session.find(Tree.class, 5L));
        });
    }

    final void insertTargets() {
        writer.inTransaction(session -> {
            Target target = new Target();
            target.id = 2;
            session.persist(target);
            Tree root = new Tree();
            root.id = 5;
            session.persist(root);
        });
    }

    final String find(Class<? extends Row> type, long id) {
        return answer(node, Read.FIND, type, id);
    }

    private static String answer(SessionFactory factory, Read read, Class<? extends Row> type, long id) {
        try {
            return factory.fromTransaction(session -> print(read.in(session, type, id)));
        } catch (RuntimeException e) {
            return e.getClass().getSimpleName();
        }
    }

    private void awaitHit(Class<? extends Row> type, long id) {
        String expected = answer(plain, Read.FIND, type, id);
        await(type.getSimpleName() + " " + id)
                .atMost(Duration.ofSeconds(5))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() ->
                        Databases.selects(node, () -> assertThat(find(type, id)).isEqualTo(expected)) == 0);
    }
}
