package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.inspect.ViewUnwrapper;
import java.lang.reflect.Array;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Decomposes and rebuilds object arrays and common JDK collections through their public API. */
// Elements are of any type and may be null, and each class is matched exactly before it is cast.
@SuppressWarnings({"unchecked", "rawtypes", "NullAway", "ReferenceEquality", "JdkObsolete"})
public final class JdkContainers {
    /** The mutability of a container. */
    enum Kind {
        MUTABLE,
        /** Mutable even through an unmodifiable view, such as an access-ordered map. */
        CHANGED_BY_READS,
        IMMUTABLE,
        /** Wraps another container, through which it can change. */
        UNMODIFIABLE_VIEW
    }

    /**
     * A decomposed container.
     *
     * @param parts its elements; for a map, alternating keys and values
     * @param comparator its comparator, which the rebuilder also holds; null if it has none
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Content(
            Kind kind,
            @Nullable Object[] parts,
            ObjectCopier rebuilder,
            @Nullable Object comparator) {
        private Content(Kind kind, @Nullable Object[] parts, ObjectCopier rebuilder) {
            this(kind, parts, rebuilder, null);
        }
    }

    private static final Map<Class<?>, Function<Object, Content>> BY_CLASS = new HashMap<>();
    private static final int DEFAULT_CAPACITY = 16;

    static {
        collection(ArrayList.class, ArrayList::new);
        collection(LinkedList.class, size -> new LinkedList<>());
        collection(ArrayDeque.class, ArrayDeque::new);
        collection(HashSet.class, size -> new HashSet<>(capacity(size)));
        collection(LinkedHashSet.class, size -> new LinkedHashSet<>(capacity(size)));
        BY_CLASS.put(TreeSet.class, JdkContainers::treeSet);
        map(HashMap.class, size -> new HashMap<>(Math.max(DEFAULT_CAPACITY, capacity(size))));
        map(ConcurrentHashMap.class, ConcurrentHashMap::new);
        BY_CLASS.put(LinkedHashMap.class, JdkContainers::linkedHashMap);
        BY_CLASS.put(EnumMap.class, JdkContainers::enumMap);
        BY_CLASS.put(TreeMap.class, JdkContainers::treeMap);

        immutable(List.of(1), List::of);
        BY_CLASS.put(List.of().getClass(), JdkContainers::immutableList);
        immutable(Set.of(1), Set::of);
        immutable(Set.of(), Set::of);
        immutable(Map.of(1, 1), JdkContainers::immutableMap);
        immutable(Map.of(), JdkContainers::immutableMap);
        immutable(Collections.emptyList(), parts -> Collections.emptyList());
        immutable(Collections.emptySet(), parts -> Collections.emptySet());
        immutable(Collections.emptyMap(), parts -> Collections.emptyMap());
        immutable(Collections.singletonList(1), parts -> Collections.singletonList(parts[0]));
        immutable(Collections.singleton(1), parts -> Collections.singleton(parts[0]));
        immutable(Collections.singletonMap(1, 1), parts -> Collections.singletonMap(parts[0], parts[1]));
        immutable(Optional.empty(), parts -> Optional.ofNullable(parts[0]));
        immutable(
                new AbstractMap.SimpleImmutableEntry<>(1, 1),
                parts -> new AbstractMap.SimpleImmutableEntry<>(parts[0], parts[1]));

        view(new ArrayList<>(), backing -> Collections.unmodifiableCollection((Collection) backing));
        view(new ArrayList<>(), backing -> Collections.unmodifiableList((List) backing));
        view(new LinkedList<>(), backing -> Collections.unmodifiableList((List) backing));
        view(new HashSet<>(), backing -> Collections.unmodifiableSet((Set) backing));
        view(new TreeSet<>(), backing -> Collections.unmodifiableSortedSet((SortedSet) backing));
        view(new HashMap<>(), backing -> Collections.unmodifiableMap((Map) backing));
        view(new TreeMap<>(), backing -> Collections.unmodifiableSortedMap((SortedMap) backing));
        BY_CLASS.put(
                Arrays.asList().getClass(),
                list -> new Content(
                        Kind.MUTABLE,
                        new Object[] {backing(list)},
                        (none, parts) -> Arrays.asList((Object[]) parts[0])));
    }

    private JdkContainers() {}

    /** Decomposes a supported container; returns null for any other object. */
    public static @Nullable Content contentOf(Object object) {
        if (object instanceof Object[] array) {
            return array(array);
        }
        Function<Object, Content> content = BY_CLASS.get(object.getClass());
        return content == null ? null : content.apply(object);
    }

    private static int capacity(int size) {
        return (int) Math.ceil(size / 0.75);
    }

    /** Returns the elements in a new array; for a map, alternating keys and values. */
    static Object[] elements(Object container) {
        if (container instanceof Collection<?> collection) {
            return collection.toArray(new Object[0]);
        } else if (container instanceof Optional<?> optional) {
            return new Object[] {optional.orElse(null)};
        } else if (container instanceof Map.Entry<?, ?> entry) {
            return new Object[] {entry.getKey(), entry.getValue()};
        }
        Map<?, ?> map = (Map<?, ?>) container;
        List<Object> parts = new ArrayList<>(2 * map.size());
        map.forEach((key, value) -> {
            parts.add(key);
            parts.add(value);
        });
        return parts.toArray();
    }

