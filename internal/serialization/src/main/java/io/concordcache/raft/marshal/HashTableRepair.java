package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInput;
import java.io.ObjectStreamConstants;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the hash tables of one deserialized graph. In a cycle, such as a bidirectional association, deserialization hashes an object before it has set the
 * object's fields. The table then cannot find that key, and merges all such keys into one. The stream still names the merged objects, so the reader is asked
 * for them by their handles.
 */
final class HashTableRepair {
    private static final int REFERENCE_BYTES = 1 + Integer.BYTES;

    /** An override may load lazily, or refuse changes. */
    private static final ClassValue<Boolean> BEHAVES_AS_IN_JDK = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (JdkClassAllowList.isJdk(type)) {
                return true;
            }
            Set<String> inherited = Stream.of(type.getSuperclass().getMethods())
                    .map(Method::getName)
                    .collect(Collectors.toSet());
            return get(type.getSuperclass())
                    && Stream.of(type.getDeclaredMethods()).map(Method::getName).noneMatch(inherited::contains);
        }
    };

    /** The classes of {@code Set.of} and {@code Map.of} that hash their keys. */
    private static final Set<Class<?>> IMMUTABLE =
            Set.of(Set.of(1, 2, 3).getClass(), Map.of(1, 1, 2, 2).getClass());

    private final GraphInput input;
    private final Runnable checkTime;

    /** The tables with keys that may have been incomplete, in the order in which they were read. */
    private final List<Object> tables = new ArrayList<>();

    /** Their sizes before the hooks of their owners could change them. */
    private final IdentityHashMap<Object, Integer> sizes = new IdentityHashMap<>(0);

    private StoredTables.@Nullable Scan scan;

    /** @param checkTime throws once reading has taken too long */
    HashTableRepair(GraphInput input, Runnable checkTime) {
        this.input = input;
        this.checkTime = checkTime;
    }

    static boolean isHashTable(Object part) {
        return (part instanceof HashSet
                        || part instanceof HashMap
                        || part instanceof ConcurrentHashMap
                        || part instanceof Hashtable)
                && BEHAVES_AS_IN_JDK.get(part.getClass());
    }

    static Set<?> keysOf(Object table) {
        return table instanceof Map<?, ?> map ? map.keySet() : (Set<?>) table;
    }

    static boolean findsItsKeys(Object table) {
        Set<?> keys = keysOf(table);
        return keys.stream().allMatch(keys::contains);
    }

    /** Returns the object to use. An immutable table cannot be refilled, so in a cyclic graph it becomes a view of one that can. */
    Object afterReading(Object part) {
        if (isHashTable(part) && hasCompositeKeys(part)) {
            var _ = watch(part);
        } else if (IMMUTABLE.contains(part.getClass()) && hasCompositeKeys(part) && scan().mayBeCyclic()) {
            return part instanceof Map<?, ?> map
                    ? Collections.unmodifiableMap(watch(new LinkedHashMap<>(map)))
                    : Collections.unmodifiableSet(watch(new LinkedHashSet<>((Set<?>) part)));
        }
        return part;
    }

    private static boolean hasCompositeKeys(Object table) {
        return !keysOf(table).stream().allMatch(key -> key == null || ImmutableTypes.isLeaf(key));
    }

    private <T> T watch(T table) {
        tables.add(table);
        sizes.put(table, keysOf(table).size());
        return table;
    }

    private StoredTables.Scan scan() {
        if (scan == null) {
            scan = StoredTables.scan(input.stored());
        }
        return scan;
    }

    /** Must follow the last object of the stream. */
    void run(ObjectInput reader) throws IOException, ClassNotFoundException {
        if (tables.isEmpty() || !scan().mayBeCyclic()) {
            return;
        }
        for (StoredTables.Table each : scan().tables()) {
            Object table;
            try {
                table = resolve(List.of(each.handle()), reader).getFirst();
            } catch (InvalidObjectException _) { // it was written unshared, and may not be referred to
                continue;
            }
            if (table != null && hasMergedKeys(table, each.members().size())) {
                restore(table, resolve(each.members(), reader));
            }
        }
        rehash();
    }

    private boolean hasMergedKeys(Object table, int members) {
        Integer size = sizes.get(table);
        return size != null && size == keysOf(table).size() && size < (table instanceof Map ? members / 2 : members);
    }

    private static void restore(Object table, List<@Nullable Object> members) {
        try {
            refill(table, members);
        } catch (RuntimeException | StackOverflowError e) {
            throw new MarshalException(
                    "a set or map in a cycle cannot be restored, because hashCode or equals of its keys fails; let"
                            + " them use only an identifier",
                    e);
        }
    }

    private List<@Nullable Object> resolve(List<Integer> handles, ObjectInput reader)
            throws IOException, ClassNotFoundException {
        ByteBuffer references = ByteBuffer.allocate(REFERENCE_BYTES * handles.size());
        for (int handle : handles) {
            if (handle == StoredTables.NULL) {
                references.put(ObjectStreamConstants.TC_NULL);
            } else {
                references
                        .put(ObjectStreamConstants.TC_REFERENCE)
                        .putInt(ObjectStreamConstants.baseWireHandle + handle);
            }
        }
        input.continueWith(references.array(), references.position());
        List<@Nullable Object> objects = new ArrayList<>();
        while (objects.size() < handles.size()) {
            objects.add(reader.readObject());
        }
        return objects;
    }

    /** Moves each key to the place of its current hash code. */
    void rehash() {
        try {
            for (Object table : tables) {
                checkTime.run();
                rehash(table);
            }
        } catch (StackOverflowError _) {
            // The hash codes follow the cycle. Each further table would take as long to fail.
        }
    }

    private static void rehash(Object table) {
        try {
            if (!findsItsKeys(table)) {
                refill(table, membersOf(table));
            }
        } catch (RuntimeException _) {
            // The complete keys have no hash code, so the original could not find them either.
        }
    }

    private static List<@Nullable Object> membersOf(Object table) {
        if (table instanceof Map<?, ?> map) {
            List<@Nullable Object> members = new ArrayList<>();
            map.forEach((key, value) -> {
                members.add(key);
                members.add(value);
            });
            return members;
        }
        return new ArrayList<>((Set<?>) table);
    }

    /** Hashes the keys before it changes the table, which stays as it is if that fails. */
    @SuppressWarnings("unchecked") // each gets its own contents again
    private static void refill(Object table, List<@Nullable Object> members) {
        if (table instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
            for (int i = 0; i < members.size(); i += 2) {
                entries.put(members.get(i), members.get(i + 1));
            }
            map.clear();
            ((Map<@Nullable Object, @Nullable Object>) map).putAll(entries);
        } else {
            Set<@Nullable Object> elements = new LinkedHashSet<>(members);
            ((Set<?>) table).clear();
            ((Set<@Nullable Object>) table).addAll(elements);
        }
    }
}
