package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.CascadeGraph;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.sql.BuiltInNames;
import io.concordcache.hibernate.sql.SqlSummary;
import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.hibernate.sql.SqlValue;
import io.concordcache.hibernate.sql.SqlWrite;
import io.concordcache.hibernate.sql.SqlWrite.Rows;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All that one statement may write, through routines, triggers, views, partitions and cascades. Does no I/O. */
public final class WriteEffects {
    /** Stands for any change of any table. */
    public static final TableChange ANY_TABLE = new TableChange("", MutationType.UPDATE, null);

    /** Concord's own tables, and those of Flyway and Liquibase. */
    private static final Pattern BOOKKEEPING = Pattern.compile(
            "concord_(outbox|lease|change|change_cursor)|flyway_schema_history|databasechangelog(lock|history)?");

    /**
     * What is known of the database.
     *
     * @param catalog null if it is unknown or outdated
     * @param isTemporary tests the names that the catalog lacks
     */
    public record Database(@Nullable WriteCatalog catalog, CascadeGraph cascades, Predicate<String> isTemporary) {
        /** Returns what a schema tells. It is null if it is unknown or outdated. */
        public static Database of(
                @Nullable DatabaseSchema schema, CacheMapping mapping, Predicate<String> isTemporary) {
            WriteCatalog catalog = schema == null ? null : schema.writes();
            List<Cascade> cascades = schema == null || catalog == null
                    ? List.of()
                    : Stream.concat(schema.cascades().stream(), catalog.cascades().stream())
                            .distinct()
                            .toList();
            return new Database(catalog, mapping.graph().cascades(cascades), isTemporary);
        }
    }

    /** @param isReported whether it is locked already, so that only its triggers count */
    private record Step(SqlWrite write, boolean isReported) {}

    private final Database database;
    private final Set<SqlWrite> writes = new LinkedHashSet<>();
    private final Set<SqlTrait> traits = EnumSet.noneOf(SqlTrait.class);
    private final Set<String> temporaryTables = new HashSet<>();
    private final Set<String> unknownTables = new HashSet<>();
    private final Set<String> droppedTables = new HashSet<>();
    private final Set<Object> seen = new HashSet<>();
    private final Deque<SqlSummary> bodies = new ArrayDeque<>();
    private final Deque<Step> steps = new ArrayDeque<>();
    private boolean isOpaque;
    private boolean hasUnknownNames;

    /**
     * Follows a statement.
     *
     * @param isReported whether its own writes and their cascades are locked already
     */
    public WriteEffects(SqlSummary statement, boolean isReported, Database database) {
        this.database = database;
        traits.addAll(statement.traits());
        add(statement, isReported);
        while (!bodies.isEmpty() || !steps.isEmpty()) {
            if (bodies.isEmpty()) {
                follow(steps.pop());
            } else {
                add(bodies.pop(), false);
            }
        }
        if (!droppedTables.stream().allMatch(this::isTemporary)) {
            isOpaque = true;
            traits.add(SqlTrait.CHANGES_SCHEMA);
        }
        if (!unknownTables.stream().allMatch(this::isTemporary)) {
            addUnknownName();
        }
        if (isOpaque) {
            traits.remove(SqlTrait.ENDS);
        }
    }

    /** Omits the tables in foreign schemas. */
    public Set<SqlWrite> writes() {
        return writes;
    }

    public Set<TableChange> tables() {
        return isOpaque
                ? Set.of(ANY_TABLE)
                : writes.stream()
                        .map(write -> new TableChange(write.table(), typeOf(write), write.columns()))
                        .collect(Collectors.toUnmodifiableSet());
    }

    public Set<SqlTrait> traits() {
        return traits;
    }

    /** Returns whether the statement may write anything. */
    public boolean isOpaque() {
        return isOpaque;
    }

    /** Returns whether a newer catalog may tell more. */
    public boolean hasUnknownNames() {
        return hasUnknownNames;
    }

    private boolean isTemporary(String table) {
        WriteCatalog catalog = database.catalog;
        return catalog != null
                && catalog.relation("", table) == null
                && (temporaryTables.contains(table) || database.isTemporary.test(table));
    }

    private void addUnknownName() {
        isOpaque = true;
        hasUnknownNames = true;
    }

    private void add(SqlSummary code, boolean isReported) {
        isOpaque |= code.isOpaque();
        temporaryTables.addAll(code.temporaryTables());
        droppedTables.addAll(code.droppedTables());
        if (code.traits().contains(SqlTrait.CHANGES_SCHEMA)) {
            traits.add(SqlTrait.CHANGES_SCHEMA);
        }
        code.writes().forEach(write -> push(write, isReported && write.type() != SqlWrite.Type.CREATE));
        WriteCatalog catalog = database.catalog;
        for (String name : code.functions()) {
            if (catalog != null) {
                catalog.routines().getOrDefault(name, Set.of()).forEach(this::run);
            } else if (!BuiltInNames.contains(name)) {
                addUnknownName();
            }
        }
        code.procedures().forEach(this::call);
        if (catalog != null) {
            code.names().forEach(name -> read(name, catalog));
        }
    }

