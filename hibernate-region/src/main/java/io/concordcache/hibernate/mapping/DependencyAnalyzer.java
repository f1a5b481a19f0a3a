package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.mapping.Dependency.Use;
import io.concordcache.hibernate.sql.SqlTokens;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.DenormalizedTable;
import org.hibernate.mapping.IndexedCollection;
import org.hibernate.mapping.ManyToOne;
import org.hibernate.mapping.OneToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.ToOne;
import org.hibernate.mapping.Value;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link Dependency dependencies} of all roles from a mapping. SQL fragments are split into words; only a {@link Correlation} is parsed.
 * An unreadable fragment depends on all tables.
 */
final class DependencyAnalyzer {
    private static final List<String> BEFORE_COLUMNS = List.of("select", "distinct", "all");
    private static final Set<Class<?>> EXACT_TYPES = Set.of(Long.class, Integer.class, Short.class, UUID.class);

    private final Metadata metadata;
    private final Set<String> tables;
    private final List<Dependency> dependencies = new ArrayList<>();

    private DependencyAnalyzer(Metadata metadata) {
        this.metadata = metadata;
        tables = metadata.collectTableMappings().stream().map(Bindings::name).collect(Collectors.toSet());
    }

    /** Includes the roles that are not cached, because queries read them too. */
    static List<Dependency> analyze(Metadata metadata) {
        DependencyAnalyzer analyzer = new DependencyAnalyzer(metadata);
        Bindings.roots(metadata).forEach(analyzer::addEntity);
        metadata.getCollectionBindings().forEach(analyzer::addCollection);
        analyzer.addSourcesOfViews();
        return analyzer.dependencies;
    }

    /** A role that reads the view of another entity also depends on the tables behind it. */
    private void addSourcesOfViews() {
        Map<String, Set<String>> sources = new HashMap<>();
        Bindings.roots(metadata).forEach(entity -> {
            Set<String> ofView = sources.computeIfAbsent(Bindings.name(entity.getTable()), first -> new HashSet<>());
            ofView.addAll(tablesIn(Bindings.subselects(entity)));
            entity.getSynchronizedTables().forEach(table -> ofView.add(SqlNames.normalize(table)));
        });
        Set<Dependency> known = new HashSet<>(dependencies);
        for (int i = 0; i < dependencies.size(); i++) {
            Dependency reader = dependencies.get(i);
            if (reader.use() == Use.SUBQUERY || reader.use() == Use.TARGETS) {
                sources.getOrDefault(reader.table(), Set.of()).stream()
                        .map(table -> new Dependency(reader.role(), Use.SUBQUERY, table, null, null))
                        .filter(known::add)
                        .forEach(dependencies::add);
            }
        }
    }

    private void addEntity(RootClass entity) {
        Role role = new Role(Role.Kind.ENTITY, entity.getEntityName());
        String sql = String.join(
                " ",
                Bindings.expressions(Bindings.values(entity)),
                Bindings.restrictions(entity),
                Bindings.subselects(entity),
                Bindings.loader(metadata, entity.getLoaderName()));
        Set<String> columns = Bindings.columns(Bindings.values(entity));
        columns.addAll(SqlNames.words(sql));
        List<Table> primary = entity.getSubclassTableClosure();
        Bindings.tables(entity).forEach(table -> {
            boolean isPrimary = primary.contains(table);
            add(
                    role,
                    isPrimary ? Use.PRIMARY_ROW : Use.OWNED_ROWS,
                    table,
                    isPrimary ? columns : null,
                    KeySource.of(Bindings.keyColumns(entity, table)));
        });
        Bindings.values(entity)
                .flatMap(Bindings::leaves)
                .forEach(value -> addFragment(role, Bindings.expressions(Stream.of(value)), entity, value.getTable()));
        addFragment(role, Bindings.restrictions(entity), entity, entity.getTable());
        addLoader(role, entity.getLoaderName());
        addSubqueries(
                role,
                Bindings.subselects(entity),
                entity.getSubclassClosure().stream()
                        .flatMap(each -> each.getSynchronizedTables().stream())
                        .collect(Collectors.toSet()));
        Bindings.values(entity)
                .flatMap(Bindings::leaves)
                .forEach(
                        value -> addTarget(role, value, Set.of(), () -> Bindings.keyColumns(entity, value.getTable())));

        if (entity.hasNaturalId()) {
            Role naturalId = new Role(Role.Kind.NATURAL_ID, entity.getEntityName());
            Set<String> parts = Bindings.columns(Bindings.naturalId(entity));
            parts.addAll(SqlNames.words(Bindings.restrictions(entity))); // a hidden row frees its natural id
            List<String> key = Bindings.naturalId(entity)
                    .flatMap(value -> Bindings.keyColumns(value).stream())
                    .toList();
            Bindings.tables(entity)
                    .forEach(table -> add(
                            naturalId,
                            Use.PRIMARY_ROW,
                            table,
                            parts,
                            Bindings.naturalId(entity)
                                            .allMatch(value -> value.getTable().equals(entity.getTable()))
                                    ? keyInRowOf(entity, table, entity.getTable(), key)
                                    : null));
            addSubqueries(naturalId, Bindings.subselects(entity), entity.getSynchronizedTables());
        }
    }

