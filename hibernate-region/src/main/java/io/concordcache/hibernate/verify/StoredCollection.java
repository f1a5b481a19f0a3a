package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.EntityLayout;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.SqlNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.metamodel.CollectionClassification;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** The table of a bag, which a change rewrites, or of a list, which it updates by position. Other collections write only what has changed. */
final class StoredCollection implements StoredRows {
    private final PluralAttributeMapping attribute;
    private final StoredPart element;
    private final List<SelectableMapping> index = new ArrayList<>();
    private final List<Table> tables;

    /** Whether each row with the key belongs to the collection. */
    private final boolean hasAllRows;

    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    StoredCollection(CollectionPersister collection, CacheMapping mapping) {
        attribute = collection.getAttributeMapping();
        Type type = collection.getElementType();
        CollectionClassification kind = collection.getCollectionSemantics().getCollectionClassification();
        boolean isIndexed = kind == CollectionClassification.LIST || kind == CollectionClassification.ARRAY;
        boolean isRewritten = (isIndexed || kind == CollectionClassification.BAG)
                && !collection.isInverse()
                && !collection.isOneToMany()
                && ModelInternals.isKeyedByOwnerId(collection)
                && (type.isEntityType() || StoredParts.hasOnlyValues(type));
        boolean mayHideTarget = type instanceof EntityType reference
                && mayHideRows(reference.getAssociatedEntityPersister(collection.getFactory()), mapping);
        element = isRewritten
                ? new StoredParts(collection.getFactory(), mayHideTarget).of(attribute.getElementDescriptor(), type)
                : StoredParts.IGNORED;
        if (isIndexed && isRewritten) {
            attribute.getIndexDescriptor().forEachSelectable((_, column) -> index.add(column));
        }
        List<String> key = new ArrayList<>();
        key().forEachSelectable((_, column) -> key.add(column.getSelectionExpression()));
        List<SelectableMapping> columns =
                Stream.concat(element.columns(), index.stream()).toList();
        String name = attribute.getKeyDescriptor().getKeyTable();
        tables = columns.size() > index.size() && index.stream().noneMatch(SelectableMapping::isFormula)
                ? List.of(new Table(name, key, columns))
                : List.of();
        MappedTable table = mapping.table(SqlNames.normalize(name));
        hasAllRows = !attribute.hasWhereRestrictions()
                && table.roles().size() == 1
                && table.columns().size() == key.size() + columns.size();
    }

    private static boolean mayHideRows(EntityPersister entity, CacheMapping mapping) {
        EntityLayout layout = mapping.entity(entity.getEntityName()).layout();
        return entity.isInherited()
                || entity.hasWhereRestrictions()
                || layout.isSoftDeletable()
                || layout.writesAnyColumn();
    }

    @Override
    public List<Table> tables() {
        return tables;
    }

    @Override
    public ModelPart key() {
        return attribute.getKeyDescriptor().getKeyPart();
    }

    boolean isOpaque() {
        return element.isOpaque();
    }

    /** Returns whether a change writes other elements back. */
    boolean isRewritten() {
        return !tables.isEmpty() || isOpaque();
    }

    /** Finds a row for each element, in a list after that of the previous one. The remaining rows must not have an element. */
    @Override
    public List<String> differences(
            @Nullable Object[] state, List<Map<SelectableMapping, @Nullable Object>> rows, StateComparison comparison) {
        List<StoredPart.Row> unmatched = new ArrayList<>(rows.stream()
                .sorted(Comparator.comparingLong(this::positionOf))
                .map(values -> new StoredPart.Row(comparison, values))
                .toList());
        Set<@Nullable Object> targets = new HashSet<>();
        int first = 0;
        for (Object cached : state) {
            if (isEmpty(cached)) {
                continue;
            }
            int next = first;
            Match match = Match.DIFFERENT;
            while (next < unmatched.size() && match == Match.DIFFERENT) {
                match = unmatched.get(next++).compare(element, cached);
            }
            // A join can repeat the elements of a bag of entities.
            boolean isRepeated = element instanceof StoredPart.Reference && !targets.add(Values.normalize(cached));
            if (match != Match.SAME) {
                return namesIf(match == Match.DIFFERENT && !isRepeated);
            }
            unmatched.remove(next - 1);
            first = index.isEmpty() ? 0 : next - 1;
        }
        return namesIf(hasAllRows && unmatched.stream().anyMatch(row -> row.compare(element, null) == Match.DIFFERENT));
    }

    private long positionOf(Map<SelectableMapping, @Nullable Object> row) {
        return !index.isEmpty() && row.get(index.getFirst()) instanceof Number position ? position.longValue() : 0;
    }

    /** Hibernate stores no row for a null. */
    private static boolean isEmpty(@Nullable Object element) {
        return element == null
                || (element instanceof Object[] parts && Arrays.stream(parts).allMatch(Objects::isNull));
    }

    private List<String> namesIf(boolean differs) {
        return differs ? List.of(attribute.getAttributeName()) : List.of();
    }
}