    /**
     * Verifies the elements, and that a set or map finds its keys, whose hash codes may have depended on incomplete
     * objects.
     */
    private interface CheckingRebuilder extends ObjectCopier {
        @Override
        default boolean holds(Object copy, Object[] parts) {
            if (copy instanceof Map<?, ?> map) {
                for (int i = 0; i < parts.length; i += 2) {
                    if (!map.containsKey(parts[i])) {
                        return false;
                    }
                }
                return 2 * map.size() == parts.length;
            }
            if (copy instanceof Set<?> set) {
                return set.size() == parts.length && set.containsAll(Arrays.asList(parts));
            }
            Object[] held = copy instanceof Object[] array ? array : elements(copy);
            return Arrays.equals(held, parts, (one, other) -> one == other ? 0 : 1);
        }
    }

    private record CollectionRebuilder(Supplier<Collection> empty) implements CheckingRebuilder {
        @Override
        public Object allocate() {
            return empty.get();
        }

        @Override
        public Object complete(Object allocated, Object[] parts) {
            Collection<Object> collection = (Collection<Object>) allocated;
            for (Object part : parts) {
                collection.add(part);
            }
            return collection;
        }
    }

    private record MapRebuilder(Supplier<Map> empty) implements CheckingRebuilder {
        @Override
        public Object allocate() {
            return empty.get();
        }

        @Override
        public Object complete(Object allocated, Object[] parts) {
            Map<Object, Object> map = (Map<Object, Object>) allocated;
            for (int i = 0; i < parts.length; i += 2) {
                map.put(parts[i], parts[i + 1]);
            }
            return map;
        }
    }

    private record ArrayRebuilder(Class<?> component, int length) implements CheckingRebuilder {
        @Override
        public Object allocate() {
            return Array.newInstance(component, length);
        }

        @Override
        public Object complete(Object allocated, Object[] parts) {
            System.arraycopy(parts, 0, allocated, 0, length);
            return allocated;
        }
    }

    private static Content array(Object[] array) {
        return new Content(
                Kind.MUTABLE,
                Arrays.copyOf(array, array.length, Object[].class),
                new ArrayRebuilder(array.getClass().getComponentType(), array.length));
    }

    private static void collection(Class<?> type, IntFunction<Collection> ofSize) {
        BY_CLASS.put(type, collection -> {
            Object[] parts = elements(collection);
            int size = parts.length;
            return new Content(Kind.MUTABLE, parts, new CollectionRebuilder(() -> ofSize.apply(size)));
        });
    }

    private static void map(Class<?> type, IntFunction<Map> ofSize) {
        BY_CLASS.put(type, map -> {
            Object[] parts = elements(map);
            int size = parts.length / 2;
            return new Content(Kind.MUTABLE, parts, new MapRebuilder(() -> ofSize.apply(size)));
        });
    }

    private static Content treeSet(Object set) {
        Comparator order = ((TreeSet) set).comparator();
        return new Content(Kind.MUTABLE, elements(set), new CollectionRebuilder(() -> new TreeSet(order)), order);
    }

    private static Content treeMap(Object map) {
        Comparator order = ((TreeMap) map).comparator();
        return new Content(Kind.MUTABLE, elements(map), new MapRebuilder(() -> new TreeMap(order)), order);
    }

    /** Detects access order by probing a clone, since the map does not expose it. */
    private static Content linkedHashMap(Object map) {
        Object[] parts = elements(map);
        int capacity = Math.max(DEFAULT_CAPACITY, capacity(parts.length / 2));
        LinkedHashMap<Object, Object> probe = (LinkedHashMap<Object, Object>) ((LinkedHashMap) map).clone();
        probe.clear();
        probe.put(0, 0);
        probe.put(1, 1);
        var _ = probe.get(0);
        boolean isByAccess = probe.keySet().iterator().next().equals(1);
        return new Content(
                isByAccess ? Kind.CHANGED_BY_READS : Kind.MUTABLE,
                parts,
                new MapRebuilder(() -> new LinkedHashMap(capacity, 0.75f, isByAccess)));
    }

    private static Content enumMap(Object map) {
        EnumMap empty = ((EnumMap) map).clone();
        empty.clear();
        return new Content(Kind.MUTABLE, elements(map), new MapRebuilder(empty::clone));
    }

    private static void immutable(Object example, Function<Object[], Object> ofParts) {
        CheckingRebuilder rebuilder = (none, parts) -> ofParts.apply(parts);
        BY_CLASS.put(example.getClass(), container -> new Content(Kind.IMMUTABLE, elements(container), rebuilder));
    }

    /** Lists from {@code Stream.toList} have the same class as those from {@code List.of}, but permit null. */
    private static Content immutableList(Object list) {
        Object[] elements = elements(list);
        // copyOf returns its argument only if that rejects null.
        boolean permitsNull = Arrays.asList(elements).contains(null) || List.copyOf((List<?>) list) != list;
        ObjectCopier rebuilder =
                permitsNull ? (none, parts) -> Arrays.stream(parts).toList() : (none, parts) -> List.of(parts);
        return new Content(Kind.IMMUTABLE, elements, rebuilder);
    }

    private static Object immutableMap(Object[] parts) {
        Map.Entry[] entries = new Map.Entry[parts.length / 2];
        Arrays.setAll(entries, i -> Map.entry(parts[2 * i], parts[2 * i + 1]));
        return Map.ofEntries(entries);
    }

    private static void view(Object example, UnaryOperator<Object> ofBacking) {
        ObjectCopier rebuilder = (none, parts) -> ofBacking.apply(parts[0]);
        BY_CLASS.put(
                ofBacking.apply(example).getClass(),
                view -> new Content(Kind.UNMODIFIABLE_VIEW, new Object[] {backing(view)}, rebuilder));
    }

    private static Object backing(Object view) {
        return new ViewUnwrapper().backingOf(view);
    }
}
