package io.concordcache.raft.marshal.inspect;

import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The type that a cached value must have for a method to return it, with its type arguments. Compared by identity, so keep one for each method.
 * Thread-safe.
 */
public final class ValueType {
    private static final String SPRING_NULL = "org.springframework.cache.support.NullValue";

    /** A class with its resolved type arguments, or an array class with its component type. */
    private record Resolved(Class<?> raw, List<Resolved> arguments) {}

    /** A class of objects in a place of this type. */
    private record Use(Class<?> type, Resolved declared) {}

    /** The types that the parts of such objects must have. The content is the elements, or the keys and the values. */
    private record Parts(List<Resolved> content, Map<Field, Resolved> fields) {}

    private record Check(Object value, Resolved type) {}

    private final List<Resolved> alternatives;
    private final boolean isPrimitive;
    private final Map<Use, Parts> parts = new ConcurrentHashMap<>();

    private ValueType(List<Resolved> alternatives, boolean isPrimitive) {
        this.alternatives = alternatives;
        this.isPrimitive = isPrimitive;
    }

    /** Returns a type that admits any object. */
    public static ValueType any() {
        return of(Object.class, Object.class);
    }

    /** Returns the type of a method of this class, whose supertypes may bind the type's variables. */
    public static ValueType of(Type type, Class<?> owner) {
        Resolved resolved = new Bindings(owner).resolve(type == void.class ? Object.class : type);
        return new ValueType(
                List.of(resolved), type instanceof Class<?> plain && plain.isPrimitive() && type != void.class);
    }

    /** Returns the type of what a method may throw. */
    public static ValueType thrownBy(Method method) {
        return new ValueType(
                Stream.concat(Stream.of(RuntimeException.class, Error.class), Arrays.stream(method.getExceptionTypes()))
                        .map(type -> new Resolved(type, List.of()))
                        .toList(),
                true);
    }

    /**
     * Returns whether a decoded value has this type. Spring's {@code NullValue} stands for null.
     *
     * @param hasCurrentFields whether the value's classes are known to have had their present field types, so that only type arguments need a check
     */
    public boolean admits(Object value, boolean hasCurrentFields) {
        if (value.getClass().getName().equals(SPRING_NULL)) {
            return !isPrimitive;
        }
        for (Resolved type : alternatives) {
            if (type.raw.isInstance(value)) {
                return (hasCurrentFields && type.arguments.isEmpty()) || admitsParts(value, type, hasCurrentFields);
            }
        }
        return false;
    }

    private boolean admitsParts(Object root, Resolved rootType, boolean hasCurrentFields) {
        Map<Resolved, Set<Object>> visited = new HashMap<>();
        Deque<Check> open = new ArrayDeque<>(List.of(new Check(root, rootType)));
        for (Check next = open.poll(); next != null; next = open.poll()) {
            if (!next.type.raw.isInstance(next.value)) {
                return false;
            }
            boolean mayHaveParts = !next.type.arguments.isEmpty()
                    || !(hasCurrentFields || next.value instanceof String || next.value instanceof Number);
            if (mayHaveParts
                    && visited.computeIfAbsent(next.type, _ -> Collections.newSetFromMap(new IdentityHashMap<>()))
                            .add(next.value)) {
                try {
                    addParts(next.value, next.type, open);
                } catch (TypeNotPresentException e) {
                    return false;
                }
            }
        }
        return true;
    }

    private void addParts(Object value, Resolved type, Deque<Check> open) {
        if (value.getClass().getName().startsWith("org.eclipse.persistence.")
                || (HibernateObjects.isLazy(value) && !HibernateObjects.isLoadedCollection(value))) {
            return; // it cannot be loaded
        }
        Parts expected = parts.computeIfAbsent(new Use(value.getClass(), type), ValueType::partsOf);
        expected.fields.forEach((field, declared) -> add(FieldLayout.get(field, value), declared, open));
        List<Resolved> content = expected.content;
        switch (value) {
            case Map<?, ?> map -> map.forEach((key, held) -> addPair(key, held, content, open));
            case Map.Entry<?, ?> entry -> addPair(entry.getKey(), entry.getValue(), content, open);
            case Collection<?> elements -> elements.forEach(each -> add(each, content.getFirst(), open));
            case Object[] elements -> Arrays.stream(elements).forEach(each -> add(each, content.getFirst(), open));
            case Optional<?> optional -> add(optional.orElse(null), content.getFirst(), open);
            case AtomicReference<?> reference -> add(reference.get(), content.getFirst(), open);
            default -> {}
        }
    }

    private static void addPair(@Nullable Object key, @Nullable Object held, List<Resolved> types, Deque<Check> open) {
        add(key, types.getFirst(), open);
        add(held, types.getLast(), open);
    }

