package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.KeyEquality;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.ViewGraph;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.persister.entity.EntityPersister;

/** What a schema means for the keys, the references and the written state of the cached roles. Immutable. */
public final class RoleTraits {
    private final Map<Role, KeyEquality> keys = new HashMap<>();
    private final Set<Role> setOnInsert = new HashSet<>();
    private final Set<Role> setOnUpdate = new HashSet<>();
    private final Set<Role> onWrittenViews = new HashSet<>();
    private final Set<Role> sharedByTenants = new HashSet<>();

    private final CacheMapping mapping;
    private final UnconstrainedReferences unconstrained;
    private final boolean hasTableWithoutTransactions;

    RoleTraits(DatabaseSchema schema, CacheMapping mapping, ViewGraph views, SessionFactoryImplementor factory) {
        this.mapping = mapping;
        unconstrained = new UnconstrainedReferences(schema, factory.getMappingMetamodel());
        WriteCatalog writes = schema.writes();
        hasTableWithoutTransactions = writes != null
                && schema.traits().keySet().stream()
                        .anyMatch(table -> writes.relation("", table) instanceof WriteCatalog.Relation relation
                                && relation.traits().contains(WriteCatalog.Trait.COMMITS_AT_ONCE));
        if (writes != null) {
            findSharedTables(new InputWalk.Database(writes.reads(), mapping, schema.unknownTables(), true), writes);
        }
        views.graph().tables().stream()
                .flatMap(table -> views.graph().dependenciesOn(table).stream())
                .filter(each -> each.use() == Dependency.Use.VIEW)
                .forEach(each -> onWrittenViews.add(each.role()));
        mapping.cachedRoles()
                .forEach(role -> keys.put(role, mapping.limitations().keyEquality(role, schema.columns())));
        schema.traits()
                .forEach((table, traits) -> mapping.graph().dependenciesOn(table).stream()
                        .filter(each -> each.isPerEntry() && each.role().kind() != Role.Kind.COLLECTION)
                        .forEach(each -> add(
                                each,
                                traits,
                                factory.getMappingMetamodel()
                                        .getEntityDescriptor(each.role().name()))));
    }

    /**
     * If some table exists in several schemas, one that exists only once is shared through the search path. A view, a synonym or a linked table may lead
     * to another database, which other tenants' databases may link to as well.
     */
    private void findSharedTables(InputWalk.Database database, WriteCatalog writes) {
        Map<SqlInputs.Name, Set<ReadCatalog.Relation>> reached = new HashMap<>();
        mapping.tablesOfTenants()
                .values()
                .forEach(table -> reached.computeIfAbsent(
                        table, _ -> new InputWalk(SqlInputs.ofRelation(table), database).relations()));
        boolean hasCopies = reached.values().stream().anyMatch(relations -> copiesIn(relations) > 1);
        mapping.tablesOfTenants().forEach((role, table) -> {
            Set<ReadCatalog.Relation> relations = reached.getOrDefault(table, Set.of());
            long copies = copiesIn(relations);
            if ((hasCopies && copies == 1)
                    || relations.stream()
                            .anyMatch(each -> (each.isView() && copies <= 1) || mayBeLinked(each, writes))) {
                sharedByTenants.add(role);
            }
        });
    }

    /** The engines of MySQL and MariaDB that link to another server, such as FEDERATED, count as having no transactions. */
    private static boolean mayBeLinked(ReadCatalog.Relation table, WriteCatalog writes) {
        return writes.relation("", table.name()) instanceof WriteCatalog.Relation relation
                && (relation.traits().contains(WriteCatalog.Trait.HIDES_RULES)
                        || relation.traits().contains(WriteCatalog.Trait.COMMITS_AT_ONCE));
    }

    /** Returns in how many schemas the most frequent of the base tables exists. */
    private static long copiesIn(Set<ReadCatalog.Relation> relations) {
        return relations.stream()
                .filter(relation -> !relation.isView())
                .collect(Collectors.groupingBy(ReadCatalog.Relation::name, Collectors.counting()))
                .values()
                .stream()
                .reduce(0L, Math::max);
    }

    /** Refines {@link CacheMapping#isPerTenant} by what the catalog shows of the role's table. */
    public boolean isPerTenant(Role role) {
        return mapping.isPerTenant(role) && !sharedByTenants.contains(role);
    }

    private void add(Dependency row, DatabaseSchema.Traits table, EntityPersister entity) {
        if (missesChange(row, table.setOnInsert(), entity.getInsertGeneratedProperties())) {
            setOnInsert.add(row.role());
        }
        // Hibernate reads nothing back after an update of only the version.
        if (missesChange(
                row, table.setOnUpdate(), entity.isVersioned() ? List.of() : entity.getUpdateGeneratedProperties())) {
            setOnUpdate.add(row.role());
        }
    }

    private static boolean missesChange(Dependency row, Set<String> changed, List<? extends ModelPart> readBack) {
        Set<String> missed = new HashSet<>(changed);
        readBack.forEach(part -> part.forEachSelectable(
                (index, column) -> missed.remove(SqlNames.normalize(column.getSelectionExpression()))));
        return missed.stream()
                .anyMatch(column -> column.equals(DatabaseSchema.ANY_COLUMN)
                        || column.equals(DatabaseSchema.WRITTEN_COLUMNS)
                        || row.readsAll(Set.of(column)));
    }

    /** Returns whether a rollback does not undo the writes to some table whose content may be cached. */
    public boolean hasTableWithoutTransactions() {
        return hasTableWithoutTransactions;
    }

    public UnconstrainedReferences unconstrained() {
        return unconstrained;
    }

    public KeyEquality keyEquality(Role role) {
        return keys.getOrDefault(role, KeyEquality.EXACT);
    }

    /** Returns whether the database may set a column of an entity or natural id in an insert or update, without Hibernate's knowledge. */
    public boolean isRewritten(Role role, MutationType event) {
        return (event == MutationType.INSERT ? setOnInsert : setOnUpdate).contains(role);
    }

    /** Returns whether an update must invalidate a natural id that it leaves unchanged. */
    public boolean mayChangeKey(Role role) {
        return setOnUpdate.contains(role);
    }

    /** Returns whether the role reads further tables through a view, a function or a fragment. */
    public boolean readsWrittenView(Role role) {
        return !onWrittenViews.isEmpty() && onWrittenViews.contains(role);
    }
}
