package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.mapping.MutationType;
import io.concordcache.hibernate.mapping.ReflectiveGetter;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.metamodel.mapping.TableDetails;
import org.hibernate.sql.model.MutationOperationGroup;
import org.jspecify.annotations.Nullable;

/**
 * The write of one entity, or of one collection or its element.
 *
 * @param target the persister
 * @param tables as Hibernate names them
 * @param instance null if Hibernate has none
 */
public record Mutation(
        Object target,
        MutationType type,
        List<String> tables,
        @Nullable Object instance) {
    private static final ReflectiveGetter TARGET = new ReflectiveGetter("getMutationTarget");
    private static final ReflectiveGetter TYPE = new ReflectiveGetter("getMutationType");
    private static final ReflectiveGetter TABLE = new ReflectiveGetter("getTableDetails");
    private static final ReflectiveGetter ROLE = new ReflectiveGetter("getRolePath");
    private static final Method OPERATION = operationGetter();

    private static Method operationGetter() {
        try {
            return MutationOperationGroup.class.getMethod("getOperation", int.class);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("this version of Hibernate is not supported", e);
        }
    }

    static Mutation of(MutationOperationGroup operations, @Nullable Object instance)
            throws ReflectiveOperationException {
        List<String> tables = new ArrayList<>();
        for (int i = 0; i < operations.getNumberOfOperations(); i++) {
            Object operation = OPERATION.invoke(operations, i);
            if (operation != null) {
                tables.add(((TableDetails) TABLE.get(operation)).getTableName());
            }
        }
        MutationType type = MutationType.valueOf(((Enum<?>) TYPE.get(operations)).name());
        return new Mutation(TARGET.get(operations), type, tables, instance);
    }

    String role() {
        return (String) ROLE.get(target);
    }
}