    private void addCollection(Collection collection) {
        Role role = new Role(Role.Kind.COLLECTION, collection.getRole());
        String sql = String.join(
                " ",
                Bindings.expressions(Bindings.values(collection)),
                Bindings.restrictions(collection),
                Bindings.ordering(collection),
                Objects.toString(collection.getCollectionTable().getSubselect(), ""));
        addLoader(role, collection.getLoaderName());
        List<String> key = Bindings.keyColumns(collection.getKey());
        addSubqueries(role, sql, collection.getSynchronizedTables());
        Set<String> criteria =
                new HashSet<>(SqlNames.words(sql + " " + Bindings.loader(metadata, collection.getLoaderName())));
        PersistentClass element = Bindings.target(metadata, collection.getElement());
        if (element != null) {
            criteria.addAll(Bindings.columns(Bindings.orderedBy(metadata, collection)));
            addSubqueries(role, Bindings.expressions(Bindings.orderedBy(metadata, collection)), Set.of());
            if (collection instanceof IndexedCollection indexed && collection.isMap()) {
                criteria.addAll(Bindings.columns(Stream.of(indexed.getIndex())));
            }
        }
        if (element == null || !collection.isOneToMany()) {
            add(role, Use.OWNED_ROWS, collection.getCollectionTable(), null, KeySource.of(key));
            Bindings.values(collection)
                    .flatMap(Bindings::leaves)
                    .forEach(value -> addTarget(
                            role,
                            value,
                            criteria,
                            () -> value.getTable().equals(collection.getCollectionTable()) ? key : List.of()));
            return;
        }
        criteria.addAll(Bindings.columns(Bindings.values(collection)));
        criteria.addAll(SqlNames.words(Bindings.restrictions(element)));
        criteria.addAll(Bindings.columns(Stream.ofNullable(element.getDiscriminator())));
        Bindings.tables(element)
                .forEach(table -> dependencies.add(new Dependency(
                        role,
                        Use.ELEMENTS,
                        Bindings.name(table),
                        hasUnknownSource(sql + " " + Bindings.restrictions(element)) ? null : criteria,
                        keyInRowOf(element, table, collection.getKey().getTable(), key))));
        addSubqueries(
                role,
                Bindings.restrictions(element) + " " + Bindings.subselects(element),
                element.getSynchronizedTables());
    }

    /** Returns how a row in one of an entity's tables leads to a key in the same or another one. */
    private static @Nullable KeySource keyInRowOf(
            PersistentClass entity, Table changed, Table withKey, List<String> key) {
        return changed.equals(withKey) || changed instanceof DenormalizedTable || changed.hasDenormalizedTables()
                ? KeySource.of(key)
                : KeySource.through(
                        Bindings.keyColumns(entity, changed), withKey, Bindings.keyColumns(entity, withKey), key);
    }

