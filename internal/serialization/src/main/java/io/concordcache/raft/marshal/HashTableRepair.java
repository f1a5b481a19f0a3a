package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInput;
import java.io.ObjectStreamConstants;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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

    private final Runnable checkTime;

    /** The tables with keys that may have been incomplete, in the order in which they were read. */
    private final List<Object> tables = new ArrayList<>();

    /** Their sizes before the hooks of their owners could change them. */
    private final IdentityHashMap<Object, Integer> sizes = new IdentityHashMap<>(0);

    /** @param checkTime throws once reading has taken too long */
    HashTableRepair(Runnable checkTime) {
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

    void afterReading(Object part) {
        if (isHashTable(part) && !keysOf(part).stream().allMatch(key -> key == null || ImmutableTypes.isLeaf(key))) {
            tables.add(part);
            sizes.put(part, keysOf(part).size());
        }
    }

    /** Must follow the last object of the stream. */
    void run(ObjectInput reader, GraphInput input) throws IOException, ClassNotFoundException {
        if (tables.isEmpty()) {
            return;
        }
        List<StoredTables.Table> stored;
        try {
            stored = StoredTables.ofCyclic(input.stored());
        } catch (RuntimeException _) { // without the grammar, only the remaining keys are known
            rehash();
            return;
        }
        for (StoredTables.Table each : stored) {
            Object table;
            try {
                table = resolve(List.of(each.handle()), reader, input).getFirst();
            } catch (InvalidObjectException _) { // it was written unshared, and may not be referred to
                continue;
            }
            if (table != null && hasMergedKeys(table, each.members().size())) {
                restore(table, resolve(each.members(), reader, input));
            }
        }
        if (!stored.isEmpty()) {
            rehash();
        }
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

    private static List<@Nullable Object> resolve(List<Integer> handles, ObjectInput reader, GraphInput input)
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
