package io.concordcache.hibernate.mapping;

import io.concordcache.raft.marshal.ImmutableTypes;
import java.util.Calendar;
import java.util.Date;
import org.hibernate.boot.Metadata;
import org.hibernate.mapping.Any;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.Value;
import org.hibernate.type.BasicType;
import org.hibernate.type.CustomType;
import org.hibernate.type.Type;

/** Finds the values for which Hibernate may put one mutable object both into a cache entry and into an entity. */
final class SharedStateCheck {
    private SharedStateCheck() {}

    /** Returns false only if each part of the value is known to be immutable, or to be copied in depth. */
    static boolean mayBeShared(Metadata metadata, Value value) {
        if (value instanceof Component component) {
            return component.getTypeName() != null // a user type
                    || component.getProperties().stream().anyMatch(each -> mayBeShared(metadata, each.getValue()));
        }
        return value instanceof Any
                || Bindings.basicValues(metadata, value).anyMatch(each -> !isImmutableOrCopied(each));
    }

    private static boolean isImmutableOrCopied(BasicValue value) {
        Type type = value.getType();
        Class<?> javaClass = type.getReturnedClass();
        if (ImmutableTypes.contains(javaClass)) {
            return true;
        }
        boolean hasOwnPlan =
                !value.resolve().getMutabilityPlan().getClass().getName().startsWith("org.hibernate.");
        if (hasOwnPlan || !type.isMutable() || type instanceof CustomType || !(type instanceof BasicType<?> basic)) {
            return false;
        }
        if (basic.getValueConverter() != null) { // the entry has the converted value
            return ImmutableTypes.contains(basic.getJdbcJavaType().getJavaTypeClass());
        }
        return javaClass.isArray()
                ? ImmutableTypes.contains(javaClass.getComponentType())
                : Date.class.isAssignableFrom(javaClass) || Calendar.class.isAssignableFrom(javaClass);
    }
}
