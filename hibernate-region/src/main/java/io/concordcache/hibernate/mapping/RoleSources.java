package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.sql.ImpliedCall;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.model.relational.SqlStringGenerationContext;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.OneToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Selectable;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.Value;
import org.jspecify.annotations.Nullable;

/** Finds in the mapping what a load of a role reads. An instance serves one role. */
public final class RoleSources {
    /**
     * What the mapping of a role names.
     *
     * @param tables the mapped tables in which a hidden row changes what a load returns
     * @param fragments the inputs of formulas, restrictions, read expressions, orderings, subselects and loaders
     * @param declared the {@linkplain SqlNames#qualified qualified names} in {@code @Synchronize}
     */
    public record Result(Set<SqlInputs.Name> tables, SqlInputs fragments, Set<String> declared) {
        /** Returns the qualified names of all relations. */
        public Set<String> names() {
            Set<String> names = new HashSet<>(declared);
            all().relations().forEach(relation -> names.add(relation.qualified()));
            return names;
        }

        /** Returns the inputs of the tables and the fragments. */
        public SqlInputs all() {
            return fragments.plus(new SqlInputs(List.copyOf(tables), Set.of(), Set.of(), null));
        }
    }

    private final Metadata metadata;
    private final SqlStringGenerationContext names;
    private final Set<SqlInputs.Name> tables = new HashSet<>();
    private final Set<String> declared = new HashSet<>();
    private SqlInputs fragments = SqlInputs.NONE;

    private RoleSources(Metadata metadata, SqlStringGenerationContext names) {
        this.metadata = metadata;
        this.names = names;
    }

    static Result of(Role role, Metadata metadata, SqlStringGenerationContext names) {
        RoleSources sources = new RoleSources(metadata, names);
        switch (role.kind()) {
            case ENTITY -> sources.addEntity(metadata.getEntityBinding(role.name()));
            case NATURAL_ID -> sources.addNaturalId(metadata.getEntityBinding(role.name()));
            case COLLECTION -> sources.addCollection(metadata.getCollectionBinding(role.name()));
        }
        sources.addImpliedCalls();
        return new Result(sources.tables, sources.fragments, sources.declared);
    }

    /** A comparison or a formula may cast any column of the tables. */
    private void addImpliedCalls() {
        Set<SqlInputs.Call> calls = new HashSet<>(Set.of(SqlInputs.Call.implied(ImpliedCall.ANY.key(""))));
        tables.forEach(table -> calls.add(SqlInputs.Call.implied(ImpliedCall.NAME.key(table.name()))));
        fragments = fragments.plus(new SqlInputs(List.of(), Set.of(), calls, null));
    }

    private void addEntity(PersistentClass entity) {
        addRows(entity);
        Bindings.values(entity).forEach(this::addValue);
        entity.getSubclassClosure().forEach(each -> addLoader(each.getLoaderName()));
    }

    private void addNaturalId(PersistentClass entity) {
        addRows(entity);
        Bindings.naturalId(entity).forEach(this::addExpressions);
    }

    private void addCollection(Collection collection) {
        addTable(collection.getCollectionTable());
        addTarget(collection.getElement());
        Bindings.values(collection).forEach(this::addValue);
        Bindings.orderedBy(metadata, collection).forEach(this::addExpressions);
        collection.getSynchronizedTables().forEach(table -> declared.add(SqlNames.qualified(table)));
        addSql(collection.getWhere());
        addSql(collection.getManyToManyWhere());
        addSql(collection.getOrderBy());
        addSql(collection.getManyToManyOrdering());
        addLoader(collection.getLoaderName());
    }

    private void addRows(PersistentClass entity) {
        Bindings.tables(entity).forEach(this::addTable);
        entity.getSynchronizedTables().forEach(table -> declared.add(SqlNames.qualified(table)));
        addSql(entity.getWhere());
    }

    /** A join fetch of a hidden target loads the reference as null. */
    private void addValue(Value value) {
        addExpressions(value);
        Bindings.leaves(value)
                .filter(leaf -> !(leaf instanceof OneToOne) || Bindings.isOneToOneWithState(leaf))
                .forEach(this::addTarget);
    }

    private void addExpressions(Value value) {
        Set<Column> unread = Collections.newSetFromMap(new IdentityHashMap<>());
        aggregateMembers(value).forEach(unread::add);
        for (Selectable each : value.getSelectables()) {
            if (!(each instanceof Column column)) {
                addSql(each.getText());
            } else if (!unread.contains(column)) {
                addSql(column.getCustomRead());
            }
        }
    }

    /** A load selects the one column of a JSON, XML or struct embeddable, without the expressions that extract its members. */
    private static Stream<Column> aggregateMembers(Value value) {
        if (!(value instanceof Component component)) {
            return Stream.empty();
        }
        return component.getAggregateColumn() == null
                ? component.getProperties().stream().flatMap(each -> aggregateMembers(each.getValue()))
                : component.getSelectables().stream()
                        .filter(Column.class::isInstance)
                        .map(Column.class::cast);
    }

    private void addTarget(Value value) {
        PersistentClass target = Bindings.target(metadata, value);
        if (target != null) {
            addRows(target);
        }
    }

    private void addTable(Table table) {
        if (table.getSubselect() != null) {
            addSql(table.getSubselect());
        } else if (!table.isAbstractUnionTable()) {
            tables.add(SqlInputs.Name.of(table.getQualifiedName(names)));
        }
    }

    private void addLoader(@Nullable String name) {
        String sql = Bindings.loader(metadata, name);
        if (name != null && sql.isEmpty()) {
            fragments = fragments.plus(SqlInputs.ofUnknown("a loader in HQL"));
        }
        addSql(sql);
    }

    private void addSql(@Nullable String fragment) {
        if (fragment != null && !fragment.isBlank()) {
            SqlSyntax syntax = SqlSyntax.of(metadata.getDatabase().getDialect());
            fragments = fragments.plus(InputReader.ofBody(SqlText.withoutPlaceholders(fragment), syntax));
        }
    }
}
