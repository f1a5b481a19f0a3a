package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.access.DomainAccess;
import io.concordcache.hibernate.access.RoleInvalidator;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.RowSelector;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.KeyShape;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** The session and the mutation whose dependents are being locked, and their access to the database. */
record WriteContext(
        RegionContext cache,
        RowSelector database,
        SharedSessionContractImplementor session,
        Mutation mutation,
        Role writer) {
    /** For each role and transaction. A batch job then clears the role, instead of doubling its statements. */
    private static final int MAX_SELECTS = 100;

    /** Stays below each database's limit on parameters. */
    private static final int MAX_PARAMETERS = 500;

    /** For fewer tables, a further statement is unlikely to pay. */
    private static final int MIN_COMBINED = 4;

    SessionLocks locks() {
        return TransactionSync.of(session).locks();
    }

    /** Returns the timestamp before which all commits are visible to the session's selects. */
    long began() {
        return TransactionSync.of(session).loadTimestamp();
    }

    RoleInvalidator invalidator(Role role) {
        return DomainAccess.of(session.getFactory(), role).invalidator();
    }

    /** Returns whether the write may change a role's entries for other tenants, whose rows the session may not see. */
    boolean crossesTenants(Role role) {
        return cache.database().roles().isPerTenant(role)
                && !role.name().equals(writer.name())
                && !cache.database().roles().isPerTenant(writer);
    }

    /** Returns the disassembled identifier for the values of a role's key columns. */
    Object toId(Role role, List<@Nullable Object> values) {
        KeyShape shape = cache.mapping().keyShape(role);
        if (shape == null) {
            throw new UnknownKeysException(ClearCause.UNKNOWN_KEY);
        }
        try {
            return shape.toParts(values);
        } catch (RuntimeException notConvertible) {
            throw new UnknownKeysException(ClearCause.UNKNOWN_KEY);
        }
    }

    RowSet.Selector selectorFor(RoleHandle role) {
        return (table, columns, examples, search) ->
                examples.isEmpty() ? List.of() : select(role, table, columns, examples, search);
    }

    /** Finds the empty ones among many sets of rows with one statement, which spares a select for each. */
    void findEmpty(List<RowSet> sets) {
        DatabaseSchema schema = cache.database().schema();
        Map<RowSelector.Example, RowSet> byExample = new LinkedHashMap<>();
        for (RowSet each : sets) {
            RowValues row = each.example();
            if (schema != null
                    && each.search() == RowSet.Search.BY_STATEMENT
                    && byExample.size() < MAX_SELECTS
                    && !row.columns().isEmpty()
                    && row.columns().stream()
                            .allMatch(column -> database.canCompare(schema, each.table(), column, session))) {
                byExample.put(new RowSelector.Example(each.table(), row), each);
            }
        }
        if (byExample.size() >= MIN_COMBINED && SelectPolicy.isInvisible(cache.database(), session)) {

            var _ = mutation.statements().executeEarlier(); // as PathChecks requires
            Set<RowSelector.Example> empty = database.withoutRows(session, List.copyOf(byExample.keySet()));
            empty.forEach(
                    example -> Objects.requireNonNull(byExample.get(example)).markEmpty());
        }
    }

    private List<RowValues> select(
            RoleHandle role,
            MappedTable table,
            Collection<String> columns,
            List<RowValues> examples,
            RowSet.Search search) {

        DatabaseSchema schema = cache.database().schema();
        Predicate<String> isSelectable = column -> schema != null && database.canSelect(schema, table, column);
        // A version or an old value in the condition could hide a row from an older snapshot.
        RowValues first = examples.get(0);
        Collection<String> restricted =
                !table.rowKey().isEmpty() && first.has(table.rowKey()) ? table.rowKey() : first.columns();
        List<String> selected = Stream.concat(columns.stream(), keyColumnsIn(table))
                .distinct()
                .filter(isSelectable)
                .sorted()
                .toList();
        if (restricted.isEmpty()
                || !restricted.stream()
                        .allMatch(column -> schema != null && database.canCompare(schema, table, column, session))
                || selected.isEmpty()) {
            throw new UnknownKeysException(ClearCause.UNKNOWN_KEY);
        }
        if (!SelectPolicy.isInvisible(cache.database(), session)) {
            throw new UnknownKeysException(ClearCause.ISOLATION);
        }
        List<RowValues> rows = new ArrayList<>();
        int step = MAX_PARAMETERS / restricted.size();
        for (int from = 0; from < examples.size(); from += step) {
            if (locks().rows().countSelect(role) > MAX_SELECTS) {
                throw new UnknownKeysException(ClearCause.TOO_MANY_ROWS);
            }
            rows.addAll(selectOnce(
                    table,
                    selected,
                    examples.stream()
                            .skip(from)
                            .limit(step)
                            .map(each -> each.filter(restricted::contains))
                            .toList(),
                    search));
            if (rows.size() >= RowSelector.MAX_ROWS) {
                throw new UnknownKeysException(ClearCause.TOO_MANY_ROWS);
            }
        }
        return rows;
    }

    private List<RowValues> selectOnce(
            MappedTable table, List<String> columns, List<RowValues> examples, RowSet.Search search) {
        BooleanSupplier lacksIndex =
                () -> database.missingIndexes().contains(table, examples.get(0).columns());
        List<RowValues> rows = switch (search) {
            case BY_STATEMENT -> database.select(session, table, columns, examples);
            case ADDITIONAL ->
                lacksIndex.getAsBoolean() ? null : database.selectWithoutLargeScan(session, table, columns, examples);
        };
        if (rows == null) {
            throw new UnknownKeysException(
                    lacksIndex.getAsBoolean() ? ClearCause.MISSING_INDEX : ClearCause.UNKNOWN_KEY);
        }
        return rows;
    }

    /** Returns the columns that the table's other readers will ask for, so that one select serves them all. */
    private Stream<String> keyColumnsIn(MappedTable table) {
        return Stream.concat(
                table.rowKey().stream(),
                cache.mapping().graph().dependenciesOn(table.name()).stream()
                        .flatMap(each -> Stream.ofNullable(each.keys()))
                        .flatMap(keys -> keys.columns().stream()));
    }

    /** A trigger may change an entity's columns when a collection or another entity updates others in its row. */
    boolean firesTrigger(RowWrite rows, Dependency reader) {
        return rows.type() == MutationType.UPDATE
                && reader.isPerEntry()
                && reader.role().kind() == Role.Kind.ENTITY
                && cache.database().roles().isRewritten(reader.role(), MutationType.UPDATE);
    }
}
