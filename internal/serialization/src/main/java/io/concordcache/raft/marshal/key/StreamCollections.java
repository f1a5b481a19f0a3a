package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.key.StreamElements.Block;
import io.concordcache.raft.marshal.key.StreamElements.ClassDescriptor;
import io.concordcache.raft.marshal.key.StreamElements.Field;
import io.concordcache.raft.marshal.key.StreamElements.Mark;
import io.concordcache.raft.marshal.key.StreamElements.Node;
import io.concordcache.raft.marshal.key.StreamElements.UnknownFormException;
import java.nio.charset.StandardCharsets;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Extracts the contents of JDK collections from a serialization stream, and builds their canonical forms. */
final class StreamCollections {
    static final String OBJECT_TYPE = "Ljava/lang/Object;";

    private static final String SYNCHRONIZED = "java.util.Collections$Synchronized";
    private static final Pattern WRAPPER =
            Pattern.compile("java\\.util\\.Collections\\$(Unmodifiable|Synchronized|Checked)");
    private static final Pattern ORDERED = Pattern.compile(
            "java\\.util\\.(LinkedHash|Tree|concurrent\\.(ConcurrentSkipList|CopyOnWriteArray))(Set|Map)");
    /** The default load factor of hash tables, 0.75f, as float bits. */
    private static final int THREE_QUARTERS = 0x3F400000;

    /** The kinds of collections that {@code equals} compares by content, regardless of class. */
    @SuppressWarnings("ImmutableEnumChecker") // a parsed descriptor is never modified
    enum Kind {
        LIST(
                new ArrayList<>(),
                "java/lang/Iterable",
                "java/util/Collection",
                "java/util/SequencedCollection",
                "java/util/AbstractCollection",
                "java/util/List",
                "java/util/AbstractList",
                "java/util/ArrayList",
                "java/util/RandomAccess"),
        SET(
                new HashSet<>(),
                "java/lang/Iterable",
                "java/util/Collection",
                "java/util/AbstractCollection",
                "java/util/Set",
                "java/util/AbstractSet",
                "java/util/HashSet"),
        MAP(new HashMap<>(), "java/util/Map", "java/util/AbstractMap", "java/util/HashMap"),
        ENTRY(new AbstractMap.SimpleImmutableEntry<>(1, 1), "java/util/Map$Entry");

        final ClassDescriptor type;
        /** The field types that can hold the canonical class. */
        final Set<String> fields = new HashSet<>(List.of(OBJECT_TYPE, "Ljava/io/Serializable;"));

        Kind(Object usual, String... fields) {
            this.type = KeyStreamCanonicalizer.describe(usual);
            for (String field : fields) {
                this.fields.add('L' + field + ';');
            }
        }
    }

    record Content(Kind kind, List<Object> elements) {}

    /** The descriptor of the serialization proxy of {@code List.of}. */
    static final ClassDescriptor IMMUTABLE = KeyStreamCanonicalizer.describe(List.of());

    static final ClassDescriptor OBJECTS = KeyStreamCanonicalizer.describe(new Object[0]);

    @SuppressWarnings("JavaUtilDate") // applications use Date
    static final ClassDescriptor DATE = KeyStreamCanonicalizer.describe(new Date(0));

    /** These descriptors by class name, so that parsed ones can be compared by identity. */
    static final Map<String, ClassDescriptor> USUAL = usual();

    private static Map<String, ClassDescriptor> usual() {
        Map<String, ClassDescriptor> all = new HashMap<>();
        for (Kind kind : Kind.values()) {
            all.put(kind.type.name, kind.type);
        }
        all.put(IMMUTABLE.name, IMMUTABLE);
        all.put(OBJECTS.name, OBJECTS);
        all.put(DATE.name, DATE);
        return all;
    }

    /** Returns the stream elements of the canonical collection with this content. */
    static List<Object> parts(Content content) {
        return partsInOrder(
                switch (content.kind) {
                    case SET -> new Content(Kind.SET, sorted(content.elements, 1));
                    case MAP -> new Content(Kind.MAP, sorted(content.elements, 2));
                    case LIST, ENTRY -> content;
                });
    }

    /** Returns the set or map without its wrappers, or null if it has no defined order. */
    static @Nullable Node orderedSource(Node node) {
        String name = node.typeName();
        if (name.equals("java.util.Collections$SetFromMap")) {
            return orderedSource((Node) node.parts.get(0)) == null ? null : node;
        } else if (WRAPPER.matcher(name).lookingAt()) {
            for (Object part : node.parts) {
                if (part instanceof Node backing && backing.code == StreamElements.OBJECT) {
                    return orderedSource(backing);
                }
            }
        }
        return ORDERED.matcher(name).matches() ? node : null;
    }

