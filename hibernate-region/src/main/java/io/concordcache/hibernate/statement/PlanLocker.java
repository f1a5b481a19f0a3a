package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.jdbc.Parameters;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.ChangeSink;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.write.WritePlan;
import io.concordcache.raft.core.value.Bytes;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.persister.collection.CollectionPersister;

/**
 * Adds what an HQL, criteria or native statement changes to its session's locks, by the same plan as for a statement through JDBC.
 *
 * @param isObserved whether the JDBC observer certainly sees the statement. Only it tells other layouts of the guards that a commit locks
 */
record PlanLocker(RegionContext context, SessionLocks locks, boolean isObserved) implements ChangeSink {
    /** For each table and transaction, with the writes of entities. A batch job then locks the query space. */
    private static final int MAX_STATEMENTS = 100;

    void lock(WritePlan plan, Parameters parameters) {
        if (plan.writes()) {
            locks.recordWrite();
            plan.addTo(this, parameters);
        }
    }

    /** Links without a foreign key may lose or find their targets, when rows of these tables come or go. */
    void lockLinksTo(Set<String> tables) {
        for (Role role : context.mapping().cachedRoles()) {
            if (role.kind() == Role.Kind.COLLECTION) {
                CollectionPersister collection =
                        context.sessionFactory().getMappingMetamodel().getCollectionDescriptor(role.name());
                if (!collection.isOneToMany()
                        && collection
                                        .getAttributeMapping()
                                        .getElementDescriptor()
                                        .getPartMappingType()
                                instanceof EntityMappingType target
                        && Stream.of(target.getEntityPersister().getQuerySpaces())
                                .anyMatch(space -> tables.contains(SqlNames.normalize(space.toString())))) {
                    addRole(context.handleOf(role));
                }
            }
        }
    }

    @Override
    public void addKey(RoleHandle role, Bytes key) {
        if (role.region().isTimestamps()) {
            locks.lockSpace(role.region(), key);
        } else {
            locks.lockUnreported(role, List.of(key));
            locks.rows().recordChange(role);
        }
    }

    @Override
    public void addGuards(RoleHandle role, Collection<Bytes> guards, RoleHandle timestamps) {
        if (isObserved && locks.isDeferred() && locks.rows().countSelect(role) <= MAX_STATEMENTS) {
            locks.lockAliases(role, List.copyOf(guards));
        } else {
            role.guardedSpaces().forEach(space -> addKey(timestamps, space));
        }
    }

    @Override
    public void addRole(RoleHandle role) {
        locks.lockAll(role, ClearCause.BULK_STATEMENT);
    }

    @Override
    public void addInsert(RoleHandle role) {
        locks.rows().recordInsert(role);
    }
}
