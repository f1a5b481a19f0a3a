package io.concordcache.raft.marshal.inspect;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Recognizes and creates the application's objects whose {@code equals} the probes call. */
final class ProbedBeans {

    private ProbedBeans() {}

    /** Returns whether this is an application's object, and no container, constant or Hibernate proxy. */
    static boolean isBean(Object part) {
        return !JdkClassAllowList.isJdk(part.getClass())
                && (part instanceof Record
                        || !(part instanceof Object[]
                                || part instanceof Enum
                                || part instanceof Collection
                                || part instanceof Map
                                || HibernateObjects.isLazy(part)));
    }

    /** Returns null if the class compares identity, or cannot be copied. */
    static @Nullable ObjectShape comparableShape(Class<?> type) {
        return FieldLayout.of(type).isOpaque() || !hasEquals(type) ? null : ObjectShape.shapeOf(type);
    }

    /** Such fields tie an entity to its persistence context. */
    static boolean isGenerated(Field field) {
        return field.getName().startsWith("$$");
    }

    private static boolean hasEquals(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException | LinkageError e) {
            return false;
        }
    }

    /** Returns null if the class rejects the values. */
    static @Nullable Object create(ObjectShape shape, List<@Nullable Object> values) {
        try {
            return shape.tryCreate(values, Runtime.version().feature());
        } catch (RuntimeException e) {
            return null;
        }
    }
}
