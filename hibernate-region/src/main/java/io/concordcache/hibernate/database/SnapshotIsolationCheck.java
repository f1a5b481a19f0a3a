package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.config.RegionSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MariaDBDialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells which tables rely on MariaDB's {@code innodb_snapshot_isolation} to detect lost updates. It detects only changes after the snapshot, which a hit
 * does not fix (ADR 49). Thread-safe.
 */
public final class SnapshotIsolationCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotIsolationCheck.class);

    /** The query spaces of the entities and collections that can be updated without a comparison of their values. SQL need not increment a version. */
    private final Set<Object> spaces = new HashSet<>();

    /** The names of those that are cached. */
    private final Set<String> cached = new TreeSet<>();

    /** Until the server has answered, this is MariaDB's default. */
    private volatile boolean isOn;

    private boolean hasWarned;

    SnapshotIsolationCheck(SessionFactoryImplementor factory, DatabaseSettings settings) {
        Dialect dialect = factory.getJdbcServices().getDialect();
        if (settings.isolation() == DatabaseSettings.Handling.RESPECT && dialect instanceof MySQLDialect) {
            factory.getMappingMetamodel().forEachEntityDescriptor(this::add);
            factory.getMappingMetamodel().forEachCollectionDescriptor(this::add);
        }
        isOn = dialect instanceof MariaDBDialect && !spaces.isEmpty();
    }

    private void add(EntityPersister entity) {
        boolean isCached = entity.canReadFromCache();
        if (entity.isMutable()
                && !(isCached && entity.getCacheAccessStrategy().getAccessType() == AccessType.READ_ONLY)
                && (!entity.optimisticLockStyle().isAllOrDirty() || excludesAColumn(entity))) {
            Collections.addAll(spaces, (Object[]) entity.getQuerySpaces());
            if (isCached) {
                cached.add(entity.getRootEntityName());
            }
        }
    }

    /** An update of an attribute with {@code @OptimisticLock(excluded = true)} does not compare it. */
    private static boolean excludesAColumn(EntityPersister entity) {
        Type[] types = entity.getPropertyTypes();
        return IntStream.range(0, types.length)
                .anyMatch(i -> entity.getPropertyUpdateability()[i]
                        && !entity.getPropertyVersionability()[i]
                        && !types[i].isCollectionType()
                        && !(types[i] instanceof OneToOneType)
                        && !entity.getPropertyNames()[i].endsWith("Backref"));
    }

    private void add(CollectionPersister collection) {
        if (collection.isMutable() && !collection.isInverse()) {
            Collections.addAll(spaces, (Object[]) collection.getCollectionSpaces());
            if (collection.hasCache()) {
                cached.add(collection.getOwnerEntityPersister().getRootEntityName());
            }
        }
    }

    /** Returns whether any table relies on the variable. */
    public boolean isOn() {
        return isOn;
    }

    /** Returns whether one of these query spaces relies on the variable. */
    public boolean protects(Collection<?> querySpaces) {
        return isOn && querySpaces.stream().anyMatch(spaces::contains);
    }

    /** Reads the variable on a connection of Concord's own. Is called by one thread at a time. */
    void run(Connection connection) {
        if (spaces.isEmpty()) {
            return;
        }
        try {
            List<String> values = new ArrayList<>();
            Connections.forEachRow(
                    connection,
                    "show variables like 'innodb_snapshot_isolation'",
                    List.of(),
                    row -> values.add(row.getString(2)));
            isOn = values.contains("ON");
            if (isOn
                    && !cached.isEmpty()
                    && !hasWarned
                    && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ) {
                hasWarned = true;
                LOG.warn(
                        "innodb_snapshot_isolation detects a lost update only after a transaction's first select. So a transaction that is not read-only"
                                + " gets these entities from the cache only after one: {}. This needs no action. To save that select,"
                                + " set {}isolation=ignore and accept lost updates (see docs/databases.md)",
                        cached,
                        RegionSettings.PREFIX);
            }
        } catch (SQLException e) {
            LOG.debug("Cannot read innodb_snapshot_isolation", e);
        }
    }
}
