package io.concordcache.hibernate.compat.statement;

import io.concordcache.hibernate.compat.reflect.Coupling;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.hibernate.metamodel.mapping.TableDetails;
import org.hibernate.sql.model.MutationOperationGroup;
import org.jspecify.annotations.Nullable;

/**
 * The write of one entity, or of one collection or its element.
 *
 * @param target the persister
 * @param tables as Hibernate names them
 * @param instance the entity or element; null if Hibernate has none
 */
public record Mutation(
        Object target,
        MutationType type,
        List<String> tables,
        @Nullable Object instance,
        Statements statements) {
    /** The statements of a mutation, before they run. */
    public interface Statements {
        /** Returns null if the parameters are not bound yet. */
        @Nullable
        BoundValues values(String table);

        /** Returns the entity's identifier if Hibernate names it; otherwise null. */
        default @Nullable Object id() {
            return null;
        }

        /** Returns the state that the entity will be written with, if no parameters are bound yet; otherwise null. */
        default Object @Nullable [] state() {
            return null;
        }

        /** Returns their texts, or an empty string if they are not known yet. */
        default String sql() {
            return "";
        }

        /** Returns false if one may be an upsert. */
        default boolean arePlainUpdates() {
            return false;
        }

        /** Sends the batched statements of other kinds, as Hibernate is about to. Returns false if some will still precede this mutation. */
        default boolean executeEarlier() {
            return false;
        }
    }

    public static Mutation of(MutationOperationGroup operations, @Nullable Object instance, Statements statements) {
        List<String> tables = new ArrayList<>();
        for (int i = 0; i < operations.getNumberOfOperations(); i++) {
            Object operation = Coupling.MUTATION_OPERATION.getOrNull(operations, i);
            if (operation != null) {
                tables.add(((TableDetails) Coupling.MUTATION_TABLE.get(operation)).getTableName());
            }
        }
        MutationType type = MutationType.valueOf(((Enum<?>) Coupling.MUTATION_TYPE.get(operations)).name());
        return new Mutation(Coupling.MUTATION_TARGET.get(operations), type, tables, instance, statements);
    }

    /** Returns the SQL, or else its kind and tables. */
    public String describe() {
        String sql = statements.sql();
        return sql.isEmpty() ? type.name().toLowerCase(Locale.ROOT) + " " + String.join(", ", tables) : sql;
    }

    public String role() {
        return (String) Coupling.MUTATION_ROLE.get(target);
    }
}
