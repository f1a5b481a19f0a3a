package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.sql.SqlReader;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlWrite;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.model.relational.SqlStringGenerationContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.DenormalizedTable;
import org.hibernate.mapping.ManyToOne;
import org.hibernate.mapping.OneToMany;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Selectable;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.Value;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.jspecify.annotations.Nullable;

/** What all entities and collections together map of one table. Names are {@linkplain SqlNames normalized}. Immutable once it is returned. */
public final class MappedTable {
    /** A column whose values can be selected, bound and compared. */
    public record TypedColumn(String sqlName, BasicType<?> type) {}

    private final String name;
    private final Set<String> sqlNames = new HashSet<>();
    private final Set<String> columns = new HashSet<>();
    private final Map<String, TypedColumn> typed = new HashMap<>();
    private final Set<String> transformed = new HashSet<>();
    private final Set<String> joinColumns = new HashSet<>();
    private final Set<String> generated = new HashSet<>();
    private final Set<String> unbound = new HashSet<>();
    private final Set<String> written = new HashSet<>();
    private final Set<String> readOnly = new HashSet<>();

    /** The root entities and collections that update each column. */
    private final Map<String, Set<String>> writers = new HashMap<>();

    private final Set<SqlWrite> foreignWrites = new HashSet<>();
    private final Set<Role> roles = new HashSet<>();
    private List<String> rowKey = List.of();
    private boolean hasOnlyLinks = true;

    MappedTable(String name) {
        this.name = name;
    }

    static Map<String, MappedTable> allOf(
            Metadata metadata, SqlStringGenerationContext names, SessionFactoryImplementor factory) {
        Map<String, MappedTable> all = new HashMap<>();
        Function<Table, MappedTable> of = table -> all.computeIfAbsent(Bindings.name(table), MappedTable::new);
        metadata.collectTableMappings().stream().filter(Table::isPhysicalTable).forEach(table -> {
            of.apply(table).sqlNames.add(table.getQualifiedName(names));
            table.getColumns().forEach(column -> of.apply(table).columns.add(Bindings.name(column)));
        });
        // The order makes all nodes choose the same row key.
        Bindings.roots(metadata)
                .sorted(Comparator.comparing(RootClass::getEntityName))
                .forEach(root -> Bindings.keys(root)
                        .forEach((table, key) -> of.apply(table).addKey(metadata, root, key)));
        for (PersistentClass entity : metadata.getEntityBindings()) {
            EntityPersister persister = factory.getMappingMetamodel().getEntityDescriptor(entity.getEntityName());
            MappedTable own = of.apply(entity.getTable());
            own.addCustomSql(
                    metadata, entity.getCustomSQLInsert(), entity.getCustomSQLUpdate(), entity.getCustomSQLDelete());
            entity.getJoins()
                    .forEach(join -> of.apply(join.getTable())
                            .addCustomSql(
                                    metadata,
                                    join.getCustomSQLInsert(),
                                    join.getCustomSQLUpdate(),
                                    join.getCustomSQLDelete()));
            if (entity.getDiscriminator() != null
                    && !entity.getDiscriminator().hasFormula()
                    && entity.isDiscriminatorInsertable()) {
                own.unbound.addAll(Bindings.columns(Stream.of(entity.getDiscriminator())));
            }
            for (Property property : entity.getPropertyClosure()) {
                if (!property.isSynthetic()
                        && !property.getValue().getSelectables().isEmpty()) {
                    of.apply(Bindings.tableOf(entity, property.getValue())).addAttribute(metadata, persister, property);
                }
            }
        }
        for (Collection collection : metadata.getCollectionBindings()) {
            of.apply(collection.getCollectionTable()).addCollection(metadata, collection);
            if (collection.getElement() instanceof OneToMany elements) {
                Bindings.tables(elements.getAssociatedClass())
                        .filter(DenormalizedTable.class::isInstance)
                        .forEach(table -> of.apply(table).addCollection(metadata, collection));
            }
        }
        all.values().forEach(table -> Stream.of(table.written, table.unbound).forEach(table.readOnly::removeAll));
        return all;
    }

    private void addCustomSql(Metadata metadata, @Nullable String... statements) {
        for (String sql : statements) {
            if (sql != null) {
                SqlText text = Bindings.read(metadata, sql);
                unbound.addAll(text.isReadable() ? text.union(Assignments::computedBy) : columns);
                SqlReader.read(sql, SqlSyntax.of(metadata.getDatabase().getDialect())).writes().stream()
                        .filter(write -> !write.table().equals(name))
                        .forEach(foreignWrites::add);
            }
        }
    }

    /** Returns what its custom SQL writes to other tables, which Hibernate does not report. */
    Set<SqlWrite> foreignWrites() {
        return foreignWrites;
    }

    private void addKey(Metadata metadata, RootClass entity, Value key) {
        roles.add(new Role(Role.Kind.ENTITY, entity.getEntityName()));
        addTypes(metadata, key);
        hasOnlyLinks = false;
        written.addAll(Bindings.columns(Stream.of(key)));
        if (rowKey.isEmpty()) {
            rowKey = Bindings.keyColumns(key).stream().sorted().toList();
        }
    }