    /** A reference depends on its target's table only if that can hide, order or lose the target. */
    private void addTarget(Role role, Value reference, Set<String> criteria, Supplier<List<String>> ownKey) {
        PersistentClass target = Bindings.target(metadata, reference);
        if (target == null) {
            return;
        }
        Set<String> columns = new HashSet<>(criteria);
        columns.addAll(SqlNames.words(Bindings.restrictions(target)));
        if (reference instanceof ManyToOne key
                && !key.isReferenceToPrimaryKey()
                && key.getReferencedPropertyName() != null) {
            // The cached state has the target's identifier, but the row has one of its unique keys.
            columns.addAll(Bindings.columns(Stream.of(target.getIdentifier())));
            columns.addAll(Bindings.columns(target.getPropertyClosure().stream()
                    .filter(each -> each.getName().equals(key.getReferencedPropertyName()))
                    .map(Property::getValue)));
        }
        boolean mayDangle = reference instanceof ManyToOne key && key.getNotFoundAction() != null;
        if (mayDangle || !columns.isEmpty()) {
            Bindings.tables(target)
                    .forEach(table -> add(
                            role,
                            mayDangle ? Use.SUBQUERY : Use.TARGETS,
                            table,
                            columns,
                            referrers(reference, ownKey.get(), target, table)));
            addSubqueries(role, Bindings.restrictions(target), Set.of());
        }
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private @Nullable KeySource referrers(Value reference, List<String> ownKey, PersistentClass target, Table table) {
        Value referenced = Bindings.referenced(metadata, reference);
        if (referenced == null
                || Bindings.isOneToOneWithState(reference)
                || (referenced instanceof ToOne back && !back.isReferenceToPrimaryKey())) {
            return null;
        }
        boolean isById = referenced == target.getIdentifier() || referenced instanceof OneToOne;
        if (reference instanceof OneToOne && !isById) {
            return keyInRowOf(target, table, referenced.getTable(), Bindings.keyColumns(referenced));
        }
        if (!isById && !table.equals(referenced.getTable()) && !(table instanceof DenormalizedTable)) {
            return null;
        }
        return KeySource.through(
                isById ? Bindings.keyColumns(target, table) : Bindings.keyColumns(referenced),
                reference.getTable(),
                reference instanceof OneToOne ? ownKey : Bindings.keyColumns(reference),
                ownKey);
    }

    /** Adds a formula or restriction on one of an entity's tables. */
    private void addFragment(Role role, String sql, RootClass entity, Table own) {
        addCorrelated(role, sql, each -> {
            String outer = each.outerColumn();
            return outer != null
                            && own.getColumns().stream().map(Bindings::name).anyMatch(outer::equals)
                    ? KeySource.through(List.of(each.column()), own, List.of(outer), Bindings.keyColumns(entity, own))
                    : null;
        });
    }

    private void addLoader(Role role, @Nullable String name) {
        addCorrelated(
                role,
                Bindings.loader(metadata, name),
                each -> each.outerColumn() == null ? KeySource.of(List.of(each.column())) : null);
    }

    private void addCorrelated(Role role, String sql, Function<Correlation, @Nullable KeySource> keysOf) {
        if (sql.isEmpty()) {
            return;
        }
        Set<String> columns = columnsOf(sql);
        Correlation.in(Bindings.read(metadata, sql)).stream()
                .filter(this::comparesExactly)
                .flatMap(each -> Stream.ofNullable(keysOf.apply(each))
                        .map(keys -> new Dependency(role, Use.SUBQUERY, each.table(), columns, keys)))
                .min(Comparator.comparing(
                        each -> Objects.requireNonNull(each.keys()).referrers() != null))
                .ifPresentOrElse(dependencies::add, () -> addSubqueries(role, sql, Set.of()));
    }

    /** Returns false if the subquery's column may round, pad or ignore case, unlike the key. */
    private boolean comparesExactly(Correlation equality) {
        return metadata.collectTableMappings().stream()
                .filter(table -> Bindings.name(table).equals(equality.table()))
                .flatMap(table -> table.getColumns().stream())
                .filter(column -> Bindings.name(column).equals(equality.column())
                        && column.getValue() != null
                        && Bindings.isPlain(column))
                .anyMatch(column -> Bindings.columnTypes(metadata, column.getValue()).stream()
                        .<Class<?>>map(type -> type.getJdbcJavaType().getJavaTypeClass())
                        .allMatch(type -> EXACT_TYPES.contains(type)
                                || (type == String.class
                                        && column.getCollation() == null
                                        && Objects.toString(column.getSqlType(), "text")
                                                .matches("(?i)text|n?varchar2?\\([^)]*\\)"))));
    }

    /** Returns whether SQL selects from something that is not mapped, such as a view of a mapped table. */
    private boolean hasUnknownSource(String sql) {
        return SqlNames.words(sql).contains("select")
                && SqlSources.of(Bindings.read(metadata, sql)).stream()
                        .anyMatch(source -> !tables.contains(SqlNames.normalize(source)));
    }

    /** Returns null if the query may read any column. */
    private @Nullable Set<String> columnsOf(String query) {
        boolean readsAll = Bindings.read(metadata, query).may(DependencyAnalyzer::selectsAllColumns);
        return readsAll ? null : SqlNames.words(query);
    }

    private static boolean selectsAllColumns(SqlTokens query) {
        return IntStream.range(0, query.size())
                .filter(i -> query.is(i, '*'))
                .anyMatch(i -> query.isAny(i - 1, BEFORE_COLUMNS)
                        || query.is(i - 1, '.')
                        || query.is(i - 1, ',')
                        || query.is(i + 1, ',')
                        || query.is(i + 1, "from"));
    }

    /** Returns the mapped tables that SQL may name. */
    private List<String> tablesIn(String sql) {
        return Bindings.read(metadata, sql).isReadable()
                ? SqlNames.words(sql).stream().filter(tables::contains).toList()
                : List.copyOf(tables);
    }

    private void addSubqueries(Role role, String sql, Set<String> declared) {
        if (SqlNames.words(sql).contains("select")
                || !Bindings.read(metadata, sql).isReadable()) {
            Set<String> columns = columnsOf(sql);
            tablesIn(sql).forEach(table -> dependencies.add(new Dependency(role, Use.SUBQUERY, table, columns, null)));
        }
        declared.forEach(
                table -> dependencies.add(new Dependency(role, Use.SUBQUERY, SqlNames.normalize(table), null, null)));
    }

    private void add(Role role, Use use, Table table, @Nullable Set<String> columns, @Nullable KeySource keys) {
        dependencies.add(new Dependency(role, use, Bindings.name(table), columns, keys));
    }
}