    /** Like {@link #parts}, without sorting. */
    static List<Object> partsInOrder(Content content) {
        List<Object> elements = content.elements;
        int size = elements.size();
        List<Object> parts = new ArrayList<>();
        switch (content.kind) {
            case LIST -> {
                parts.add(ints(size));
                parts.add(new Block(ints(size)));
                parts.addAll(elements);
                parts.add(Mark.END);
            }
            case SET -> {
                parts.add(new Block(ints(tableFor(size), THREE_QUARTERS, size)));
                parts.addAll(elements);
                parts.add(Mark.END);
            }
            case MAP -> {
                int table = tableFor(size / 2);
                parts.add(ints(THREE_QUARTERS, size == 0 ? 0 : table / 4 * 3));
                parts.add(new Block(ints(table, size / 2)));
                parts.addAll(elements);
                parts.add(Mark.END);
            }
            case ENTRY -> parts.addAll(elements);
        }
        return parts;
    }

    /** Returns the capacity of a hash table after adding {@code size} elements one at a time. */
    private static int tableFor(int size) {
        int table = 16;
        while (size > table / 4 * 3) {
            table *= 2;
        }
        return table;
    }

    /** Encodes ints as primitive field data. */
    static String ints(int... values) {
        char[] bytes = new char[4 * values.length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (char) (values[i / 4] >>> (24 - 8 * (i % 4)) & 0xFF);
        }
        return new String(bytes);
    }

    /** Sorts groups of {@code step} elements by the bytes of each group's first element. */
    private static List<Object> sorted(List<Object> elements, int step) {
        List<List<Object>> groups = new ArrayList<>();
        for (int i = 0; i < elements.size(); i += step) {
            groups.add(elements.subList(i, i + step));
        }
        groups.sort((one, other) -> Arrays.compareUnsigned(standaloneBytes(one.get(0)), standaloneBytes(other.get(0))));
        List<Object> all = new ArrayList<>(elements.size());
        groups.forEach(all::addAll);
        return all;
    }

    private static byte[] standaloneBytes(Object element) {
        if (!(element instanceof Node node)) {
            return new byte[0];
        }
        byte[] bytes = node.alone;
        if (bytes == null) {
            bytes = new KeyStreamWriter(false, false).write(node);
            node.alone = bytes;
        }
        return bytes;
    }

