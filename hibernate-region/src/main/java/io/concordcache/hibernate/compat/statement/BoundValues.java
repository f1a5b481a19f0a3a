package io.concordcache.hibernate.compat.statement;

import io.concordcache.hibernate.compat.reflect.Coupling;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.engine.jdbc.mutation.ParameterUsage;
import org.hibernate.engine.jdbc.mutation.spi.Binding;
import org.hibernate.engine.jdbc.mutation.spi.BindingGroup;
import org.jspecify.annotations.Nullable;

/** The JDBC parameters of a statement, by column as Hibernate names it. */
public record BoundValues(Map<String, @Nullable Object> assigned, Map<String, @Nullable Object> restrictions) {
    public static BoundValues of(@Nullable BindingGroup group) {
        BoundValues values = new BoundValues(new HashMap<>(), new HashMap<>());
        if (group != null) {
            for (Binding binding : group.getBindings()) {
                Object usage = Coupling.PARAMETER_USAGE.get(Coupling.BOUND_PARAMETER.get(binding));
                (usage == ParameterUsage.SET ? values.assigned : values.restrictions)
                        .put(binding.getColumnName(), binding.getValue());
            }
        }
        return values;
    }
}