    private static void add(@Nullable Object value, Resolved type, Deque<Check> open) {
        if (value != null) {
            open.add(new Check(value, type));
        }
    }

    private static Parts partsOf(Use use) {
        Class<?> type = use.type;
        Bindings bindings = new Bindings(type);
        if (type.isArray()) {
            boolean isDeclared = use.declared.raw.isArray() && !use.declared.arguments.isEmpty();
            return new Parts(
                    isDeclared ? use.declared.arguments : List.of(bindings.resolve(type.getComponentType())), Map.of());
        }
        bindings.bind(use.declared);
        for (Class<?> container :
                List.of(Map.class, Map.Entry.class, Collection.class, Optional.class, AtomicReference.class)) {
            if (container.isAssignableFrom(type)) {
                return new Parts(bindings.resolveAll(container.getTypeParameters()), Map.of());
            }
        }
        Map<Field, Resolved> fields = new HashMap<>();
        if (!JdkClassAllowList.isJdk(type) && !Enum.class.isAssignableFrom(type)) {
            FieldLayout layout = FieldLayout.of(type);
            for (Field field : layout.all()) {
                // A class that writes itself may keep its content in transient fields.
                if (!field.getType().isPrimitive()
                        && (layout.hasWriteHook() || !Modifier.isTransient(field.getModifiers()))) {
                    fields.put(field, bindings.resolve(field.getGenericType()));
                }
            }
        }
        return new Parts(List.of(), fields);
    }

    @Override
    public String toString() {
        return String.join(" or ", alternatives.stream().map(ValueType::nameOf).toList());
    }

    private static String nameOf(Resolved type) {
        List<String> arguments = type.arguments.stream().map(ValueType::nameOf).toList();
        return type.raw.getTypeName()
                + (arguments.isEmpty() || type.raw.isArray() ? "" : "<" + String.join(", ", arguments) + ">");
    }

    /** What the type variables of a class and of its supertypes stand for. */
    private static final class Bindings {
        private final Map<Type, Type> inherited = new HashMap<>();
        private final Map<Type, Resolved> declared = new HashMap<>();

        Bindings(Class<?> type) {
            addSupertypes(type);
        }

        private void addSupertypes(Class<?> type) {
            List<Type> parents = new ArrayList<>(List.of(type.getGenericInterfaces()));
            Optional.ofNullable(type.getGenericSuperclass()).ifPresent(parents::add);
            for (Type parent : parents) {
                Class<?> raw = erasure(parent);
                if (parent instanceof ParameterizedType generic) {
                    Type[] arguments = generic.getActualTypeArguments();
                    for (int i = 0; i < arguments.length; i++) {
                        inherited.put(raw.getTypeParameters()[i], arguments[i]);
                    }
                }
                addSupertypes(raw);
            }
        }

        /** Binds the variables of a supertype, and those of the class that are passed to them. */
        void bind(Resolved supertype) {
            for (int i = 0; i < supertype.arguments.size(); i++) {
                Type variable = supertype.raw.getTypeParameters()[i];
                while (variable instanceof TypeVariable && declared.put(variable, supertype.arguments.get(i)) == null) {
                    variable = inherited.get(variable);
                }
            }
        }

        List<Resolved> resolveAll(Type[] types) {
            return Arrays.stream(types).map(this::resolve).toList();
        }

        Resolved resolve(Type type) {
            Resolved bound = declared.get(type);
            if (bound != null) {
                return bound;
            }
            // It is removed meanwhile, because an inner class may pass a variable of its outer class to that class.
            Type argument = inherited.remove(type);
            if (argument != null) {
                Resolved resolved = resolve(argument);
                inherited.put(type, argument);
                return resolved;
            }
            return switch (type) {
                case ParameterizedType generic ->
                    new Resolved(erasure(generic), resolveAll(generic.getActualTypeArguments()));
                case WildcardType wildcard -> resolve(wildcard.getUpperBounds()[0]);
                case GenericArrayType array ->
                    new Resolved(erasure(array), List.of(resolve(array.getGenericComponentType())));
                default ->
                    new Resolved(MethodType.methodType(erasure(type)).wrap().returnType(), List.of());
            };
        }

        private static Class<?> erasure(Type type) {
            return switch (type) {
                case Class<?> plain -> plain;
                case ParameterizedType generic -> erasure(generic.getRawType());
                case GenericArrayType array ->
                    erasure(array.getGenericComponentType()).arrayType();
                case TypeVariable<?> variable -> erasure(variable.getBounds()[0]);
                default -> Object.class;
            };
        }
    }
}