    /** Returns the content of a JDK collection, or null for any other object. */
    static @Nullable Content content(Node node) {
        List<Object> parts = node.parts;
        return switch (node.typeName()) {
            case "java.util.ArrayList" -> new Content(Kind.LIST, written(parts, 2));
            case "java.util.LinkedList", "java.util.concurrent.CopyOnWriteArrayList" ->
                new Content(Kind.LIST, written(parts, 1));
            case "java.util.Arrays$ArrayList" -> new Content(Kind.LIST, ((Node) parts.get(0)).parts);
            case "java.util.Vector", "java.util.Stack" -> {
                int size = new EncodingReader(((String) parts.get(0)).getBytes(StandardCharsets.ISO_8859_1), 4, 8)
                        .readInt();
                yield new Content(Kind.LIST, ((Node) parts.get(1)).parts.subList(0, size));
            }
            case "java.util.Collections$EmptyList", "java.util.Collections$SingletonList" ->
                new Content(Kind.LIST, parts);
            case "java.util.Collections$UnmodifiableList", "java.util.Collections$UnmodifiableRandomAccessList" ->
                backingContent(parts.get(1), Kind.LIST);
            case "java.util.HashSet", "java.util.LinkedHashSet" -> new Content(Kind.SET, written(parts, 1));
            case "java.util.TreeSet" -> new Content(Kind.SET, written(parts, 2));
            case "java.util.EnumSet$SerializationProxy" -> new Content(Kind.SET, ((Node) parts.get(1)).parts);
            case "java.util.Collections$EmptySet", "java.util.Collections$SingletonSet" -> new Content(Kind.SET, parts);
            case "java.util.Collections$UnmodifiableSet",
                    "java.util.Collections$UnmodifiableSortedSet",
                    "java.util.Collections$UnmodifiableNavigableSet" -> backingContent(parts.get(0), Kind.SET);
            case "java.util.concurrent.CopyOnWriteArraySet" -> backingContent(parts.get(0), Kind.LIST, Kind.SET);
            case "java.util.concurrent.ConcurrentSkipListSet",
                    "java.util.concurrent.ConcurrentHashMap$KeySetView",
                    "java.util.Collections$SetFromMap" -> keys(parts.get(0));
            // The entries are terminated by one or two nulls.
            case "java.util.concurrent.ConcurrentHashMap" -> new Content(Kind.MAP, written(parts, 2, 2));
            case "java.util.concurrent.ConcurrentSkipListMap" -> new Content(Kind.MAP, written(parts, 1, 1));
            case "java.util.HashMap",
                    "java.util.LinkedHashMap",
                    "java.util.Hashtable",
                    "java.util.TreeMap",
                    "java.util.EnumMap" -> new Content(Kind.MAP, written(parts, 2));
            case "java.util.Properties" -> new Content(Kind.MAP, written(parts, 2));
            case "java.util.Collections$SynchronizedList",
                    "java.util.Collections$CheckedList",
                    "java.util.Collections$CheckedRandomAccessList" -> backingContent(parts.get(0), Kind.LIST);
            case "java.util.Collections$SynchronizedSet",
                    "java.util.Collections$SynchronizedSortedSet",
                    "java.util.Collections$SynchronizedNavigableSet",
                    "java.util.Collections$CheckedSet",
                    "java.util.Collections$CheckedSortedSet",
                    "java.util.Collections$CheckedNavigableSet" -> backingContent(parts.get(0), Kind.SET);
            case "java.util.Collections$SynchronizedMap",
                    "java.util.Collections$SynchronizedSortedMap",
                    "java.util.Collections$SynchronizedNavigableMap" -> backingContent(parts.get(0), Kind.MAP);
            case "java.util.Collections$CheckedMap",
                    "java.util.Collections$CheckedSortedMap",
                    "java.util.Collections$CheckedNavigableMap" ->
                backingContent(parts.get(1), Kind.MAP); // preceded by the key type
            case "java.util.Collections$EmptyMap", "java.util.Collections$SingletonMap" -> new Content(Kind.MAP, parts);
            case "java.util.Collections$UnmodifiableMap",
                    "java.util.Collections$UnmodifiableSortedMap",
                    "java.util.Collections$UnmodifiableNavigableMap" -> backingContent(parts.get(0), Kind.MAP);
            case "java.util.AbstractMap$SimpleEntry", "java.util.AbstractMap$SimpleImmutableEntry" ->
                new Content(Kind.ENTRY, parts);
            case "java.util.CollSer" -> {
                Kind kind = switch (((String) parts.get(0)).charAt(3)) {
                    case 1, 4 -> Kind.LIST;
                    case 2 -> Kind.SET;
                    case 3 -> Kind.MAP;
                    default -> throw new UnknownFormException();
                };
                yield new Content(kind, written(parts, 2));
            }
            default -> null;
        };
    }

    private static List<Object> written(List<Object> parts, int from) {
        return written(parts, from, 0);
    }

    private static List<Object> written(List<Object> parts, int from, int after) {
        return parts.subList(from, parts.indexOf(Mark.END) - after);
    }

    /** Returns the keys of a map as a set. */
    private static @Nullable Content keys(Object map) {
        Content content = backingContent(map, Kind.MAP);
        if (content == null) {
            return null;
        }
        List<Object> keys = new ArrayList<>();
        for (int i = 0; i < content.elements.size(); i += 2) {
            keys.add(content.elements.get(i));
        }
        return new Content(Kind.SET, keys);
    }

    /** Returns the content of a view's backing collection, or null if that is not a known JDK collection. */
    private static @Nullable Content backingContent(Object shown, Kind kind) {
        return backingContent(shown, kind, kind);
    }

    private static @Nullable Content backingContent(Object shown, Kind kind, Kind as) {
        Content content = shown instanceof Node node ? content(node) : null;
        return content == null || content.kind != kind ? null : new Content(as, content.elements);
    }

    static boolean isSynchronized(Object value) {
        return value instanceof Node node
                && node.code == StreamElements.OBJECT
                && node.typeName().startsWith(SYNCHRONIZED);
    }

    /** Returns whether the field is the mutex of a synchronized collection, which is usually the collection itself. */
    static boolean isMutexField(ClassDescriptor owner, Field field) {
        return owner.name.startsWith(SYNCHRONIZED) && field.name().equals("mutex");
    }

    private StreamCollections() {}
}
