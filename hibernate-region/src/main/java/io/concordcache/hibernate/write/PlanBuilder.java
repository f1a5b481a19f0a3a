package io.concordcache.hibernate.write;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.WriteEffects;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.Readers;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.mapping.WatchedTable;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.hibernate.sql.SqlWrite;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.ChangeSink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the writes of one statement into the keys, roles and query spaces that they change. Used once. */
final class PlanBuilder {
    private final RegionContext context;
    private final Map<String, List<WatchedTable>> tables;
    private final DependencyGraph graph;
    private final List<Consumer<ChangeSink>> fixed = new ArrayList<>();
    private final Set<Role> whole = new LinkedHashSet<>();
    private final Set<Role> inserted = new LinkedHashSet<>();
    private final Set<Role> marked = new LinkedHashSet<>();
    private final Set<String> spaces = new LinkedHashSet<>();
    private final Map<Role, List<WritePlan.KeyStep>> keyed = new LinkedHashMap<>();
    private final List<WritePlan.KeyStep> guarded = new ArrayList<>();
    private boolean isOpaque;

    /** @param tables all mapped ones, by name */
    PlanBuilder(RegionContext context, Map<String, List<WatchedTable>> tables) {
        this.context = context;
        this.tables = tables;
        graph = context.database().graph();
    }

    /** Makes each execution ask for a newer catalog, which replaces the plan. */
    void lookForNewObjects() {
        DatabaseProbe database = context.database();
        fixed.add(_ -> database.lookForNewObjects());
    }

    void addAnything() {
        isOpaque = true;
        whole.addAll(context.mapping().cachedRoles());
        graph.tables().forEach(table -> spaces.addAll(graph.querySpacesOf(table)));
    }

    /** @param isInText false if a trigger, a routine, a view or a cascade causes it */
    void add(SqlWrite stated, boolean isInText, DatabaseSchema schema) {
        Readers ofViews = context.database().possibleViews().readersOfMissing(stated.table());
        whole.addAll(ofViews.roles());
        spaces.addAll(ofViews.spaces());
        Set<String> changed = new LinkedHashSet<>(graph.querySpacesOf(stated.table()));
        if (isInText
                && context.sessionFactory().getCache().getTimestampsCache().getRegion()
                        instanceof TimestampsRegionImpl timestamps
                && GuardBinder.of(timestamps, stated) instanceof GuardBinder binder) {
            guarded.add(binder);
            changed.removeIf(binder::replaces);
        }
        spaces.addAll(changed);
        List<Dependency> readers = graph.dependenciesOn(stated.table());
        if (!readers.isEmpty()) {
            SqlWrite write = stated.alsoSetting(setByDatabase(stated, schema));
            readers.forEach(dependency -> add(write, dependency, schema));
        }
    }

    /** Returns null if the database may set any column. */
    private @Nullable Set<String> setByDatabase(SqlWrite write, DatabaseSchema schema) {
        DatabaseSchema.Traits traits = schema.traits().get(write.table());
        if (traits == null) {
            return null;
        }
        Set<String> columns = new HashSet<>(traits.setOnInsert());
        if (write.type() != SqlWrite.Type.INSERT) {
            columns = new HashSet<>(traits.setOnUpdate());
            columns.addAll(context.mapping().table(write.table()).generated());
            columns.addAll(context.mapping().table(write.table()).readOnly());
        }
        return columns.contains(DatabaseSchema.ANY_COLUMN) ? null : columns;
    }

    private void add(SqlWrite write, Dependency dependency, DatabaseSchema schema) {
        TableChange change = new TableChange(write.table(), WriteEffects.typeOf(write), write.columns());
        List<WatchedTable> mapped = tables.getOrDefault(write.table(), List.of());
        if (change.type() == MutationType.INSERT && dependency.use() == Dependency.Use.PRIMARY_ROW) {
            inserted.add(dependency.role());
        }
        if (mapped.isEmpty() && RowReaders.affects(context, change, null, dependency)) {
            whole.add(dependency.role());
        }
        for (WatchedTable table : mapped) {
            if (RowReaders.affects(context, change, table, dependency) && !addsKeys(write, table, dependency, schema)) {
                whole.add(dependency.role());
            }
        }
    }

    private boolean addsKeys(SqlWrite write, WatchedTable table, Dependency dependency, DatabaseSchema schema) {
        Role role = dependency.role();
        List<WatchedTable.Key> keys = RowReaders.keysOf(context, table, dependency);
        Function<String, ColumnType> types =
                column -> schema.columns().getOrDefault(table.name() + "." + column, ColumnType.UNKNOWN);
        List<SqlWrite.Rows> rows =
                Stream.concat(write.before().stream(), write.after().stream()).toList();
        for (WatchedTable.Key key : keys) {
            KeyBinder binder = KeyBinder.of(context, key, rows, types);
            if (binder == null && isLikeInsert(write, table, dependency)) {
                binder = KeyBinder.of(context, key, write.before(), types);
            }
            if (binder == null) {
                return false;
            }
            keyed.computeIfAbsent(role, _ -> new ArrayList<>()).add(binder);
        }
        if (isLikeInsert(write, table, dependency) && mayChangeKey(write, table)) {
            inserted.add(role);
        }
        if (dependency.hasMarkers() && write.type() != SqlWrite.Type.INSERT) {
            marked.add(role); // tells Hibernate's writers that their view of the rows is outdated (ADR 48)
        }
        return !keys.isEmpty();
    }

    /** Returns whether the new identifier that an update may give a row cannot have an entry. */
    private boolean isLikeInsert(SqlWrite write, WatchedTable table, Dependency dependency) {
        return write.type() == SqlWrite.Type.UPDATE
                && RowReaders.isEntityRow(dependency)
                && !RowReaders.affects(
                        context, new TableChange(table.name(), MutationType.INSERT, null), table, dependency);
    }

    private static boolean mayChangeKey(SqlWrite write, WatchedTable table) {
        Set<String> columns = write.columns();
        return columns == null || !Collections.disjoint(columns, table.identityColumns());
    }

    WritePlan build(Set<SqlTrait> traits) {

        Stream.of(inserted, marked, keyed.keySet()).forEach(roles -> roles.removeAll(whole));
        whole.stream().map(context::handleOf).forEach(role -> fixed.add(changes -> changes.addRole(role)));
        inserted.stream().map(context::handleOf).forEach(role -> fixed.add(changes -> changes.addInsert(role)));
        marked.stream()
                .map(context::handleOf)
                .forEach(role -> fixed.add(changes -> changes.addKey(role, role.marker())));
        if (context.sessionFactory().getCache().getTimestampsCache().getRegion() instanceof RegionHandle region) {
            RoleHandle timestamps = RoleHandle.ofRegion(region);
            spaces.stream()
                    .filter(space -> !context.settings().queryExcludedTables().contains(SqlNames.normalize(space)))
                    .map(KeyCodec::ofQuerySpace)
                    .forEach(space -> fixed.add(changes -> changes.addKey(timestamps, space)));
        }
        return fixed.isEmpty() && keyed.isEmpty() && guarded.isEmpty() && traits.isEmpty()
                ? WritePlan.NOTHING
                : new WritePlan(
                        List.copyOf(fixed),
                        Stream.concat(keyed.values().stream().flatMap(List::stream), guarded.stream())
                                .toList(),
                        Set.copyOf(traits),
                        isOpaque);
    }
}
