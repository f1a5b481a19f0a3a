package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.InputAnalysis;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.CascadeGraph;
import io.concordcache.hibernate.mapping.Collation;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.KeySource;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.entity.EntityPersister;

/** Names the mappings whose writes of single rows clear a role, with the remedies. */
public final class ClearReport {
    private final RegionContext context;
    private final CacheMapping mapping;

    /** The names of the roles, by the write and its remedy. */
    private final Map<String, Set<String>> roles = new TreeMap<>();

    private final Map<Role, MissReason> reasons = new HashMap<>();

    private ClearReport(RegionContext context) {
        this.context = context;
        mapping = context.mapping();
    }

    public static ClearReport of(RegionContext context) {
        ClearReport report = new ClearReport(context);
        DatabaseSchema schema = Objects.requireNonNullElseGet(
                context.database().schema(), () -> new DatabaseSchema(List.of(), Map.of(), Set.of()));
        DependencyGraph graph = context.database().graph();
        CascadeGraph cascades = graph.cascades(schema.cascades());
        report.mapping.cachedRoles().forEach(report::checkKeys);
        for (String table : graph.tables()) {
            if (report.mapping.table(table).isPhysical()) {
                graph.dependenciesOn(table).forEach(each -> report.checkDependency(each, schema));
                report.checkWritesThroughView(table, cascades);
                cascades.from(table).forEach(rule -> report.checkCascade(rule, cascades, schema));
            }
        }
        return report;
    }

    /** Returns the reason for misses after a clear of the role, which names the cause if the mapping has exactly one. */
    public MissReason likelyReason(Role role) {
        return reasons.getOrDefault(role, MissReason.CLEARED);
    }

