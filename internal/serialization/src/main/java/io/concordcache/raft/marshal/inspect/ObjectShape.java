package io.concordcache.raft.marshal.inspect;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes instances of a class apart into the values of chosen fields, and creates instances from such values. Runs no
 * constructor, except that of a record. Immutable.
 */
public final class ObjectShape {
    private static final ClassValue<Optional<ObjectShape>> SHAPES = new ClassValue<>() {
        @Override
        protected Optional<ObjectShape> computeValue(Class<?> type) {
            ModuleAccess.request(type);
            try {
                List<Field> fields = type.isRecord()
                        ? FieldLayout.declaredFields(type)
                        : FieldLayout.of(type).all();
                return Optional.of(new ObjectShape(type, fields, member -> member.setAccessible(true)));
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                return Optional.empty();
            }
        }
    };
    private final Class<?> type;
    private final List<Field> fields;
    private final Constructor<?> constructor;

    /**
     * Creates the shape of a concrete class.
     *
     * @param fields for a record, its {@link FieldLayout#declaredFields}
     * @param access makes a member accessible; the caller does that, since a package may be open to its module only
     */
    public ObjectShape(Class<?> type, List<Field> fields, Consumer<AccessibleObject> access)
            throws ReflectiveOperationException {
        this.type = type;
        this.fields = List.copyOf(fields);
        fields.forEach(access);
        if (type.isRecord()) {
            constructor = type.getDeclaredConstructor(
                    fields.stream().map(Field::getType).toArray(Class<?>[]::new));
            access.accept(constructor);
        } else {
            constructor = SerialAccess.constructor(type, Object.class.getConstructor());
        }
    }

    public Class<?> type() {
        return type;
    }

    public List<Field> fields() {
        return fields;
    }

    /** Returns the canonical constructor of a record; otherwise one that has no parameters and runs no code. */
    public Constructor<?> constructor() {
        return constructor;
    }

    /** Returns the name of a field, qualified if a subclass hides it. */
    public String name(int field) {
        Field named = fields.get(field);
        return fields.subList(0, field).stream()
                        .anyMatch(other -> other.getName().equals(named.getName()))
                ? named.getDeclaringClass().getName() + "." + named.getName()
                : named.getName();
    }

    /** Returns null, zero or false. */
    public @Nullable Object defaultValue(int field) {
        Class<?> declared = fields.get(field).getType();
        return declared.isPrimitive() ? Array.get(Array.newInstance(declared, 1), 0) : null;
    }

    /** Returns the values of the fields in a new, modifiable list. */
    public List<@Nullable Object> read(Object instance) {
        List<@Nullable Object> values = new ArrayList<>(fields.size());
        for (Field field : fields) {
            values.add(FieldLayout.get(field, instance));
        }
        return values;
    }

    /** Creates an instance. Throws a runtime exception if the values do not fit. */
    public Object create(List<@Nullable Object> values) {
        try {
            return instantiate(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Creates an instance, or returns null if a record rejects the values or the JDK would warn: from JDK 26, if a final
     * field that is not serialized needs a value.
     *
     * @param jdk the release whose rule for final fields applies
     */
    public @Nullable Object tryCreate(List<@Nullable Object> values, int jdk) {
        try {
            return type.isRecord() || fields.stream().allMatch(field -> SerialAccess.isSettable(field, jdk))
                    ? instantiate(values)
                    : instantiateAsDeserialized(values, jdk);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    private Object instantiate(List<@Nullable Object> values) throws ReflectiveOperationException {
        if (type.isRecord()) {
            return constructor.newInstance(values.toArray());
        }
        Object instance = constructor.newInstance();
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i) != null) {
                fields.get(i).set(instance, values.get(i));
            }
        }
        return instance;
    }

    @SuppressWarnings("ReferenceEquality") // identity is intended
    private Object instantiateAsDeserialized(List<@Nullable Object> values, int jdk)
            throws ReflectiveOperationException {
        Map<Class<?>, Map<String, Object>> byOwner = new HashMap<>();
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            if (value != null) {
                byOwner.computeIfAbsent(fields.get(i).getDeclaringClass(), owner -> new HashMap<>())
                        .put(fields.get(i).getName(), value);
            }
        }
        Object instance = constructor.newInstance();
        for (Map.Entry<Class<?>, Map<String, Object>> owner : byOwner.entrySet()) {
            SerialFieldSetter.trySet(instance, owner.getKey(), owner.getValue());
        }
        for (int i = 0; i < values.size(); i++) {
            Field field = fields.get(i);
            Object value = values.get(i);
            Object present = field.get(instance);
            if (value != null && (field.getType().isPrimitive() ? !value.equals(present) : value != present)) {
                SerialAccess.requireSettable(field, jdk);
                field.set(instance, value);
            }
        }
        return instance;
    }

    /** Returns the cached shape with {@link FieldLayout#all} fields, or null for a JDK class and if no instance can be created. */
    public static @Nullable ObjectShape shapeOf(Class<?> type) {
        return Modifier.isAbstract(type.getModifiers()) || JdkClassAllowList.isJdk(type)
                ? null
                : SHAPES.get(type).orElse(null);
    }
}
