package io.concordcache.hibernate.registry;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.guard.GuardLayouts;
import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.CascadeGraph;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.KeySource;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.write.RowReaders;
import io.concordcache.raft.core.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.jspecify.annotations.Nullable;

/** Derives a session factory's profile from its dependencies and the cascades of its schema. */
final class ProfileAnalyzer {
    private final RegionContext context;
    private final @Nullable DatabaseSchema schema;
    private final DependencyGraph graph;
    private final Map<Profile.Interest, Set<String>> interests = new HashMap<>();

    private ProfileAnalyzer(RegionContext context) {
        this.context = context;
        schema = context.database().schema();
        graph = context.database().graph();
    }

    static Profile analyze(RegionContext context) {
        ProfileAnalyzer analyzer = new ProfileAnalyzer(context);
        analyzer.graph.tables().forEach(analyzer::addReaders);
        analyzer.addCascades();
        analyzer.addLayouts();
        return new Profile(analyzer.interests);
    }

    /** Returns null if the query cache is off. */
    static @Nullable RegionHandle timestampsOf(RegionContext context) {
        return context.sessionFactory().getCache().getTimestampsCache().getRegion() instanceof RegionHandle region
                ? region
                : null;
    }

    private void addReaders(String table) {
        for (MutationType type : MutationType.values()) {
            TableChange change = new TableChange(table, type, null);
            spacesOf(table).forEach(space -> add(change, space, ""));
        }
        for (Dependency each : graph.dependenciesOn(table)) {
            String rule = ruleOf(each);
            for (MutationType type : MutationType.values()) {
                TableChange any = new TableChange(table, type, null);
                if (each.isAffectedBy(any) || RowReaders.affects(context, any, null, each)) {
                    add(
                            type == MutationType.UPDATE ? new TableChange(table, type, columnsOf(each)) : any,
                            targetOf(each),
                            rule);
                }
            }
        }
    }

    /** Returns null if any update matters, as when the database sets a column that the role reads. */
    private @Nullable Set<String> columnsOf(Dependency dependency) {
        Set<String> read = dependency.columns();
        KeySource keys = dependency.keys();
        if (read == null || keys == null) {
            return null;
        }
        MappedTable table = context.mapping().table(dependency.table());
        Set<String> setByDatabase = new HashSet<>(table.generated());
        setByDatabase.addAll(table.readOnly());
        DatabaseSchema.Traits traits = schema == null ? null : schema.traits().get(dependency.table());
        if (traits != null) {
            setByDatabase.addAll(traits.setOnUpdate());
        }
        return setByDatabase.contains(DatabaseSchema.ANY_COLUMN) || !Collections.disjoint(setByDatabase, read)
                ? null
                : Profile.union(read, Set.copyOf(keys.columns()));
    }

    /** A writer with another layout does not lock the guards that this version reads, and so must lock the query space. */
    private void addLayouts() {
        if (timestampsOf(context) instanceof TimestampsRegionImpl timestamps
                && timestamps.guards().layouts() instanceof GuardLayouts layouts) {
            layouts.declared().forEach((table, layout) -> {
                String rule = "layout " + Long.toHexString(layout.signature());
                for (Bytes space : timestamps.guards().spacesGuardedBy(table)) {
                    for (MutationType type : MutationType.values()) {
                        TableChange change = new TableChange(table, type, null);
                        add(change, Target.ofSpace(timestamps, space), rule);
                        if (!context.store().detectsConflicts()) {
                            // Other writers cannot tell whether this one has moved their rows.
                            add(change, Target.ofSpace(timestamps, space), "unlocked commits");
                        }
                    }
                }
            });
        }
    }

    /** A writer may not know a foreign key that has come with this version. */
    private void addCascades() {
        List<Cascade> reported = schema == null ? List.of() : schema.cascades();
        CascadeGraph cascades = graph.cascades(reported);
        Set<String> tables = new HashSet<>(graph.tables());
        reported.forEach(rule -> tables.add(rule.cause().table()));
        for (String table : tables) {
            for (Cascade rule : cascades.from(table)) {
                cascades.closureOf(rule.effect()).forEach(effect -> addEffect(rule.cause(), effect));
            }
        }
    }

    private void addEffect(TableChange cause, TableChange effect) {
        String cascade = "cascade to " + effect.table();
        spacesOf(effect.table()).forEach(space -> add(cause, space, cascade));
        graph.dependenciesOn(effect.table()).stream()
                .filter(each -> each.isAffectedBy(effect))
                .forEach(each -> add(cause, targetOf(each), cascade + " " + ruleOf(each)));
    }

    private void add(TableChange change, Target target, String rule) {
        Set<String> columns = change.columns();
        interests.merge(
                new Profile.Interest(change.table(), change.type(), target, rule),
                columns == null || columns.isEmpty() ? Set.of(Profile.ANY_COLUMN) : Set.copyOf(columns),
                Profile::union);
    }

    private Target targetOf(Dependency dependency) {
        return Target.of(context.handleOf(dependency.role()));
    }

    private List<Target> spacesOf(String table) {
        RegionHandle timestamps = timestampsOf(context);
        return timestamps == null
                ? List.of()
                : graph.querySpacesOf(table).stream()
                        .filter(space ->
                                !context.settings().queryExcludedTables().contains(SqlNames.normalize(space)))
                        .map(space -> Target.ofSpace(timestamps, KeyCodec.ofQuerySpace(space)))
                        .toList();
    }

    /** Returns a hash of all that decides which keys a changed row has. */
    private String ruleOf(Dependency dependency) {
        List<Object> parts = new ArrayList<>(
                List.of(dependency.use().name(), context.mapping().isPerTenant(dependency.role())));
        KeySource keys = dependency.keys();
        if (keys != null) {
            parts.add(keys.columns());
            KeySource.Referrers referrers = keys.referrers();
            if (referrers != null) {
                parts.addAll(List.of(referrers.table(), referrers.columns(), referrers.keyColumns()));
            }
        }
        keyOf(dependency.role())
                .forEachSelectable((_, column) -> parts.addAll(List.of(
                        column.getSelectionExpression(),
                        column.getJdbcMapping().getJavaTypeDescriptor().getTypeName(),
                        column.getJdbcMapping().getJdbcJavaType().getTypeName())));
        return UUID.nameUUIDFromBytes(parts.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private ModelPart keyOf(Role role) {
        MappingMetamodelImplementor model = context.sessionFactory().getMappingMetamodel();
        return switch (role.kind()) {
            case ENTITY -> model.getEntityDescriptor(role.name()).getIdentifierMapping();
            case NATURAL_ID -> model.getEntityDescriptor(role.name()).getNaturalIdMapping();
            case COLLECTION ->
                model.getCollectionDescriptor(role.name())
                        .getAttributeMapping()
                        .getKeyDescriptor()
                        .getKeyPart();
        };
    }
}