    /** Runs what a name implies, and the functions of a view and of the views below it. */
    private void read(String name, WriteCatalog catalog) {
        catalog.implied().getOrDefault(name, Set.of()).forEach(this::run);
        WriteCatalog.Relation view = catalog.relation("", name);
        if (view != null && seen.add(name)) {
            view.functions()
                    .forEach(each ->
                            catalog.routines().getOrDefault(each, Set.of()).forEach(this::run));
            view.sources().forEach(each -> read(each, catalog));
        }
    }

    /** Unlike a function or a trigger, a procedure can control the transaction. */
    private void call(String name) {
        WriteCatalog catalog = database.catalog;
        Set<SqlSummary> procedure = catalog == null ? null : catalog.routines().get(name);
        if (procedure == null) {
            if (!name.equals("identity")) { // how Hibernate asks HSQLDB for a generated key
                addUnknownName();
                traits.add(SqlTrait.MAY_COMMIT);
            }
            return;
        }
        for (SqlSummary body : procedure) {
            traits.addAll(body.traits());
            if (body.isOpaque()) {
                traits.add(SqlTrait.MAY_COMMIT);
            }
            run(body);
        }
    }

    private void run(SqlSummary body) {
        if (seen.add(body)) {
            bodies.add(body);
        }
    }

    private void push(SqlWrite write, boolean isReported) {
        Step step = new Step(write, isReported);
        if (!BOOKKEEPING.matcher(write.table()).matches() && seen.add(step)) {
            steps.add(step);
        }
    }

    private void follow(Step step) {
        SqlWrite write = step.write;
        WriteCatalog catalog = database.catalog;
        if (catalog == null) {
            addUnknownName();
            return;
        }
        if (!step.isReported && !catalog.isForeign(write.schema())) {
            writes.add(write);
        }
        WriteCatalog.Relation relation = catalog.relation(write.schema(), write.table());
        if (relation == null) {
            if (!step.isReported && write.type() != SqlWrite.Type.CREATE) {
                unknownTables.add(write.table());
            }
        } else {
            catalog.implied().getOrDefault(write.table(), Set.of()).forEach(this::run);
            followRelation(step, relation);
        }
        for (Cascade rule : database.cascades.from(write.table())) {
            if (mayCause(write, rule)) {
                push(effectOf(write, rule), step.isReported);
            }
        }
    }

    private void followRelation(Step step, WriteCatalog.Relation relation) {
        SqlWrite write = step.write;
        isOpaque |= relation.traits().contains(WriteCatalog.Trait.HIDES_TRIGGERS);
        if (!step.isReported) {
            isOpaque |= relation.traits().contains(WriteCatalog.Trait.INCOMPLETE);
            if (relation.traits().contains(WriteCatalog.Trait.COMMITS_AT_ONCE)) {
                traits.add(SqlTrait.MAY_COMMIT);
            }
        }
        relation.triggers().getOrDefault(write.type(), Set.of()).forEach(this::run);
        relation.sources().forEach(table -> push(SqlWrite.ofAnyRows("", table, write.type()), step.isReported));
        relation.relatives().forEach(table -> push(write.on(table), step.isReported));
    }

    /** A trigger may also change the columns that a foreign key refers to. */
    private boolean mayCause(SqlWrite write, Cascade rule) {
        WriteCatalog.Relation relation =
                Objects.requireNonNull(database.catalog).relation(write.schema(), write.table());
        boolean hasTriggers = relation != null && relation.triggers().containsKey(SqlWrite.Type.UPDATE);
        return rule.isCausedBy(new TableChange(write.table(), typeOf(write), hasTriggers ? null : write.columns()));
    }

    public static MutationType typeOf(SqlWrite write) {
        return switch (write.type()) {
            case INSERT -> MutationType.INSERT;
            case UPDATE -> MutationType.UPDATE;
            case DELETE, TRUNCATE, CREATE -> MutationType.DELETE;
        };
    }

    private static SqlWrite effectOf(SqlWrite cause, Cascade rule) {
        TableChange effect = rule.effect();
        List<Rows> referrers = cause.before().stream()
                .map(rows -> {
                    Map<String, List<SqlValue>> values = new HashMap<>();
                    rule.link().forEach((column, referenced) -> {
                        List<SqlValue> known = rows.values().get(referenced);
                        if (known != null) {
                            values.put(column, known);
                        }
                    });
                    return new Rows(values);
                })
                .toList();
        return effect.type() == MutationType.DELETE
                ? new SqlWrite("", effect.table(), SqlWrite.Type.DELETE, null, referrers, List.of())
                : new SqlWrite(
                        "", effect.table(), SqlWrite.Type.UPDATE, effect.columns(), referrers, List.of(Rows.ANY));
    }
}
