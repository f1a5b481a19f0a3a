package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.compat.query.GeneratedSelect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.BasicValuedModelPart;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.type.BasicType;
import org.jspecify.annotations.Nullable;

/** Tells a wrong order of a one-to-many collection from another order of ties. All correct orders have the same sort key at each position. */
record ElementOrder(SharedSessionContractImplementor session, CollectionPersister role) {

    /** Returns whether a load that begins now gives the session the current state of all these elements, because it has none of them. */
    boolean willLoadAll(Object cached) {
        return role.isOneToMany()
                && role.hasOrdering()
                && !role.hasIndex()
                && Arrays.stream(StateComparison.elementsOf(role, cached))
                        .allMatch(id -> isPlain(id) && instance(id) == null);
    }

    private boolean isPlain(Object id) {
        return element().getIdentifierType() instanceof BasicType<?> type
                && type.getReturnedClass().isInstance(id);
    }

    /** Returns true if the state that this statement has loaded contradicts the cached order. */
    boolean isWrong(JdbcOperationQuery statement, Object cached, Object loaded) {
        Object[] some = StateComparison.elementsOf(role, cached);
        Object[] others = StateComparison.elementsOf(role, loaded);
        return some.length == others.length
                && GeneratedSelect.resultShapeOf(statement)
                        .elementOrder()
                        .getOrDefault(role.getRole(), List.of())
                        .stream()
                        .flatMap(column -> attributeOf(column).stream())
                        .anyMatch(attribute -> Match.ofAll(some.length, i -> compare(attribute, some[i], others[i]))
                                == Match.DIFFERENT);
    }

    /** Returns the only attribute that has a column of this name, if it has that column's value. */
    private Optional<AttributeMapping> attributeOf(String column) {
        List<AttributeMapping> found = new ArrayList<>();
        element().forEachAttributeMapping(attribute -> {
            if (attribute instanceof BasicValuedModelPart basic
                    && basic.getSelectionExpression().equals(column)) {
                found.add(attribute);
            }
        });
        return found.stream()
                .findFirst()
                .filter(only -> found.size() == 1 && only.getSingleJdbcMapping().getValueConverter() == null);
    }

    private Match compare(AttributeMapping attribute, Object oneId, Object otherId) {
        Object[] one = loadedState(oneId);
        Object[] other = loadedState(otherId);
        int position = attribute.getStateArrayPosition();
        return one == null || other == null ? Match.UNKNOWN : Values.compareLoosely(one[position], other[position]);
    }

    /** Returns null for a read-only entity. */
    private Object @Nullable [] loadedState(Object id) {
        Object instance = instance(id);
        EntityEntry entry = instance == null
                ? null
                : session.getPersistenceContextInternal().getEntry(instance);
        return entry == null ? null : entry.getLoadedState();
    }

    private @Nullable Object instance(Object id) {
        return session.getPersistenceContextInternal().getEntity(session.generateEntityKey(id, element()));
    }

    private EntityPersister element() {
        return ((EntityMappingType)
                        role.getAttributeMapping().getElementDescriptor().getPartMappingType())
                .getEntityPersister();
    }
}
