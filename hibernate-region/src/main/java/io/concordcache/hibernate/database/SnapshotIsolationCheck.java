package io.concordcache.hibernate.database;

import io.concordcache.raft.log.Log;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.slf4j.Logger;

/** Warns if hits keep MariaDB's {@code innodb_snapshot_isolation} from detecting lost updates. Preventing that would cost each transaction a statement (ADR 49). */
final class SnapshotIsolationCheck {
    private static final Logger LOG = Log.of(SnapshotIsolationCheck.class);

    private SnapshotIsolationCheck() {}

    /** @param connection one of Concord's own, to MySQL or MariaDB */
    static void run(Connection connection, SessionFactoryImplementor factory) {
        Set<String> unversioned = new TreeSet<>();
        factory.getMappingMetamodel().forEachEntityDescriptor(entity -> {
            if (entity.canReadFromCache()
                    && entity.isMutable()
                    && entity.getCacheAccessStrategy().getAccessType() != AccessType.READ_ONLY
                    && !entity.isVersioned()
                    && !entity.optimisticLockStyle().isAllOrDirty()) {
                unversioned.add(entity.getRootEntityName());
            }
        });
        try {
            Connections.forEachRow(connection, "show variables like 'innodb_snapshot_isolation'", List.of(), row -> {
                if (row.getString(2).equals("ON") && !unversioned.isEmpty()) {
                    LOG.warn(
                            "innodb_snapshot_isolation detects a lost update only after a transaction's first select, which a cache hit replaces."
                                    + " If you rely on it, give these entities a @Version: {} (see docs/databases.md)",
                            unversioned);
                }
            });
        } catch (SQLException e) {
            LOG.debug("Cannot read innodb_snapshot_isolation", e);
        }
    }
}
