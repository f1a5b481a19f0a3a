package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.EarlyLocks;
import io.concordcache.hibernate.differential.Step.Operation;
import io.concordcache.hibernate.region.BaseRegion;
import jakarta.persistence.PersistenceException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.h2.engine.Constants;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Two session factories that share a cache, and one without a cache, on one database. */
final class InterleavedNodes implements AutoCloseable {
    enum Mode {
        PLAIN(Connection.TRANSACTION_READ_COMMITTED, Map.of("hibernate.cache.use_query_cache", "false")),
        QUERY_CACHE(Connection.TRANSACTION_READ_COMMITTED, Map.of()),
        BATCHES(
                Connection.TRANSACTION_READ_COMMITTED,
                Map.of("hibernate.jdbc.batch_size", "10", "hibernate.order_updates", "true")),
        READ_UNCOMMITTED(Connection.TRANSACTION_READ_UNCOMMITTED, Map.of()),
        READ_COMMITTED(Connection.TRANSACTION_READ_COMMITTED, Map.of()),
        REPEATABLE_READ(Connection.TRANSACTION_REPEATABLE_READ, Map.of()),
        H2_SNAPSHOT(Constants.TRANSACTION_SNAPSHOT, Map.of()),
        /** MariaDB's {@code innodb_snapshot_isolation}: a write fails if its row has changed since the snapshot. */
        INNODB_SNAPSHOT(Connection.TRANSACTION_REPEATABLE_READ, Map.of()),
        SERIALIZABLE(Connection.TRANSACTION_SERIALIZABLE, Map.of());

        private final int isolation;
        private final Map<String, String> settings;

        Mode(int isolation, Map<String, String> settings) {
            this.isolation = isolation;
            this.settings = settings;
        }

        int isolation() {
            return isolation;
        }
    }

    private final Mode mode;
    private final Class<?>[] entities;
    private final Map<String, Object> settings = new HashMap<>();
    private final PausingConnections connections;
    private final List<SessionFactory> nodes;
    private final SessionFactory reference;
    private final OrphanCheck orphans;
    private final TableDump tables;
    private final List<Step> reads = new ArrayList<>();
    private List<KeyedQuery> queries = List.of();

    /** @param url of an empty database */
    InterleavedNodes(Deployment deployment, String url, InterleavedModel model, Mode mode) {
        this(deployment, url, model, mode, Map.of());
    }

    InterleavedNodes(Deployment deployment, String url, InterleavedModel model, Mode mode, Map<String, ?> more) {
        this(deployment, new PausingConnections(url, mode.isolation), model, mode, more);
    }

    InterleavedNodes(
            Deployment deployment,
            PausingConnections connections,
            InterleavedModel model,
            Mode mode,
            Map<String, ?> more) {
        this(deployment, connections, model.entities().toArray(Class<?>[]::new), mode, _ -> more);
        for (Class<?> type : entities) {
            IntStream.range(0, Step.IDS).forEach(id -> addRead(Operation.FIND, type, id, 0));
            if (type.isAnnotationPresent(NaturalIdCache.class)) {
                IntStream.range(0, Step.VALUES).forEach(value -> addRead(Operation.FIND_BY_NATURAL_ID, type, 0, value));
            }
        }
        if (mode != Mode.PLAIN && mode != Mode.BATCHES) {
            model.entities().forEach(type -> addRead(Operation.QUERY_ENTITIES, type, 0, 1));
        }
    }

    /** Maps {@link KeyedEntities}, with more settings for each node. */
    InterleavedNodes(Deployment deployment, String url, Mode mode, IntFunction<Map<String, ?>> more) {
        this(deployment, new PausingConnections(url, mode.isolation), KeyedEntities.all(), mode, more);
    }

