package io.concordcache.raft.marshal.key;

import io.concordcache.raft.log.backend.Loggers;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.RecordShape;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.FieldTypes;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tests once for each class in a key whether its {@code equals} compares exactly the serialized state. It calls
 * {@code equals} with an identical copy, and with copies that each differ in one field.
 */
final class KeyEqualityCheck {
    private static final Logger LOG = Loggers.of(KeyMarshaller.class);

    private static final ClassValue<AtomicBoolean> DONE = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean(type.isArray() || type.isEnum() || JdkClassAllowList.isJdk(type));
        }
    };

    private KeyEqualityCheck() {}

    /** Warns if equal keys of this class may have different bytes, or if it uses identity equality. */
    static void checkOnce(StandardMarshaller marshaller, Object key) {
        AtomicBoolean done = DONE.get(key.getClass());
        if (done.get() || done.getAndSet(true)) {
            return;
        }
        String problem;
        try {
            problem = examine(MarshalInternals.unfiltered(marshaller), key);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            LOG.debug("Could not check whether equal keys of {} have equal bytes", key.getClass(), e);
            return;
        }
        if (problem != null) {
            LOG.warn(
                    "Keys of class {} are compared by their serialized form, but {}",
                    key.getClass().getName(),
                    problem);
        }
    }

    /** Only copies are compared, because {@code equals} may fill a lazy field of the application's key. */
    private static @Nullable String examine(StandardMarshaller marshaller, Object key) {
        byte[] bytes = marshaller.marshal(key);
        Object copy = marshaller.unmarshal(bytes);
        byte[] before = marshaller.marshal(copy);
        String problem = problem(copy, marshaller.unmarshal(bytes));
        return problem != null || Arrays.equals(before, marshaller.marshal(copy))
                ? problem
                : "equals changes a field, as a lazy getter does. Equal keys that differ there are different entries."
                        + " Leave that field out of the key class.";
    }

    private static @Nullable String problem(Object key, Object copy) {
        if (!key.equals(copy)) {
            return "a key is not equal to its copy: equals compares identity, for the key or one of its fields. Implement equals and"
                    + " hashCode that compare the fields, or make the class a record.";
        }
        if (copy == key
                || JdkClassAllowList.isJdk(copy.getClass())
                || FieldLayout.of(copy.getClass()).hasReadResolve()) {
            return null; // readResolve may return an application instance, which its fields do not identify
        }
        List<String> ignored = new ArrayList<>();
        if (copy instanceof Record) {
            addIgnored(key, copy, RecordShape.of(copy.getClass()), ignored);
        } else {
            addIgnored(key, copy, ignored);
        }
        return ignored.isEmpty()
                ? null
                : "equals ignores " + String.join(", ", ignored) + ". Equal keys that differ there are different"
                        + " entries. Make such a field transient; if it holds a hash code, recompute it after deserialization.";
    }

    private static void addIgnored(Object key, Object copy, List<String> ignored) {
        for (Field field : FieldLayout.of(copy.getClass()).serialized()) {
            Object before = FieldLayout.get(field, copy);
            Object other = differentValue(before, field.getType());
            Map<Field, @Nullable Object> change = new HashMap<>();
            change.put(field, other);
            if ((before != null || other != null) && KeyComparison.areEqual(key, FieldCopier.copyWith(copy, change))) {
                ignored.add(field.getName());
            }
        }
    }

    private static void addIgnored(Object key, Object copy, @Nullable RecordShape shape, List<String> ignored) {
        if (shape == null || !FieldTypes.declares(copy.getClass(), "equals", Object.class)) {
            return;
        }
        for (int i = 0; i < shape.size(); i++) {
            @Nullable Object[] components = shape.defaults();
            for (int j = 0; j < components.length; j++) {
                components[j] = shape.get(copy, j);
            }
            Object before = components[i];
            components[i] = differentValue(
                    before, copy.getClass().getRecordComponents()[i].getType());
            if (before == null && components[i] == null) {
                continue;
            }
            try {
                if (KeyComparison.areEqual(key, shape.create(components))) {
                    ignored.add(copy.getClass().getRecordComponents()[i].getName());
                }
            } catch (MarshalException e) {
                LOG.debug("The record's constructor rejected a modified component", e);
            }
        }
    }

    /** Returns a value that is unequal to the given one: null for reference types other than String. */
    private static @Nullable Object differentValue(@Nullable Object value, Class<?> type) {
        if (type == String.class) {
            return value + "'";
        } else if (!type.isPrimitive()) {
            return null;
        } else if (value instanceof Boolean truth) {
            return !truth;
        } else if (value instanceof Character letter) {
            return (char) (letter ^ 1);
        } else if (value instanceof Byte number) {
            return (byte) (number ^ 1);
        } else if (value instanceof Short number) {
            return (short) (number ^ 1);
        } else if (value instanceof Integer number) {
            return number ^ 1;
        } else if (value instanceof Long number) {
            return number ^ 1;
        } else if (value instanceof Float number) {
            return number == 1 ? 2f : 1f;
        }
        return value instanceof Double number && number == 1 ? 2.0 : 1.0;
    }
}