    private void addAttribute(Metadata metadata, EntityPersister entity, Property property) {
        addTypes(metadata, property.getValue());
        Bindings.leaves(property.getValue()).filter(leaf -> !leaf.hasFormula()).forEach(leaf -> {
            boolean isWritten = (property.isInsertable() && leaf.hasAnyInsertableColumns())
                    || (ModelInternals.isUpdatable(property) && leaf.hasAnyUpdatableColumns())
                    || property.getValueGeneratorCreator() != null;
            (isWritten ? written : readOnly).addAll(Bindings.columns(Stream.of(leaf)));
        });
        if (ModelInternals.isUpdatable(property)) {
            addWriter(property.getValue(), entity.getRootEntityName());
        }
        if (!ModelInternals.isGeneratedOnlyByInserts(entity, property.getName())) {
            generated.addAll(generatedByUpdates(property));
        }
    }

    /** Returns the attribute's columns that an update may change without a parameter. */
    private static Set<String> generatedByUpdates(Property property) {
        Value value = property.getValue();
        boolean isGenerated = property.getValueGeneratorCreator() != null
                && (ModelInternals.isUpdatable(property) || !property.isInsertable());
        if (!isGenerated && value instanceof Component component) {
            return component.getProperties().stream()
                    .flatMap(each -> generatedByUpdates(each).stream())
                    .collect(Collectors.toSet());
        }
        boolean hasLiteral = value.getSelectables().stream()
                .anyMatch(each ->
                        each instanceof Column column && !column.getWriteExpr().contains("?"));
        return isGenerated || hasLiteral ? Bindings.columns(Stream.of(value)) : Set.of();
    }

    private void addCollection(Metadata metadata, Collection collection) {
        Bindings.values(collection).forEach(value -> addTypes(metadata, value));
        written.addAll(Bindings.columns(Bindings.values(collection)));
        addCustomSql(
                metadata,
                collection.getCustomSQLInsert(),
                collection.getCustomSQLUpdate(),
                collection.getCustomSQLDelete(),
                collection.getCustomSQLDeleteAll());
        if (!collection.isInverse()) {
            roles.add(new Role(Role.Kind.COLLECTION, collection.getRole()));
        }
        if (collection.isOneToMany() && !collection.isInverse()) {
            joinColumns.addAll(Bindings.columns(Stream.of(collection.getKey())));
            Bindings.values(collection)
                    .filter(Value::hasAnyUpdatableColumns)
                    .forEach(value -> addWriter(value, collection.getRole()));
        }
        hasOnlyLinks &= collection.getElement() instanceof ManyToOne
                && collection.getOrderBy() == null
                && Bindings.linkRestrictions(collection).isEmpty()
                && collection.getCustomSQLInsert() == null
                && collection.getCustomSQLDeleteAll() == null
                && collection.getLoaderName() == null;
    }

    private void addWriter(Value value, String writer) {
        Bindings.columns(Stream.of(value))
                .forEach(column -> writers.computeIfAbsent(column, first -> new HashSet<>())
                        .add(writer));
    }

    private void addTypes(Metadata metadata, Value value) {
        Bindings.leaves(value).forEach(leaf -> {
            List<Selectable> selectables = leaf.getSelectables();
            List<BasicType<?>> types = Bindings.columnTypes(metadata, leaf);
            boolean isAligned = types.size() == selectables.size()
                    && !Bindings.keyColumns(leaf).isEmpty();
            for (int i = 0; i < selectables.size(); i++) {
                if (selectables.get(i) instanceof Column column) {
                    if (!Bindings.isPlain(column)) {
                        transformed.add(Bindings.name(column));
                    } else if (isAligned
                            && !types.get(i).getJdbcType().isLob()
                            && types.get(i).getJdbcType().isComparable()) {
                        typed.putIfAbsent(
                                Bindings.name(column),
                                new TypedColumn(
                                        column.getQuotedName(
                                                metadata.getDatabase().getDialect()),
                                        types.get(i)));
                    }
                }
            }
        });
    }

    public String name() {
        return name;
    }

    /** Returns null unless exactly one physical table has this name. */
    public @Nullable String sqlName() {
        return sqlNames.size() == 1 ? sqlNames.iterator().next() : null;
    }

    public boolean isPhysical() {
        return !sqlNames.isEmpty();
    }

    public Set<String> columns() {
        return columns;
    }

    public @Nullable TypedColumn typed(String column) {
        return isTransformed(column) ? null : typed.get(column);
    }

    /** Returns whether SQL converts the column's values. */
    public boolean isTransformed(String column) {
        return transformed.contains(column);
    }

    /** Returns whether a one-to-many collection sets the column after its row is inserted. */
    public boolean isJoinColumn(String column) {
        return joinColumns.contains(column);
    }

    /** Returns the columns that any update may change. */
    public Set<String> generated() {
        return generated;
    }

    /** Returns the mapped columns that nothing writes. The database may maintain them. */
    public Set<String> readOnly() {
        return readOnly;
    }

    /** Returns false if custom SQL or a discriminator gives one of the columns a value that is no parameter. */
    public boolean storesAsBound(List<String> some) {
        return unbound.isEmpty()
                || some.stream().allMatch(column -> !unbound.contains(column) || rowKey.contains(column));
    }

    /** Returns the entities and collections that write the table, whether or not they are cached. */
    public Set<Role> roles() {
        return roles;
    }

    public Set<String> writersOf(String column) {
        return writers.getOrDefault(column, Set.of());
    }

    /** Returns the columns of an entity's identifier, or nothing. */
    public List<String> rowKey() {
        return rowKey;
    }

    /** Returns whether deleting a row and inserting its columns again changes no collection. */
    public boolean hasOnlyLinks() {
        return hasOnlyLinks && isPhysical();
    }
}
