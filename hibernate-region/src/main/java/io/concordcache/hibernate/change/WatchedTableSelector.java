package io.concordcache.hibernate.change;

import io.concordcache.hibernate.compat.connection.ConnectionSources;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.config.SqlChangeSettings;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.WatchedTable;
import io.concordcache.hibernate.mapping.WatchedTableAnalyzer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.hibernate.boot.Metadata;
import org.hibernate.cache.CacheException;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.mapping.PersistentClass;
import org.slf4j.LoggerFactory;

/** Checks the settings for changes by plain SQL against a session factory, and selects its tables. */
public final class WatchedTableSelector {
    private static final String SETTING = RegionSettings.SQL_CHANGES_NAME;

    private WatchedTableSelector() {}

    /**
     * Returns the watched tables; none if the feature is off.
     *
     * @param ownEntities the names of the cache's own entities, which are never watched
     * @throws CacheException if the database is not supported, or an entity is unknown
     */
    public static List<WatchedTable> select(
            Metadata metadata,
            SessionFactoryImplementor factory,
            CacheMapping mapping,
            RegionSettings settings,
            Set<String> ownEntities) {
        SqlChangeSettings changes = settings.sqlChanges();
        if (!changes.isEnabled()) {
            return List.of();
        }
        checkDatabase(factory, settings);
        List<PersistentClass> entities = metadata.getEntityBindings().stream()
                .filter(each -> !ownEntities.contains(each.getEntityName()))
                .toList();
        Set<String> roots = (changes.watchesAllEntities()
                        ? entities.stream()
                        : changes.entities().stream().map(name -> find(entities, name)))
                .map(entity -> entity.getRootClass().getEntityName())
                .collect(Collectors.toSet());
        List<WatchedTable> tables = new WatchedTableAnalyzer(metadata, factory, mapping)
                .tablesOf(roots, changes.tables(), settings.queryExcludedTables());
        if (tables.isEmpty()) {
            LoggerFactory.getLogger(WatchedTableSelector.class)
                    .warn("{} has no effect, because neither its entities nor their queries are cached", SETTING);
        }
        return tables;
    }

    private static void checkDatabase(SessionFactoryImplementor factory, RegionSettings settings) {
        Dialect dialect = factory.getJdbcServices().getDialect();
        if (!(dialect instanceof PostgreSQLDialect)) {
            throw new CacheException(SETTING + " supports only PostgreSQL, but the database is "
                    + dialect.getClass().getSimpleName().replace("Dialect", "")
                    + "; remove the setting, and call evictAllRegions() after a change by plain SQL");
        }
        if (factory.getSessionFactoryOptions().isMultiTenancyEnabled()
                || factory.getProperties().get("hibernate.multi_tenant.schema_mapper") != null
                || (settings.database().isEmpty()
                        && ConnectionSources.of(factory).isRouter())) {
            throw new CacheException(
                    SETTING
                            + " needs a single database and schema, but each tenant or route has its own; remove the setting, or use @TenantId");
        }
    }

    private static PersistentClass find(List<PersistentClass> entities, String name) {
        return entities.stream()
                .filter(each -> name.equals(each.getEntityName()) || name.equals(each.getJpaEntityName()))
                .findFirst()
                .orElseThrow(() -> new CacheException(
                        SETTING + " names '" + name + "', which is not an entity; expected all, none, or some of "
                                + entities.stream()
                                        .map(each -> Objects.toString(each.getJpaEntityName(), each.getEntityName()))
                                        .sorted()
                                        .toList()));
    }
}
