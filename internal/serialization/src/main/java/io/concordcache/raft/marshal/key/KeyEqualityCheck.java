package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.HibernateCacheClasses;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.inspect.EqualsProbe;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import io.concordcache.raft.marshal.inspect.KeyConversion;
import io.concordcache.raft.marshal.inspect.ObjectShape;
import io.concordcache.raft.marshal.inspect.Variants;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests once for each class in a key whether its {@code equals} compares exactly the serialized state. It calls
 * {@code equals} with an identical copy, and with copies that each differ in one field.
 */
final class KeyEqualityCheck {
    private static final Logger LOG = LoggerFactory.getLogger("io.concordcache.raft.marshal.key.KeyMarshaller");

    private static final ClassValue<AtomicBoolean> DONE = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean(type.isArray()
                    || type.isEnum()
                    || JdkClassAllowList.isJdk(type)
                    || HibernateCacheClasses.isOfHibernateCache(type));
        }
    };

    /** The names of the classes whose conversion has been reported. Some are the JDK's, which must not get a {@code ClassValue}. */
    private static final Set<String> CONVERTING = ConcurrentHashMap.newKeySet();

    private KeyEqualityCheck() {}

    /** Warns once for each class that removals can miss. */
    static void warnOnce(KeyConversion conversion) {
        if (CONVERTING.add(conversion.type().getName())) {
            LOG.warn(
                    "Keys are compared by their serialized form, but {}. Equal keys that differ there are different"
                            + " entries, so a removal can miss unless it clears the cache. Use a key with one form, such as"
                            + " a record that normalizes the value in its constructor.",
                    conversion.describe());
        }
    }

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

    @SuppressWarnings("ReferenceEquality") // identity is meant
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
        List<String> ignored = ignoredFields(key, copy);
        return ignored.isEmpty()
                        || CONVERTING.contains(key.getClass().getName()) // it may hold the source of a normal form
                ? null
                : "equals ignores " + String.join(", ", ignored) + ". Equal keys that differ there are different"
                        + " entries, so an eviction misses the entry of an equal key. Make such a field transient; if it holds a hash code, recompute it after deserialization.";
    }

    private static List<String> ignoredFields(Object key, Object copy) {
        ObjectShape shape = ObjectShape.shapeOf(copy.getClass());
        List<String> ignored = new ArrayList<>();
        if (shape != null) {
            for (Field field : FieldLayout.of(copy.getClass()).serialized()) {
                Object other = Variants.differentValue(FieldLayout.get(field, copy), field.getType());
                int index = shape.fields().indexOf(field);
                if (EqualsProbe.ignoresChange(key, shape, shape.read(copy), index, other)) {
                    ignored.add(field.getName());
                }
            }
        }
        return ignored;
    }
}
