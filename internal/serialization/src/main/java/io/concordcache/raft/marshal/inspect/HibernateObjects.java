package io.concordcache.raft.marshal.inspect;

import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/** Inspects Hibernate's proxies and collections without loading them, and without a dependency on Hibernate. */
public final class HibernateObjects {
    private static final String COLLECTIONS = "org.hibernate.collection.";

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
