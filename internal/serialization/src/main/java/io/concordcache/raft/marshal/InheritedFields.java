package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.GraphComparison;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import io.concordcache.raft.marshal.inspect.SerialAccess;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The non-transient fields that a serializable class inherits from classes that are not, and that Java serialization omits. Internal to Concord. */
public final class InheritedFields {
    private static final int MAX_PLAIN_DEPTH = 4;

    private static final ClassValue<Optional<InheritedFields>> OF_CLASS = new ClassValue<>() {
        @Override
        protected Optional<InheritedFields> computeValue(Class<?> type) {
            if (!Serializable.class.isAssignableFrom(type) || LibraryClassAllowList.contains(type)) {
                return Optional.empty();
            }
            return Optional.of(new InheritedFields(type)).filter(found -> !found.byName.isEmpty());
        }
    };

    private final Class<?> type;
    private final Map<String, Field> byName = new LinkedHashMap<>();

    private volatile @Nullable Object constructed;

    private InheritedFields(Class<?> type) {
        this.type = type;

        for (Field field : FieldLayout.of(type).inherited()) {
            if (!Modifier.isTransient(field.getModifiers())) {
                boolean isHidden = byName.containsKey(field.getName());
                byName.put(
                        isHidden ? field.getDeclaringClass().getName() + '.' + field.getName() : field.getName(),
                        field);
            }
        }
    }

    /** Returns null if the object has no such field. */
    public static @Nullable InheritedFields of(Object object) {
        Class<?> type = object.getClass();
        return type.isArray() || JdkClassAllowList.isJdk(type)
                ? null
                : OF_CLASS.get(type).orElse(null);
    }

    /** Returns the fields that hold data, by their stored names. The others hold what the constructor provides again, such as a logger or a lock. */
    public Map<String, Field> withData(Object owner) {
        Map<String, Field> data = new LinkedHashMap<>(byName);
        data.values().removeIf(field -> isConstructed(field, owner));
        return data;
    }

    private boolean isConstructed(Field field, Object owner) {
        Object value = FieldLayout.get(field, owner);
        if (value != null && value.getClass().isHidden() && isFixedByConstructor(field)) {
            return true; // a lambda
        }
        return !(isPlainData(value, MAX_PLAIN_DEPTH) && isSettable(field)) && isInitial(field, owner);
    }

    private static boolean isFixedByConstructor(Field field) {
        return Modifier.isFinal(field.getModifiers())
                && field.getDeclaringClass().getDeclaredConstructors().length == 1
                && field.getDeclaringClass().getDeclaredConstructors()[0].getParameterCount() == 0;
    }

    /** Such a value is stored even if the constructor gives the same, because it may give a reader another. */
    private static boolean isPlainData(@Nullable Object value, int depth) {
        if (value == null || ImmutableTypes.isLeaf(value)) {
            return true;
        }
        boolean isContainer = value instanceof Optional
                || value instanceof Map.Entry
                || value instanceof String[]
                || (value instanceof Serializable
                        && value.getClass().getPackageName().equals("java.util"));
        Object comparator = value instanceof SortedSet<?> set
                ? set.comparator()
                : value instanceof SortedMap<?, ?> map ? map.comparator() : null;
        List<@Nullable Object> elements =
                isContainer && depth > 0 && isPlainData(comparator, 0) ? GraphComparison.elements(value) : null;
        return elements != null && elements.stream().allMatch(element -> isPlainData(element, depth - 1));
    }

    /** Returns whether the field may only be valid together with state that no reader has: a transient field of its class, or this JVM's hash codes. */
    boolean mayBeDerived(Field field, Object owner) {
        return isHashCode(field, owner)
                || FieldLayout.of(type).inherited().stream()
                        .anyMatch(other -> Modifier.isTransient(other.getModifiers())
                                && other.getDeclaringClass() == field.getDeclaringClass()
                                && !other.getName().startsWith("$") // added by bytecode enhancement
                                && !isInitial(other, owner));
    }

    static boolean isHashCode(Field field, Object owner) {
        return !Modifier.isFinal(field.getModifiers())
                && FieldLayout.get(field, owner) instanceof Integer value
                && value != 0
                && field.getName().toLowerCase(Locale.ROOT).contains("hash")
                && value == owner.hashCode();
    }

    private boolean isInitial(Field field, Object owner) {
        Object initial = constructed;
        if (initial == null) {
            // Readers have other thread-locals.
            initial = Objects.requireNonNullElse(IsolatedCall.withoutThreadLocals(this::construct), false);
            constructed = initial;
        }
        return type.isInstance(initial) && StateComparison.isInitial(field, owner, initial);
    }

    private Object construct() {
        try {
            return SerialAccess.constructor(type, null).newInstance();
        } catch (ReflectiveOperationException e) {
            throw new MarshalException("an object of " + type + " could not be created", e);
        }
    }

    /** Returns whether a reader may set the field. It must not if {@code readResolve} can return a shared instance. */
    public boolean isSettable(Field field) {
        return SerialAccess.isSettable(field) && !FieldLayout.of(type).hasReadResolve();
    }

    /** Sets a field, unless this version of the class lacks it. */
    void restore(Object owner, String name, @Nullable Object value) {
        Field field = byName.get(name);
        if (field != null && isSettable(field)) {
            SerialAccess.set(field, owner, value);
        } else if (field != null && !Objects.equals(value, FieldLayout.get(field, owner))) {
            throw MarshalException.ofOtherVersion("this JVM cannot set " + field, null);
        }
    }
}
