package io.concordcache.raft.marshal.json;

import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.RecordShape;
import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.GraphComparison;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the parts of a value that JSON changes. A patch is an array: either {@code [replacement]}, or {@code [step, patch, ...]}, where a step is the
 * name of a field or the index of an element. Patching copies the objects on the path, since a constructor may have put shared ones there.
 */
final class JsonPatch {
    /** Takes the place of the type name, so that releases up to 0.4.0 see a miss. The type name, the patch and the JSON follow. */
    static final String NAME = "a type with serialized parts";

    private static final Set<Class<?>> CONTAINERS =
            Set.of(ArrayList.class, LinkedHashSet.class, LinkedHashMap.class, Optional.class);

    private JsonPatch() {}

    /** Returns the patch for those differences that can be repaired, within the objects that it may enter. */
    static Object[] between(
            @Nullable Object original,
            @Nullable Object copy,
            Predicate<Object> isSerializable,
            Predicate<Object> mayEnter) {
        if (original == null || copy == null || JsonComparison.firstDifference(original, copy) == null) {
            return new Object[0];
        } else if (isSerializable.test(original)) {
            return new Object[] {original};
        }
        List<Object> patch = new ArrayList<>();
        if ((isBean(copy) && mayEnter.test(original))
                || copy instanceof Object[]
                || CONTAINERS.contains(copy.getClass())) {
            Map<Object, @Nullable Object> originals = partsOf(original);
            partsOf(copy).forEach((step, part) -> {
                Object[] inner = between(originals.get(step), part, isSerializable, mayEnter);
                if (inner.length > 0) {
                    patch.add(step);
                    patch.add(inner);
                }
            });
        }
        return patch.toArray();
    }

    /** Throws a runtime exception if the patch does not fit. */
    static Object apply(Object[] patch, Object value) {
        if (patch.length < 2) {
            return patch.length == 0 ? value : Objects.requireNonNull(patch[0]);
        }
        Map<Object, @Nullable Object> parts = partsOf(value);
        Set<Object> steps = new HashSet<>();
        for (int i = 0; i < patch.length; i += 2) {
            if (!steps.add(patch[i])) {
                throw new MarshalException("the bytes are corrupt: a part is replaced twice");
            }
            Object part = parts.get(patch[i]);
            if (part != null) {
                parts.put(patch[i], apply((Object[]) patch[i + 1], part));
            }
        }
        return isBean(value) ? copyBean(value, parts) : copyContainer(value, new ArrayList<>(parts.values()));
    }

    private static boolean isBean(Object value) {
        Class<?> type = value.getClass();
        return !type.isArray()
                && !(value instanceof Collection || value instanceof Map)
                && !JdkClassAllowList.isJdk(type)
                && !FieldLayout.of(type).isOpaque();
    }

    private static Map<Object, @Nullable Object> partsOf(Object value) {
        Map<Object, @Nullable Object> parts = new LinkedHashMap<>();
        if (isBean(value)) {
            for (JsonField each : JsonField.of(value.getClass())) {
                if (each.ignoredWithin().isEmpty()) { // serialization would store the ignored properties
                    parts.put(each.field().getName(), FieldLayout.get(each.field(), value));
                }
            }
        } else {
            Collection<?> elements = value instanceof Map<?, ?> map ? map.values() : GraphComparison.elements(value);
            if (elements != null) {
                elements.forEach(element -> parts.put(parts.size(), element));
            }
        }
        return parts;
    }

    private static Object copyBean(Object bean, Map<Object, @Nullable Object> parts) {
        if (bean instanceof Record) {
            RecordShape shape = Objects.requireNonNull(RecordShape.of(bean.getClass()));
            RecordComponent[] declared = bean.getClass().getRecordComponents();
            @Nullable Object[] components = new Object[declared.length];
            for (int i = 0; i < components.length; i++) {
                components[i] = parts.getOrDefault(declared[i].getName(), shape.get(bean, i));
            }
            return shape.create(components);
        }
        Map<Field, @Nullable Object> fields = new HashMap<>();
        for (JsonField each : JsonField.of(bean.getClass())) {
            if (parts.containsKey(each.field().getName())) {
                fields.put(each.field(), parts.get(each.field().getName()));
            }
        }
        return Objects.requireNonNull(FieldCopier.copyWith(bean, fields));
    }

    private static Object copyContainer(Object container, List<@Nullable Object> elements) {
        if (container instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
            map.keySet().forEach(key -> copy.put(key, elements.get(copy.size())));
            return copy;
        } else if (container instanceof Object[] array) {
            return elements.toArray(array.clone());
        } else if (container instanceof Optional) {
            return Optional.ofNullable(elements.get(0));
        }
        return container instanceof Set ? new LinkedHashSet<>(elements) : elements;
    }
}
