package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.HibernateObjects;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/**
 * Makes Hibernate's lazy collections safe to use. Their serialized form says whether they may open a session, so the
 * bytes could make the reader load any collection of any entity.
 */
final class LazyCollections {
    private static final String BASE = "org.hibernate.collection.spi.AbstractPersistentCollection";

    private LazyCollections() {}

    /** Lets a collection open a session only if its factory has {@code enable_lazy_load_no_trans}. Ignores other objects. */
    static void afterReading(Object object) {
        for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
            if (type.getName().equals(BASE)) {
                restrictLoading(type, object);
            }
        }
    }

    private static void restrictLoading(Class<?> base, Object collection) {
        try {
            for (Field field : FieldLayout.of(base).serialized()) {
                if (field.getName().equals("allowLoadOutsideTransaction") && field.getBoolean(collection)) {
                    Object factoryId = HibernateObjects.field(collection, "sessionFactoryUuid");
                    field.setBoolean(collection, allowsLoading(base.getClassLoader(), factoryId));
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new MarshalException("this version of Hibernate has an unknown form of " + BASE, e);
        }
    }

    private static boolean allowsLoading(ClassLoader hibernate, @Nullable Object factoryId)
            throws ReflectiveOperationException {
        Class<?> registry = Class.forName("org.hibernate.internal.SessionFactoryRegistry", true, hibernate);
        Object factory = factoryId == null
                ? null
                : registry.getMethod("getSessionFactory", String.class)
                        .invoke(registry.getField("INSTANCE").get(null), factoryId);
        if (factory == null) {
            return false;
        }
        Object options = Class.forName("org.hibernate.engine.spi.SessionFactoryImplementor", false, hibernate)
                .getMethod("getSessionFactoryOptions")
                .invoke(factory);
        return Boolean.TRUE.equals(Class.forName("org.hibernate.boot.spi.SessionFactoryOptions", false, hibernate)
                .getMethod("isInitializeLazyStateOutsideTransactionsEnabled")
                .invoke(options));
    }
}
