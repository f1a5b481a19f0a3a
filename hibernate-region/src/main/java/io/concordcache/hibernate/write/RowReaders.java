package io.concordcache.hibernate.write;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.mapping.WatchedTable;
import io.concordcache.hibernate.region.RegionContext;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Decides which entries a changed row affects, whether a statement or the change table tells of it. */
public final class RowReaders {
    private RowReaders() {}

    /** Returns whether the write can affect the reader. The table is null if nothing maps it. */
    public static boolean affects(
            RegionContext context, TableChange change, @Nullable WatchedTable table, Dependency dependency) {
        if (isEntityRow(dependency)) {
            // A new row in the table of a joined subclass may change the class of an existing entity.
            EntityPersister entity = context.sessionFactory()
                    .getMappingMetamodel()
                    .getEntityDescriptor(dependency.role().name());
            return change.type() != MutationType.INSERT
                    || (entity.hasSubclasses()
                            && !SqlNames.normalize(
                                            entity.getMappedTableDetails().getTableName())
                                    .equals(change.table()));
        }
        Set<String> columns = change.columns();
        boolean keepsRow = columns != null && (table == null || Collections.disjoint(columns, table.identityColumns()));
        return dependency.isAffectedBy(keepsRow ? change : new TableChange(change.table(), change.type(), null));
    }

    static boolean isEntityRow(Dependency dependency) {
        return dependency.role().kind() == Role.Kind.ENTITY && dependency.use() == Dependency.Use.PRIMARY_ROW;
    }

    /** Returns how a row names the entries that read it, or nothing if it may affect the whole role. */
    public static List<WatchedTable.Key> keysOf(RegionContext context, WatchedTable table, Dependency dependency) {
        return (dependency.isPerEntry() || dependency.use() == Dependency.Use.ELEMENTS)
                        && context.mapping().loaderSql(dependency.role()) == null
                ? table.keys().stream()
                        .filter(key -> key.role().equals(dependency.role()))
                        .toList()
                : List.of();
    }
}