    /** Returns one message, or nothing if there is no such mapping. */
    public Optional<String> message() {
        return roles.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "These writes of single rows clear all cached entries of a role (see 'What still clears' in docs/hibernate-reference.md):"
                                + roles.entrySet().stream()
                                        .map(each -> "\n  " + String.join(", ", each.getValue()) + ": " + each.getKey())
                                        .collect(Collectors.joining()));
    }

    private void add(Role role, ClearCause cause, String write, String remedy) {
        InputAnalysis inputs = context.database().inputs();
        boolean isKnown = inputs == null || inputs.of(role).unknown() == null;
        if (isKnown
                && mapping.signature(role) != null
                && !context.database().visibility().isKnownToDiffer(role)) {
            reasons.merge(role, cause.missReason(), (one, other) -> one == other ? one : MissReason.CLEARED);
            if (!context.automatic().roles().contains(role)) {
                roles.computeIfAbsent(write + ". " + remedy, first -> new TreeSet<>())
                        .add(role.label());
            }
        }
    }

    private void checkKeys(Role role) {
        if (context.database().roles().keyEquality(role).collation() == Collation.LOOSE && !hasGeneratedUuids(role)) {
            add(
                    role,
                    ClearCause.AMBIGUOUS_ID,
                    "each change, because keys may differ in Java but not in the database, by case, scale or time zone",
                    "Use an integer, UUID or Instant, or give the column a case-sensitive collation, as with @Collate");
        }
    }

    private boolean hasGeneratedUuids(Role role) {
        MappingMetamodelImplementor model = context.sessionFactory().getMappingMetamodel();
        EntityPersister owner = role.kind() == Role.Kind.COLLECTION
                ? model.getCollectionDescriptor(role.name()).getOwnerEntityPersister()
                : model.getEntityDescriptor(role.name());
        return role.kind() != Role.Kind.NATURAL_ID
                && owner.getGenerator()
                        .getClass()
                        .getSimpleName()
                        .toLowerCase(Locale.ROOT)
                        .contains("uuid");
    }

    private void checkDependency(Dependency dependency, DatabaseSchema schema) {
        Role role = dependency.role();
        Set<Role> writers = new HashSet<>(mapping.table(dependency.table()).roles());
        writers.removeIf(writer -> dependency.isPerEntry() && writer.name().equals(role.name()));
        if (writers.isEmpty()) {
            return;
        }
        KeySource keys = dependency.keys();
        String write = "a change of what it reads from " + dependency.table();
        if (dependency.use() == Dependency.Use.VIEW) {
            addViewReader(role, write + " through a view");
        } else if (keys == null && dependency.use() == Dependency.Use.SUBQUERY) {
            add(
                    role,
                    ClearCause.SUBQUERY,
                    write + " by a subquery or @Synchronize",
                    "Use a formula on one table and a plain key, as in 'from child c where c.parent_id = id', or store the result in a column");
        } else if (keys == null
                || mapping.keyShape(role) == null
                || !mapping.table(dependency.table()).storesAsBound(keys.columns())) {
            add(
                    role,
                    ClearCause.UNKNOWN_KEY,
                    write + ", because no plain columns lead to its key",
                    "Join by identifiers, without formulas, custom SQL, column transformers, composite user types or TABLE_PER_CLASS");
        } else if (keys.referrers() != null
                && mapping.isPerTenant(role)
                && !writers.stream().allMatch(mapping::isPerTenant)) {
            add(
                    role,
                    ClearCause.SHARED_BY_TENANTS,
                    write + ", which all tenants share",
                    "If that is frequent, do not cache this entity or collection");
        } else if (keys.referrers() != null && !isSelectable(keys.referrers().table(), schema)) {
            addUnselectable(role, write, keys.referrers().table());
        }
    }

    private void addViewReader(Role role, String write) {
        add(role, ClearCause.SUBQUERY, write, "If that is frequent, do not cache this entity or collection");
    }

    private void checkWritesThroughView(String table, CascadeGraph cascades) {
        if (mapping.viewCandidates().isWritable(table)) {
            for (Role role : context.database()
                    .views()
                    .readersBehind(table, MutationType.UPDATE, cascades)
                    .roles()) {
                add(
                        role,
                        ClearCause.SUBQUERY,
                        "a write through the view " + table,
                        "Write the entity of its table instead, or map the view as @Immutable");
            }
        }
    }

    private void checkCascade(Cascade rule, CascadeGraph cascades, DatabaseSchema schema) {
        MappedTable parent = mapping.table(rule.cause().table());
        Set<String> referenced = rule.cause().columns();
        if (referenced != null
                && referenced.stream()
                        .allMatch(column -> parent.writersOf(column).isEmpty())) {
            return;
        }
        String child = rule.effect().table();
        Set<String> foreignKey = rule.link().keySet();
        List<String> rowKey = mapping.table(child).rowKey();
        boolean isNoticed = (!rowKey.isEmpty() && foreignKey.containsAll(rowKey))
                || (context.settings().allCommitsLockOrLease()
                        && !PathChecks.witnesses(context, child, foreignKey).isEmpty());
        String write = (referenced == null ? "a delete from " : "a change of " + String.join(", ", referenced) + " in ")
                + parent.name() + ", which cascades to " + child;
        for (TableChange change : cascades.closureOf(rule.effect())) {
            for (Dependency reader : context.database().graph().dependenciesOn(change.table())) {
                if (!reader.isAffectedBy(change)) {
                    continue;
                }
                if (reader.use() == Dependency.Use.VIEW) {
                    addViewReader(reader.role(), write + ", and so reaches a view");
                } else if (foreignKey.isEmpty()) {
                    add(
                            reader.role(),
                            ClearCause.CASCADE,
                            write,
                            referenced == null
                                    ? "Use ON DELETE CASCADE or SET NULL"
                                    : "If that is frequent, refer to the identifier instead");
                } else if (!isNoticed && !(change.equals(rule.effect()) && reader.readsAll(foreignKey))) {
                    add(
                            reader.role(),
                            ClearCause.CASCADE,
                            write,
                            "Map and cache that table with its foreign key (with on-unavailable=fail, and without sql-changes), or replace the database's cascade with Hibernate's");
                } else if (!isSelectable(child, schema)) {
                    addUnselectable(reader.role(), write, child);
                } else if (mapping.isPerTenant(reader.role())
                        && !parent.roles().stream().allMatch(mapping::isPerTenant)) {
                    add(
                            reader.role(),
                            ClearCause.SHARED_BY_TENANTS,
                            write + " for all tenants",
                            "If that is frequent, do not cache this entity or collection");
                }
            }
        }
    }

    private boolean isSelectable(String table, DatabaseSchema schema) {
        return mapping.table(table).sqlName() != null
                && !schema.unreadableTables().contains(table);
    }

    private void addUnselectable(Role role, String write, String table) {
        add(
                role,
                ClearCause.UNKNOWN_KEY,
                write + ", because its keys cannot be selected",
                "The table " + table + " needs a unique name, the SELECT privilege and no row-level security");
    }
}
