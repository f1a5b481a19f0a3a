package io.concordcache.hibernate.mapping;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.mapping.Any;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.ManyToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Value;
import org.jspecify.annotations.Nullable;

/**
 * A table that one entity hierarchy maps alone, and writes only with Hibernate's own SQL. Names are {@linkplain SqlNames normalized}.
 *
 * @param unique the columns that are unique, or part of the natural id
 * @param foreign the columns of its references
 * @param aggregates the columns of its JSON, XML and struct embeddables, whose attributes name only their members
 * @param version null if it has none
 */
public record PlainTable(
        Set<String> unique,
        Set<String> foreign,
        Set<String> aggregates,
        @Nullable String version) {
    static Map<String, PlainTable> allOf(Metadata metadata) {
        Map<String, PlainTable> all = new HashMap<>();
        Set<String> excluded = new HashSet<>();
        Bindings.roots(metadata).forEach(root -> {
            if (all.put(Bindings.name(root.getTable()), of(root)) != null) {
                excluded.add(Bindings.name(root.getTable()));
            }
        });
        for (PersistentClass each : metadata.getEntityBindings()) {
            each.getSynchronizedTables().forEach(table -> excluded.add(SqlNames.normalize(table)));
            if (Bindings.tables(each).count() > 1
                    || Bindings.isSoftDeletable(each)
                    || EntityLayout.of(metadata, each).writesAnyColumn()
                    || Stream.of(each.getCustomSQLInsert(), each.getCustomSQLDelete())
                            .anyMatch(Objects::nonNull)) {
                Bindings.tables(each).forEach(table -> excluded.add(Bindings.name(table)));
            }
        }
        metadata.getCollectionBindings().stream()
                .flatMap(each -> each.getSynchronizedTables().stream())
                .forEach(table -> excluded.add(SqlNames.normalize(table)));
        all.keySet().removeAll(excluded);
        return all;
    }

    private static PlainTable of(RootClass root) {
        Set<String> unique = new TreeSet<>(Bindings.columns(Bindings.naturalId(root)));
        root.getTable().getColumns().stream()
                .filter(Column::isUnique)
                .map(Bindings::name)
                .forEach(unique::add);
        Set<String> foreign = new TreeSet<>();
        root.getSubclassPropertyClosure().stream()
                .map(Property::getValue)
                .flatMap(Bindings::leaves)
                .filter(value -> value instanceof ManyToOne || value instanceof Any)
                .forEach(reference -> foreign.addAll(Bindings.columns(Stream.of(reference))));
        String version = root.isVersioned()
                ? Bindings.columns(Stream.of(root.getVersion().getValue())).stream()
                        .findFirst()
                        .orElse(null)
                : null;
        Set<String> aggregates = new TreeSet<>();
        root.getSubclassPropertyClosure().forEach(property -> addAggregates(property.getValue(), aggregates));
        return new PlainTable(unique, foreign, aggregates, version);
    }

    private static void addAggregates(Value value, Set<String> to) {
        if (value instanceof Component component) {
            if (component.getAggregateColumn() instanceof Column column) {
                to.add(Bindings.name(column));
            } else {
                component.getProperties().forEach(property -> addAggregates(property.getValue(), to));
            }
        }
    }
}