    private InterleavedNodes(
            Deployment deployment,
            PausingConnections connections,
            Class<?>[] entities,
            Mode mode,
            IntFunction<Map<String, ?>> more) {
        this.mode = mode;
        this.connections = connections;
        this.entities = entities;
        settings.putAll(mode.settings);
        settings.put("hibernate.connection.url", connections.url());
        settings.put("hibernate.connection.provider_class", connections);
        // As in Model. Derby rejects one foreign key, because two paths with different delete rules lead to its table.
        settings.put("hibernate.hbm2ddl.halt_on_error", String.valueOf(connections.isMysqlFamily()));
        nodes = deployment.open(node -> with(more.apply(node)), entities);
        settings.putAll(more.apply(0));
        settings.put("hibernate.hbm2ddl.auto", "none");
        settings.remove(KeyedQuery.AUTOMATIC);
        reference = openWith(Comparison.NO_CACHE);
        orphans = reference.fromSession(session -> session.doReturningWork(OrphanCheck::new));
        tables = reference.fromSession(session -> session.doReturningWork(TableDump::new));
    }

    private Map<String, Object> with(Map<String, ?> more) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(more);
        return all;
    }

    void watch(List<KeyedQuery> watched) {
        queries = watched;
    }

    boolean isWatching() {
        return !queries.isEmpty();
    }

    private void addRead(Operation operation, Class<?> type, int id, int value) {
        reads.add(new Step(operation, type, id, Attributes.amount(type), value));
    }

    SessionFactory get(int node) {
        return nodes.get(node);
    }

    SessionFactory reference() {
        return reference;
    }

    /** Opens a session factory with another cache on the same tables. */
    SessionFactory openWith(Map<String, ?> cache) {
        return new Databases().open(with(cache), entities);
    }

    PausingConnections connections() {
        return connections;
    }

    boolean isReadCommitted() {
        return mode.isolation == Connection.TRANSACTION_READ_COMMITTED;
    }

    void truncate() {
        queries = List.of();
        reference.getSchemaManager().truncateMappedObjects();
        connections.suspendPurge();
        nodes.forEach(node -> node.getCache().evictAllRegions());
        nodes.forEach(EarlyLocks::forgiveWrongPredictions);
    }

    /** Sends the loads that this release has queued, so that a run does not depend on their timer. */
    void sendLoads() {
        for (SessionFactory node : nodes) {
            var cache = node.unwrap(SessionFactoryImplementor.class).getCache();
            if (cache.getRegion(cache.getCacheRegionNames().iterator().next()) instanceof BaseRegion region) {
                region.context().store().loads().flush();
            }
        }
    }

    boolean hasOrphans() {
        return reference.fromSession(session -> session.doReturningWork(orphans::findsAny));
    }

    boolean hasOrphans(Connection connection) throws SQLException {
        return orphans.findsAny(connection);
    }

    Map<String, List<String>> readTables() {
        return reference.fromSession(session -> session.doReturningWork(tables::read));
    }

    Map<Object, String> readUncached() {
        return read(reference);
    }

    /** Reads in the transaction of another session. */
    Map<Object, String> readUncached(Connection connection) {
        try (Session session = reference.withOptions().connection(connection).openSession()) {
            return read(session);
        }
    }

    Map<Object, String> read(SessionFactory factory) {
        try (Session session = factory.openSession()) {
            session.beginTransaction();
            Map<Object, String> answers = read(session);
            if (session.getTransaction().getRollbackOnly()) {
                session.getTransaction().rollback();
            } else {
                session.getTransaction().commit();
            }
            return answers;
        }
    }

    /** Prints each row with its associations. */
    Map<Object, String> read(SharedSessionContract session) {
        ScriptRunner runner = new ScriptRunner(session.getFactory(), session);
        Map<Object, String> answers = new LinkedHashMap<>();
        for (Step step : reads) {
            try {
                answers.put(step, Attributes.print(runner.apply(step), session instanceof Session ? 1 : 0));
            } catch (PersistenceException e) {
                answers.put(step, ScriptRunner.FAILED + e.getClass().getSimpleName());
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(e);
            }
            runner.clear();
        }
        boolean hasAssignees = isWatching() && KeyedEntities.hasAssignees(session.getFactory());
        for (KeyedQuery query : queries) {
            if (hasAssignees || !query.needsAssignees()) {
                answers.put(query, query.print(session));
                runner.clear();
            }
        }
        return answers;
    }

    @Override
    public void close() throws SQLException {
        nodes.forEach(SessionFactory::close);
        reference.close();
        connections.close();
    }
}
