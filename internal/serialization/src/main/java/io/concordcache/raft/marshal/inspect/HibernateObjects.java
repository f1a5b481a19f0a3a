package io.concordcache.raft.marshal.inspect;

import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/** Inspects Hibernate's proxies and collections without loading them, and without a dependency on Hibernate. */
public final class HibernateObjects {
    private static final String COLLECTIONS = "org.hibernate.collection.";
    private static final String ATTRIBUTE_INTERCEPTOR = "$$_hibernate_attributeInterceptor";

    private HibernateObjects() {}

    /** Returns whether the object is a Hibernate proxy or collection, whose methods may query the database. */
    public static boolean isLazy(Object object) {
        String name = object.getClass().getName();
        return name.startsWith(COLLECTIONS) || name.contains("$HibernateProxy");
    }

    public static boolean isLoadedCollection(Object object) {
        return object.getClass().getName().startsWith(COLLECTIONS) && Boolean.TRUE.equals(field(object, "initialized"));
    }

    /** Returns the target of an initialized proxy, otherwise null. */
    public static @Nullable Object loadedEntity(Object object) {
        Object initializer = field(object, "$$_hibernate_interceptor");
        return initializer == null ? null : field(initializer, "target");
    }

    /** Returns whether a bytecode-enhanced entity has fields that are null until they are first read. */
    public static boolean hasUnloadedAttributes(Object object) {
        Object interceptor = field(object, ATTRIBUTE_INTERCEPTOR);
        try {
            return interceptor != null
                    && Boolean.TRUE.equals(interceptor
                            .getClass()
                            .getMethod("hasAnyUninitializedAttributes")
                            .invoke(interceptor));
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }

    /** Returns whether the class is that of a bytecode-enhanced entity, which {@linkplain #hasUnloadedAttributes may be incomplete}. */
    public static boolean isEnhanced(Class<?> type) {
        return FieldLayout.of(type).all().stream()
                .anyMatch(field -> field.getName().equals(ATTRIBUTE_INTERCEPTOR));
    }

    /** Returns the value of the named field, or null if there is no such field. */
    public static @Nullable Object field(Object owner, String name) {
        for (Field field : FieldLayout.of(owner.getClass()).all()) {
            if (field.getName().equals(name)) {
                return FieldLayout.get(field, owner);
            }
        }
        return null;
    }
}
