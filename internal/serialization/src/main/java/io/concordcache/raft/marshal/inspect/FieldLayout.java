package io.concordcache.raft.marshal.inspect;

import java.io.Externalizable;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The serialization hooks and instance fields of an application class, with the fields grouped by how Java
 * serialization treats them. Immutable.
 */
public final class FieldLayout {
    private static final ClassValue<FieldLayout> LAYOUTS = new ClassValue<>() {
        @Override
        protected FieldLayout computeValue(Class<?> type) {
            return new FieldLayout(type);
        }
    };

    private final List<Field> serialized = new ArrayList<>();
    private final List<Field> transients = new ArrayList<>();
    private final List<Field> inherited = new ArrayList<>();
    private final List<Field> all = new ArrayList<>();
    private @Nullable Field inaccessibleTransient;
    private boolean isOpaque;
    private boolean hasWriteHook;
    private boolean hasWriteReplace;
    private boolean hasReadHook;
    private boolean hasReadResolve;
    private final boolean isFinal;

    private FieldLayout(Class<?> type) {
        try {
            hasWriteHook = Externalizable.class.isAssignableFrom(type);
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                addHooks(each);
                addFields(each, type.isRecord() || Serializable.class.isAssignableFrom(each));
            }
        } catch (LinkageError e) {
            isOpaque = true; // a referenced class is missing
        }
        isFinal = all.stream().allMatch(field -> Modifier.isFinal(field.getModifiers()));
    }

    /**
     * Returns the cached layout of a class.
     *
     * @param type a non-JDK, non-array class; a ClassValue on a JDK class would pin this class loader
     */
    public static FieldLayout of(Class<?> type) {
        return LAYOUTS.get(type);
    }

    private void addHooks(Class<?> owner) {
        hasWriteReplace |= FieldTypes.declares(owner, "writeReplace");
        hasWriteHook |= FieldTypes.declares(owner, "writeObject", ObjectOutputStream.class) || hasWriteReplace;
        hasReadResolve |= FieldTypes.declares(owner, "readResolve");
        hasReadHook |= FieldTypes.declares(owner, "readObject", ObjectInputStream.class)
                || FieldTypes.declares(owner, "readObjectNoData");
        for (Field field : owner.getDeclaredFields()) {
            hasWriteHook |=
                    Modifier.isStatic(field.getModifiers()) && field.getName().equals("serialPersistentFields");
        }
    }

    private void addFields(Class<?> owner, boolean isSerialized) {
        ModuleAccess.request(owner);
        for (Field field : declaredFields(owner)) {
            if (JdkClassAllowList.isJdk(owner) || !field.trySetAccessible()) {
                isOpaque = true;
                if (!JdkClassAllowList.isJdk(owner) && isTransientData(field)) {
                    inaccessibleTransient = field;
                }
            } else {
                all.add(field);
                if (!isSerialized) {
                    inherited.add(field);
                } else if (Modifier.isTransient(field.getModifiers())) {
                    transients.add(field);
                } else {
                    serialized.add(field);
                }
            }
        }
    }

    /** Returns the fields that default serialization writes. */
    public List<Field> serialized() {
        return serialized;
    }

    /** Returns the transient fields of the serializable classes in the hierarchy. */
    public List<Field> transients() {
        return transients;
    }

    /** Returns the fields of the classes in the hierarchy that are not {@link Serializable}. */
    public List<Field> inherited() {
        return inherited;
    }

    public List<Field> all() {
        return all;
    }

    /** Returns whether the class also has inaccessible fields, from a JDK superclass or a closed module. */
    public boolean isOpaque() {
        return isOpaque;
    }

    /** Returns a transient field in a closed module; null if there is none. */
    public @Nullable Field inaccessibleTransient() {
        return inaccessibleTransient;
    }

    /** Returns whether a class outside the JDK declares a transient field, other than for {@linkplain #isBookkeeping bookkeeping}. */
    public boolean hasTransientData() {
        return inaccessibleTransient != null || all.stream().anyMatch(FieldLayout::isTransientData);
    }

    private static boolean isTransientData(Field field) {
        return Modifier.isTransient(field.getModifiers()) && !isBookkeeping(field);
    }

    /** Returns whether a compiler or a JPA provider has added the field for its own use. */
    public static boolean isBookkeeping(Field field) {
        return (field.isSynthetic() && Modifier.isTransient(field.getModifiers()))
                || field.getName().startsWith("$$_hibernate_")
                || field.getName().startsWith("_persistence_");
    }

    /** Returns whether all accessible fields are final. */
    public boolean isFinal() {
        return isFinal;
    }

    /** Returns whether the class customizes what is written. */
    public boolean hasWriteHook() {
        return hasWriteHook;
    }

    public boolean hasWriteReplace() {
        return hasWriteReplace;
    }

    /** Returns whether deserialization may substitute another object. */
    public boolean hasReadResolve() {
        return hasReadResolve;
    }

    /** Returns whether serialization or deserialization does more than copy the {@link #serialized} fields. */
    public boolean hasHooks() {
        return hasWriteHook || hasReadHook || hasReadResolve;
    }

    /** Reads an accessible field. */
    public static @Nullable Object get(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("field is unexpectedly inaccessible: " + field, e);
        }
    }

    /** Returns the instance fields that a class itself declares; for a record, in the order of its components. */
    public static List<Field> declaredFields(Class<?> owner) {
        List<Field> fields = Arrays.stream(owner.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .toList();
        return owner.isRecord()
                ? Arrays.stream(owner.getRecordComponents())
                        .map(RecordComponent::getName)
                        .flatMap(name -> fields.stream().filter(field -> name.equals(field.getName())))
                        .toList()
                : fields;
    }
}
