package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.HibernateObjects;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads a value that was stored without a check, by a direct put or an earlier release, in place of a method's result. It is of
 * {@linkplain MarshalException#ofOtherVersion another version} unless its bytes show that it has all fields of the reader's classes. Internal to Concord.
 */
public final class ExactReading {
    /** The classes that the streams have described. It is a scoped value because a {@link StoredForm} does not know its stream. */
    private static final ScopedValue<Set<Class<?>>> DESCRIBED = ScopedValue.newInstance();

    /** The beginning of the names of the classes that Concord writes in place of an object. */
    private static final String OWN_FORMS = ExactReading.class.getPackageName() + ".Stored";

    private ExactReading() {}

    /** Runs a call of {@link Marshaller#unmarshal}. */
    public static <T> T of(Supplier<T> unmarshal) {
        Set<Class<?>> described = new HashSet<>();
        T value = ScopedValue.where(DESCRIBED, described).call(unmarshal::get);
        for (Class<?> type : described) {
            Class<?> parent = type.getSuperclass();
            require(
                    parent == null
                            || JdkClassAllowList.isJdk(parent)
                            || !Serializable.class.isAssignableFrom(parent)
                            || described.contains(parent),
                    type);
        }
        return value;
    }

    public static boolean isActive() {
        return DESCRIBED.isBound();
    }

    /** Fails during an exact reading, unless an object of this class is known to be complete. */
    public static void require(boolean isComplete, Class<?> type) {
        if (!isComplete && isActive()) {
            throw MarshalException.ofOtherVersion(
                    "an object of " + type
                            + " was stored by another version of the class, or possibly without some of its data",
                    null);
        }
    }

    /** Checks the description of a class in a serialization stream. */
    static void check(ObjectStreamClass stored, Class<?> type) {
        if (isActive()
                && !type.isArray()
                && !JdkClassAllowList.isJdk(type)
                && DESCRIBED.get().add(type)) {
            boolean isOwn = type.getName().startsWith(OWN_FORMS);
            require(fieldsOf(stored).equals(fieldsOf(ObjectStreamClass.lookupAny(type))), type);
            boolean inheritsData = !type.isEnum()
                    && !LibraryClassAllowList.contains(type)
                    && !FieldLayout.of(type).inherited().isEmpty();
            require(isOwn || !(inheritsData || mayOmitData(type)), type);
        }
    }

    private static List<String> fieldsOf(ObjectStreamClass description) {
        return Arrays.stream(description.getFields())
                .map(field -> field.getName() + " " + field.getTypeCode() + field.getTypeString())
                .toList();
    }

    /** Returns whether Java serialization may drop or change data in some objects of a class outside the JDK. */
    public static boolean mayOmitData(Class<?> type) {
        if (type.getSimpleName().equals("NodeSerialization")) {
            return true; // Jackson's trees are parsed again
        } else if (Enum.class.isAssignableFrom(type) || LibraryClassAllowList.contains(type)) {
            return false;
        }
        FieldLayout layout = FieldLayout.of(type);
        return layout.hasTransientData() || layout.hasWriteHook() || HibernateObjects.isEnhanced(type);
    }
}
