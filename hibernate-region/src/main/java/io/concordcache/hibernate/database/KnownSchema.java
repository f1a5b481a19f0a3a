package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.ViewGraph;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The schema as far as it has been read, and what follows from it. Each change is published under this object's lock; readers take none. */
final class KnownSchema {
    private static final Logger LOG = LoggerFactory.getLogger(KnownSchema.class);

    private final SessionFactoryImplementor factory;
    private final CacheMapping mapping;
    private final RowVisibility visibility;
    private final PossibleViews possibleViews;
    private final OtherDatabases others = new OtherDatabases();
    private final Set<String> withHiddenTriggers = new TreeSet<>();
    private final Set<String> withUnreadableTriggers = new TreeSet<>();

    /** The schema in which every table is unknown. */
    private final DatabaseSchema empty;

    private volatile Connections.Work<Catalog> catalogs = JdbcCatalog::new;
    private volatile @Nullable DatabaseSchema schema;
    private volatile RoleTraits roles;
    private volatile ViewGraph views;
    private volatile Set<String> withoutSnapshot = Set.of();
    private volatile @Nullable InputAnalysis inputs;

    KnownSchema(SessionFactoryImplementor factory, CacheMapping mapping, RowVisibility visibility) {
        this.factory = factory;
        this.mapping = mapping;
        this.visibility = visibility;
        empty = new DatabaseSchema(
                List.of(),
                Map.of(),
                mapping.tables().stream()
                        .map(table -> SqlNames.normalize(table.getTableName().getText()))
                        .collect(Collectors.toSet()));
        views = new ViewGraph(mapping, Map.of(), Map.of());
        roles = new RoleTraits(empty, mapping, views, factory);
        possibleViews = new PossibleViews(mapping, factory.getJdbcServices().getDialect(), empty);
    }

    /** Returns null until the first schema is published. */
    @Nullable
    DatabaseSchema schema() {
        return schema;
    }

    OtherDatabases others() {
        return others;
    }

    RoleTraits roles() {
        return roles;
    }

    Set<String> withoutSnapshot() {
        return withoutSnapshot;
    }

    ViewGraph views() {
        return views;
    }

    /** Returns null until the first schema is published. */
    @Nullable
    InputAnalysis inputs() {
        return inputs;
    }

    PossibleViews possibleViews() {
        return possibleViews;
    }

    /** Reads all tables from a catalog, which later readings use too. Does not publish the result. */
    DatabaseSchema readAll(Connection connection, Connections.Work<Catalog> chosen) throws SQLException {
        catalogs = chosen;
        return readAll(connection);
    }

    /** Reads all tables from the catalog of the first reading. Does not publish the result. */
    DatabaseSchema readAll(Connection connection) throws SQLException {
        return read(connection, empty, empty.unknownTables());
    }

    /** Adds some tables to a schema. Does not publish the result. */
    DatabaseSchema read(Connection connection, DatabaseSchema known, Set<String> wanted) throws SQLException {
        return new SchemaReader(connection, catalogs.execute(connection), mapping, CacheMapping.hasTenants(factory))
                .including(others.names())
                .read(known, wanted);
    }

    /** Makes all tables unknown. Returns false if no schema has been published. */
    synchronized boolean forgetTables() {
        DatabaseSchema known = schema;
        if (known != null) {
            publish(known.forgetting(empty.unknownTables()));
        }
        return known != null;
    }

    /** Returns false, and publishes nothing, if the schemas are equal or another one has been published meanwhile. */
    @SuppressWarnings("ReferenceEquality") // a compare-and-set
    synchronized boolean replace(DatabaseSchema before, DatabaseSchema after) {
        boolean replaces = schema == before && !after.equals(before);
        if (replaces) {
            publish(after);
        }
        return replaces;
    }

    synchronized void publish(DatabaseSchema found) {
        InputAnalysis analysis = new InputAnalysis(mapping, found, factory);
        ViewGraph graph = analysis.views();
        RoleTraits traits = new RoleTraits(found, mapping, graph, factory);
        warnOfUnreadableTriggers(found.writes());
        Set<String> untransactional =
                found.writes() instanceof WriteCatalog writes ? writes.relationsWithoutTransactions() : Set.of();
        // If all mapped tables lack transactions, the snapshot concerns no cached data, and waiting for one would
        // prevent all hits.
        boolean areAll = !found.traits().isEmpty()
                && untransactional.containsAll(found.traits().keySet());
        withoutSnapshot = areAll ? Set.of() : untransactional;
        roles = traits;
        views = graph;
        possibleViews.update(found);
        schema = found;
        visibility.update(found, analysis);
        inputs = analysis;
    }

    private void warnOfUnreadableTriggers(@Nullable WriteCatalog writes) {
        if (writes != null && withHiddenTriggers.addAll(writes.tablesWithHiddenTriggers())) {
            LOG.warn(
                    "Each write to {} tables, such as {}, clears the second-level cache, because the database does not show whether they have triggers."
                            + " On MySQL, run GRANT TRIGGER ON <database>.* TO <user>. If no trigger changes cached data, you can set {}hidden-triggers=ignore",
                    withHiddenTriggers.size(),
                    withHiddenTriggers.stream().limit(5).toList(),
                    RegionSettings.PREFIX);
        }
        if (writes != null && withUnreadableTriggers.addAll(writes.tablesWithUnreadableTriggers())) {
            LOG.warn(
                    "A write that fires a trigger of the tables {} clears the second-level cache, because the trigger's source is hidden, is not SQL, or runs dynamic SQL."
                            + " On MariaDB, grant the TRIGGER privilege. If the source is hidden and writes no cached table, you can set {}hidden-triggers=ignore",
                    withUnreadableTriggers,
                    RegionSettings.PREFIX);
        }
    }
}
