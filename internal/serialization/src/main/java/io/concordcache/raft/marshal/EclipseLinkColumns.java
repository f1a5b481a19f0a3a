package io.concordcache.raft.marshal;

import java.lang.reflect.Field;

/** Makes the columns in EclipseLink's rows safe to use. Their {@code getType} would initialize any class that the bytes name. */
final class EclipseLinkColumns {
    private static final String COLUMN = "org.eclipse.persistence.internal.helper.DatabaseField";

    private EclipseLinkColumns() {}

    /** Removes the name of a column's type unless it is a JDK class or an array, whose initialization runs no foreign code. Ignores other objects. */
    static void afterReading(Object object) {
        for (Class<?> type = object.getClass();
                type != null && type.getName().startsWith("org.eclipse.persistence.");
                type = type.getSuperclass()) {
            if (type.getName().equals(COLUMN)) {
                removeForeignType(object);
            }
        }
    }

    private static void removeForeignType(Object column) {
        try {
            Field field = column.getClass().getField("typeName");
            if (field.get(column) instanceof String name && !name.startsWith("java.") && !name.startsWith("[")) {
                field.set(column, null);
            }
        } catch (ReflectiveOperationException e) {
            throw new MarshalException("this version of EclipseLink has an unknown form of " + COLUMN, e);
        }
    }
}
