package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.mapping.EntityLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.OptimisticLockStyle;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** The columns that an update of a concrete entity class may write back. */
final class StoredEntity implements StoredRows {
    private final EntityPersister entity;
    private final List<StoredPart> attributes;
    private final List<Table> tables;

    StoredEntity(EntityPersister entity, EntityLayout layout, boolean withLazy) {
        this.entity = entity;
        attributes = IntStream.range(0, entity.getPropertyTypes().length)
                .mapToObj(i -> !withLazy && isLazy(entity, i) ? StoredParts.IGNORED : partOf(entity, layout, i))
                .toList();
        tables = tablesOf(
                entity, attributes.stream().flatMap(StoredPart::columns).toList());
    }

    private static boolean isLazy(EntityPersister entity, int attribute) {
        return entity.getPropertyLaziness()[attribute] && !entity.getPropertyTypes()[attribute].isAssociationType();
    }

    private static StoredPart partOf(EntityPersister entity, EntityLayout layout, int attribute) {
        Type type = entity.getPropertyTypes()[attribute];
        OptimisticLockStyle style = entity.optimisticLockStyle();
        boolean isInConditionOfUpdates = (style == OptimisticLockStyle.ALL || style == OptimisticLockStyle.DIRTY)
                && entity.getPropertyVersionability()[attribute];
        if (isInConditionOfUpdates) {
            return StoredParts.IGNORED;
        }
        boolean mayHideTarget = layout.attributes().values().stream()
                .flatMap(columns -> columns.values().stream())
                .anyMatch(each -> each.index() == attribute && each.mayHideTarget());
        return new StoredParts(entity.getFactory(), mayHideTarget).of(entity.getAttributeMapping(attribute), type);
    }

    private static List<Table> tablesOf(EntityPersister entity, List<SelectableMapping> columns) {
        Map<String, List<String>> keys = new HashMap<>();
        entity.visitConstraintOrderedTables((table, key) -> {
            List<String> names = new ArrayList<>();
            key.get().accept((_, column) -> names.add(column.getSelectionExpression()));
            keys.put(table, names);
        });
        // With a table for each class, an inherited attribute names another table than the entity's.
        String own = entity.getMappedTableDetails().getTableName();
        Map<String, List<SelectableMapping>> byTable = new LinkedHashMap<>();
        for (SelectableMapping column : columns) {
            String table = column.getContainingTableExpression();
            byTable.computeIfAbsent(keys.containsKey(table) ? table : own, _ -> new ArrayList<>())
                    .add(column);
        }
        List<Table> tables = new ArrayList<>();
        byTable.forEach((table, some) -> tables.add(new Table(table, keys.getOrDefault(table, List.of()), some)));
        int keySize = entity.getIdentifierMapping().getJdbcTypeCount();
        return tables.stream().allMatch(each -> each.key().size() == keySize) ? List.copyOf(tables) : List.of();
    }

    @Override
    public List<Table> tables() {
        return tables;
    }

    @Override
    public ModelPart key() {
        return entity.getIdentifierMapping();
    }

    /** Returns whether the state has the value of a lazy attribute. */
    boolean hasLazyValue(@Nullable Object[] state) {
        return IntStream.range(0, attributes.size())
                .anyMatch(i -> isLazy(entity, i) && !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state[i]));
    }

    boolean isOpaque() {
        return attributes.stream().anyMatch(StoredPart::isOpaque);
    }

    boolean compares(int attribute) {
        return !(attributes.get(attribute) instanceof StoredPart.Ignored);
    }

    /** A missing row in a further table counts as nulls. Without any row, the update or delete fails by itself. */
    @Override
    public List<String> differences(
            @Nullable Object[] state, List<Map<SelectableMapping, @Nullable Object>> rows, StateComparison comparison) {
        Map<SelectableMapping, @Nullable Object> values = new HashMap<>();
        rows.forEach(values::putAll);
        if (values.isEmpty()
                || values.size() < rows.stream().mapToInt(Map::size).sum()) {
            return List.of(); // a table with history has several rows for an identifier
        }
        StoredPart.Row row = new StoredPart.Row(comparison, values);
        return IntStream.range(0, attributes.size())
                .filter(i -> !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state[i])
                        && row.compare(attributes.get(i), state[i]) == Match.DIFFERENT)
                .mapToObj(i -> entity.getPropertyNames()[i])
                .toList();
    }
}
