package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.mapping.SqlNames;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.engine.FetchTiming;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.EntityAssociationMapping;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.metamodel.mapping.ForeignKeyDescriptor;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** The references whose target Hibernate assumes to exist, although the catalog has no validated foreign key for them. Immutable. */
public final class UnconstrainedReferences {
    private final DatabaseSchema schema;
    private final Set<ModelPart> references = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The root entities and collection roles that have such a reference, or load one eagerly that has. */
    private final Set<String> affected = new HashSet<>();

    UnconstrainedReferences(DatabaseSchema schema, MappingMetamodelImplementor model) {
        this.schema = schema;
        Map<String, Set<String>> eager = new HashMap<>();
        model.forEachEntityDescriptor(entity -> {
            // With a table for each class, an inherited reference names the table of the superclass.
            List<String> tables = List.of(entity.getPropertySpaces());
            UnaryOperator<String> ownTable = table -> tables.contains(table)
                    ? table
                    : entity.getMappedTableDetails().getTableName();
            if (!entity.isAbstract()) {
                add(entity.getRootEntityName(), entity.getIdentifierMapping(), ownTable, eager);
                entity.forEachAttributeMapping(each -> add(entity.getRootEntityName(), each, ownTable, eager));
            }
        });
        model.forEachCollectionDescriptor(collection -> {
            PluralAttributeMapping parts = collection.getAttributeMapping();
            add(collection.getRole(), parts.getElementDescriptor(), UnaryOperator.identity(), eager);
            add(collection.getRole(), parts.getIndexDescriptor(), UnaryOperator.identity(), eager);
        });
        for (int known = 0; known < affected.size(); ) {
            known = affected.size();
            eager.forEach((owner, targets) -> {
                if (targets.stream().anyMatch(affected::contains)) {
                    affected.add(owner);
                }
            });
        }
    }

    private void add(
            String owner, @Nullable ModelPart part, UnaryOperator<String> ownTable, Map<String, Set<String>> eager) {
        if (part instanceof EmbeddableValuedModelPart embedded) {
            embedded.getEmbeddableTypeDescriptor().forEachAttributeMapping(each -> add(owner, each, ownTable, eager));
            return;
        }
        if (part instanceof EntityAssociationMapping reference
                && ModelInternals.assumesForeignKey(reference)
                && !isElementOfView(reference)
                && !isConstrained(reference, ownTable)) {
            references.add(reference);
            affected.add(owner);
        }
        String target = part instanceof EntityValuedModelPart entity
                ? entity.getEntityMappingType().getRootEntityDescriptor().getEntityName()
                : part instanceof PluralAttributeMapping plural
                        ? plural.getCollectionDescriptor().getRole()
                        : null;
        if (target != null
                && !(part instanceof AttributeMapping attribute
                        && attribute.getMappedFetchOptions().getTiming() == FetchTiming.DELAYED)) {
            eager.computeIfAbsent(owner, _ -> new HashSet<>()).add(target);
        }
    }

    /** Each change of a view's tables invalidates the collections that have elements in it. */
    private boolean isElementOfView(EntityAssociationMapping reference) {
        String target = SqlNames.normalize(reference.getForeignKeyDescriptor().getTargetTable());
        return ModelInternals.isEntityInCollection(reference)
                && schema.views().keySet().stream().map(SqlNames::normalize).anyMatch(target::equals);
    }

    private boolean isConstrained(EntityAssociationMapping reference, UnaryOperator<String> ownTable) {
        ForeignKeyDescriptor key = reference.getForeignKeyDescriptor();
        DatabaseSchema.Traits table = schema.traits().get(SqlNames.normalize(ownTable.apply(key.getKeyTable())));
        EntityPersister target = reference.getAssociatedEntityMappingType().getEntityPersister();
        Set<String> parents = Stream.concat(Stream.of(key.getTargetTable()), Stream.of(target.getPropertySpaces()))
                .map(SqlNames::normalize)
                .collect(Collectors.toSet());
        return table != null
                && IntStream.range(0, key.getJdbcTypeCount())
                        .mapToObj(i -> SqlNames.normalize(
                                key.getKeyPart().getSelectable(i).getSelectionExpression()))
                        .allMatch(column -> parents.stream()
                                .anyMatch(parent ->
                                        table.foreignKeys().contains(new DatabaseSchema.KeyColumn(column, parent))));
    }

    public boolean isEmpty() {
        return references.isEmpty();
    }

    public boolean contains(ModelPart part) {
        return !references.isEmpty() && references.contains(part);
    }

    /** Returns whether a statement that loads the entity may join a missing row. */
    public boolean affect(EntityPersister entity) {
        return affected.contains(entity.getRootEntityName());
    }

    /** The same for a collection. */
    public boolean affect(CollectionPersister collection) {
        return affected.contains(collection.getRole());
    }
}
