package io.concordcache.hibernate.mapping;

import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.model.relational.SqlStringGenerationContext;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.OneToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.Value;

/** Finds the tables and views in which a hidden row changes what a load of a role returns. */
record RoleSources(Metadata metadata, SqlStringGenerationContext names) {
    Set<String> of(Role role) {
        Stream<String> sources = switch (role.kind()) {
            case ENTITY -> ofEntity(metadata.getEntityBinding(role.name()));
            case NATURAL_ID -> ofRows(metadata.getEntityBinding(role.name()));
            case COLLECTION -> ofCollection(metadata.getCollectionBinding(role.name()));
        };
        return sources.map(SqlNames::qualified).collect(Collectors.toSet());
    }

    private Stream<String> ofEntity(PersistentClass entity) {
        return Stream.of(
                        ofRows(entity),
                        Bindings.values(entity).flatMap(this::ofValue),
                        ofSql(Bindings.loader(metadata, entity.getLoaderName())))
                .flatMap(Function.identity());
    }

    private Stream<String> ofCollection(Collection collection) {
        return Stream.of(
                        ofTable(collection.getCollectionTable()),
                        ofTarget(collection.getElement()),
                        Bindings.values(collection).flatMap(this::ofValue),
                        collection.getSynchronizedTables().stream(),
                        ofSql(Bindings.restrictions(collection)),
                        ofSql(Bindings.ordering(collection)),
                        ofSql(Bindings.loader(metadata, collection.getLoaderName())))
                .flatMap(Function.identity());
    }

    private Stream<String> ofRows(PersistentClass entity) {
        return Stream.of(
                        Bindings.tables(entity).flatMap(this::ofTable),
                        entity.getSynchronizedTables().stream(),
                        ofSql(Bindings.restrictions(entity)))
                .flatMap(Function.identity());
    }

    /** A join fetch of a hidden target loads the reference as null. */
    private Stream<String> ofValue(Value value) {
        return Stream.concat(
                ofSql(Bindings.expressions(Stream.of(value))),
                Bindings.leaves(value)
                        .filter(leaf -> !(leaf instanceof OneToOne) || Bindings.isOneToOneWithState(leaf))
                        .flatMap(this::ofTarget));
    }

    private Stream<String> ofTarget(Value value) {
        PersistentClass target = Bindings.target(metadata, value);
        return target == null ? Stream.empty() : ofRows(target);
    }

    private Stream<String> ofTable(Table table) {
        return table.getSubselect() == null ? Stream.of(table.getQualifiedName(names)) : ofSql(table.getSubselect());
    }

    private Stream<String> ofSql(String sql) {
        return SqlSources.of(Bindings.read(metadata, sql)).stream();
    }
}
