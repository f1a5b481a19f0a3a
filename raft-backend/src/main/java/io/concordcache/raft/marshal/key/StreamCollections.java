package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.key.StreamElements.Block;
import io.concordcache.raft.marshal.key.StreamElements.Description;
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
import org.jspecify.annotations.Nullable;

/** The collections of the JDK in a stream: what they hold, and the class that stands for all that are equal. */
final class StreamCollections {
    static final String OBJECT_TYPE = "Ljava/lang/Object;";

    private static final String SYNCHRONIZED = "java.util.Collections$Synchronized";
    /** As a float: the usual load factor of hash tables. */
    private static final int THREE_QUARTERS = 0x3F400000;

    /** What {@code equals} compares by content, whatever the class. */
    @SuppressWarnings("ImmutableEnumChecker") // nobody changes a description that was read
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

        final Description type;
        /** Types of fields that can hold it. */
        final Set<String> fields = new HashSet<>(List.of(OBJECT_TYPE, "Ljava/io/Serializable;"));

        Kind(Object usual, String... fields) {
            this.type = KeyStream.describe(usual);
            for (String field : fields) {
                this.fields.add('L' + field + ';');
            }
        }
    }

    record Content(Kind kind, List<Object> elements) {}

    /** What {@code List.of} is written as. */
    static final Description IMMUTABLE = KeyStream.describe(List.of());

    static final Description OBJECTS = KeyStream.describe(new Object[0]);

    @SuppressWarnings("JavaUtilDate") // users have them, whatever is better
    static final Description DATE = KeyStream.describe(new Date(0));

    /** All of these by name, so that one that is read is the same instance. */
    static final Map<String, Description> USUAL = usual();

    private static Map<String, Description> usual() {
        Map<String, Description> all = new HashMap<>();
        for (Kind kind : Kind.values()) {
            all.put(kind.type.name, kind.type);
        }
        all.put(IMMUTABLE.name, IMMUTABLE);
        all.put(OBJECTS.name, OBJECTS);
        all.put(DATE.name, DATE);
        return all;
    }

    /** What an object of the usual class consists of. */
    static List<Object> parts(Content content) {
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
                parts.addAll(sorted(elements, 1));
                parts.add(Mark.END);
            }
            case MAP -> {
                int table = tableFor(size / 2);
                parts.add(ints(THREE_QUARTERS, size == 0 ? 0 : table / 4 * 3));
                parts.add(new Block(ints(table, size / 2)));
                parts.addAll(sorted(elements, 2));
                parts.add(Mark.END);
            }
            case ENTRY -> parts.addAll(elements);
        }
        return parts;
    }

    /** That of a set or map to which so many were added one by one. */
    private static int tableFor(int size) {
        int table = 16;
        while (size > table / 4 * 3) {
            table *= 2;
        }
        return table;
    }

    /** Numbers as the bytes of fields. */
    static String ints(int... values) {
        char[] bytes = new char[4 * values.length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (char) (values[i / 4] >>> (24 - 8 * (i % 4)) & 0xFF);
        }
        return new String(bytes);
    }

    /** By the bytes of the first of each so many elements. */
    private static List<Object> sorted(List<Object> elements, int step) {
        List<List<Object>> groups = new ArrayList<>();
        for (int i = 0; i < elements.size(); i += step) {
            groups.add(elements.subList(i, i + step));
        }
        groups.sort((one, other) -> Arrays.compareUnsigned(alone(one.get(0)), alone(other.get(0))));
        List<Object> all = new ArrayList<>(elements.size());
        groups.forEach(all::addAll);
        return all;
    }

    private static byte[] alone(Object element) {
        if (!(element instanceof Node node)) {
            return new byte[0];
        }
        byte[] bytes = node.alone;
        if (bytes == null) {
            bytes = new StreamOutput(false, false).write(node);
            node.alone = bytes;
        }
        return bytes;
    }

    /** What a collection of the JDK holds, null for anything else. */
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
                within(parts.get(1), Kind.LIST);
            case "java.util.HashSet", "java.util.LinkedHashSet" -> new Content(Kind.SET, written(parts, 1));
            case "java.util.TreeSet" -> new Content(Kind.SET, written(parts, 2));
            case "java.util.EnumSet$SerializationProxy" -> new Content(Kind.SET, ((Node) parts.get(1)).parts);
            case "java.util.Collections$EmptySet", "java.util.Collections$SingletonSet" -> new Content(Kind.SET, parts);
            case "java.util.Collections$UnmodifiableSet",
                    "java.util.Collections$UnmodifiableSortedSet",
                    "java.util.Collections$UnmodifiableNavigableSet" -> within(parts.get(0), Kind.SET);
            case "java.util.concurrent.CopyOnWriteArraySet" -> within(parts.get(0), Kind.LIST, Kind.SET);
            case "java.util.concurrent.ConcurrentSkipListSet",
                    "java.util.concurrent.ConcurrentHashMap$KeySetView",
                    "java.util.Collections$SetFromMap" -> keys(parts.get(0));
            // Behind the entries stands a null, or two.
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
                    "java.util.Collections$CheckedRandomAccessList" -> within(parts.get(0), Kind.LIST);
            case "java.util.Collections$SynchronizedSet",
                    "java.util.Collections$SynchronizedSortedSet",
                    "java.util.Collections$SynchronizedNavigableSet",
                    "java.util.Collections$CheckedSet",
                    "java.util.Collections$CheckedSortedSet",
                    "java.util.Collections$CheckedNavigableSet" -> within(parts.get(0), Kind.SET);
            case "java.util.Collections$SynchronizedMap",
                    "java.util.Collections$SynchronizedSortedMap",
                    "java.util.Collections$SynchronizedNavigableMap" -> within(parts.get(0), Kind.MAP);
            case "java.util.Collections$CheckedMap",
                    "java.util.Collections$CheckedSortedMap",
                    "java.util.Collections$CheckedNavigableMap" -> within(parts.get(1), Kind.MAP); // behind a type
            case "java.util.Collections$EmptyMap", "java.util.Collections$SingletonMap" -> new Content(Kind.MAP, parts);
            case "java.util.Collections$UnmodifiableMap",
                    "java.util.Collections$UnmodifiableSortedMap",
                    "java.util.Collections$UnmodifiableNavigableMap" -> within(parts.get(0), Kind.MAP);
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

    /** The keys of a map, as a set. */
    private static @Nullable Content keys(Object map) {
        Content content = within(map, Kind.MAP);
        if (content == null) {
            return null;
        }
        List<Object> keys = new ArrayList<>();
        for (int i = 0; i < content.elements.size(); i += 2) {
            keys.add(content.elements.get(i));
        }
        return new Content(Kind.SET, keys);
    }

    /** A view is equal to what it shows, if that is one of these and not of a class of the application. */
    private static @Nullable Content within(Object shown, Kind kind) {
        return within(shown, kind, kind);
    }

    private static @Nullable Content within(Object shown, Kind kind, Kind as) {
        Content content = shown instanceof Node node ? content(node) : null;
        return content == null || content.kind != kind ? null : new Content(as, content.elements);
    }

    static boolean isSynchronized(Object value) {
        return value instanceof Node node
                && node.code == StreamElements.OBJECT
                && node.typeName().startsWith(SYNCHRONIZED);
    }

    /** Whether a field is that by which a synchronized collection is locked, mostly itself. */
    static boolean isOwnLock(Description owner, Field field) {
        return owner.name.startsWith(SYNCHRONIZED) && field.name().equals("mutex");
    }

    private StreamCollections() {}
}
