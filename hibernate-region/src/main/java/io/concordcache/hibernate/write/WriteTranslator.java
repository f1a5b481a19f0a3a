package io.concordcache.hibernate.write;

import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.WriteEffects;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.SqlSources;
import io.concordcache.hibernate.mapping.WatchedTable;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.sql.SqlReader;
import io.concordcache.hibernate.sql.SqlSummary;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.hibernate.sql.SqlWrite;
import io.concordcache.hibernate.sql.TextCache;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds what a statement changes in the cache of one session factory. Thread-safe. */
public final class WriteTranslator {
    private static final int MAX_TEMPORARY_TABLES = 1_000;

    /** The bytes of a plan for each character, because each literal key of a few digits becomes several objects. */
    private static final int KEYED_FACTOR = 16;

    private final RegionContext context;
    private final SqlSyntax syntax;
    private final Map<String, List<WatchedTable>> tables;
    private final Set<SqlWrite> ofCustomSql;

    /** The names under which the application has created temporary tables, which no catalog shows. */
    private final Set<String> temporaryTables = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Plans plans;

    /** The plans for one state of the catalog. */
    private record Plans(
            @Nullable DatabaseSchema schema,
            boolean isOutdated,
            WriteEffects.Database database,
            TextCache<WritePlan> ofApplication,
            TextCache<WritePlan> ofHibernate) {}

    /** @param mapped all tables of the mapping */
    public WriteTranslator(RegionContext context, List<WatchedTable> mapped) {
        this.context = context;
        syntax = SqlSyntax.of(context.sessionFactory().getJdbcServices().getDialect());
        ofCustomSql = context.mapping().foreignWrites();
        tables = mapped.stream().collect(Collectors.groupingBy(WatchedTable::name));
    }

    /**
     * Returns the plan of a statement or script. Never blocks, and runs no SQL.
     *
     * @param isReported whether this factory's Hibernate has prepared it, so that its own writes and their cascades are locked already
     */
    public WritePlan planOf(String sql, boolean isReported) {
        Plans current = plans();
        TextCache<WritePlan> cache = isReported ? current.ofHibernate : current.ofApplication;
        WritePlan plan = cache.get(sql);
        if (plan == null) {
            SqlSummary statement = SqlReader.read(sql, syntax);
            addTemporaryTables(statement.temporaryTables());
            // Until the schema is first read, Hibernate's statements have precautions of their own.
            WriteEffects effects = new WriteEffects(
                    isReported && current.schema == null ? onlyCalls(statement) : statement,
                    isReported && Collections.disjoint(statement.writes(), ofCustomSql),
                    current.database);
            plan = planOf(
                    statement.writes(),
                    effects,
                    isReported ? new WriteEffects(statement, false, current.database) : effects,
                    current);
            cache.put(sql, plan);
        }
        return plan;
    }

    private static TextCache<WritePlan> newCache() {
        return new TextCache<>(plan -> plan.keyed().isEmpty() ? 1 : KEYED_FACTOR);
    }

    private static SqlSummary onlyCalls(SqlSummary statement) {
        return new SqlSummary(
                List.of(),
                Set.of(),
                Set.of(),
                statement.procedures(),
                statement.temporaryTables(),
                statement.droppedTables(),
                statement.traits(),
                statement.isOpaque());
    }

    private void addTemporaryTables(Set<String> names) {
        if (temporaryTables.size() + names.size() > MAX_TEMPORARY_TABLES) {
            temporaryTables.clear();
        }
        temporaryTables.addAll(names);
    }

    /** Returns the plan of a change through the updatable result of a query. */
    public WritePlan planOfRowChange(String query) {
        List<SqlWrite> writes = SqlText.of(query, syntax)
                .<List<String>>agreed(
                        tokens -> SqlSources.relations(tokens).stream()
                                .map(name -> SqlNames.normalize(name.joined()))
                                .toList(),
                        List.of())
                .stream()
                .flatMap(table -> SqlWrite.ofAnyChange("", table).stream())
                .toList();
        Plans current = plans();
        WriteEffects effects =
                new WriteEffects(writes.isEmpty() ? SqlSummary.OPAQUE : SqlSummary.of(writes), false, current.database);
        return planOf(List.of(), effects, effects, current);
    }

    /** Returns what the triggers may change when Hibernate writes these tables with statements that are not known yet. */
    public WritePlan planOfTriggers(List<String> written) {
        Plans current = plans();
        if (current.schema == null) {
            return WritePlan.NOTHING;
        }
        List<SqlWrite> writes = written.stream()
                .flatMap(table -> SqlWrite.ofAnyChange("", SqlNames.normalize(table)).stream())
                .toList();
        WriteEffects effects = new WriteEffects(SqlSummary.of(writes), true, current.database);
        return planOf(List.of(), effects, effects, current);
    }

    /** Returns the plan that changes all roles and query spaces. */
    public WritePlan anything() {
        PlanBuilder plan = new PlanBuilder(context, tables);
        plan.addAnything();
        return plan.build(Set.of()).withTables(Set.of(WritePlan.ANY_TABLE));
    }

    /**
     * @param inText the writes that may lock guards
     * @param all also has the effects that Hibernate reports
     */
    private WritePlan planOf(List<SqlWrite> inText, WriteEffects effects, WriteEffects all, Plans current) {
        PlanBuilder plan = new PlanBuilder(context, tables);
        if (effects.hasUnknownNames() && !current.isOutdated) {
            plan.lookForNewObjects();
        }
        if (effects.isOpaque()) {
            plan.addAnything();
        } else {
            Set<SqlWrite> stated = new HashSet<>(inText);
            effects.writes()
                    .forEach(write -> plan.add(write, stated.contains(write), Objects.requireNonNull(current.schema)));
        }
        Set<SqlTrait> traits = new HashSet<>(effects.traits());
        if (all.traits().contains(SqlTrait.MAY_COMMIT)) {
            traits.add(SqlTrait.MAY_COMMIT);
        }
        return plan.build(traits).withTables(all.tables());
    }

    @SuppressWarnings("ReferenceEquality") // a schema is replaced when it changes
    private Plans plans() {
        DatabaseProbe database = context.database();
        boolean isOutdated = database.isCatalogOutdated();
        DatabaseSchema schema = database.schema();
        Plans known = plans;
        if (known == null || known.schema != schema || known.isOutdated != isOutdated) {
            known = new Plans(
                    schema,
                    isOutdated,
                    WriteEffects.Database.of(isOutdated ? null : schema, context.mapping(), temporaryTables::contains),
                    newCache(),
                    newCache());
            plans = known;
        }
        return known;
    }
}
