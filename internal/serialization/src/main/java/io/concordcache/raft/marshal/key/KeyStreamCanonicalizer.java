package io.concordcache.raft.marshal.key;

import static java.util.Objects.requireNonNull;

import io.concordcache.raft.marshal.BuiltInCodec;
import io.concordcache.raft.marshal.DepthLimit;
import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.format.Tag;
import io.concordcache.raft.marshal.key.StreamCollections.Content;
import io.concordcache.raft.marshal.key.StreamCollections.Kind;
import io.concordcache.raft.marshal.key.StreamElements.Block;
import io.concordcache.raft.marshal.key.StreamElements.ClassDescriptor;
import io.concordcache.raft.marshal.key.StreamElements.Field;
import io.concordcache.raft.marshal.key.StreamElements.Mark;
import io.concordcache.raft.marshal.key.StreamElements.Node;
import io.concordcache.raft.marshal.key.StreamElements.UnknownFormException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses a serialized key and rewrites it in canonical form. Both input and output are streams as defined in chapter 6
 * of the Java Object Serialization Specification.
 *
 * <p>Equal parts are merged into one, whether or not they were the same instance. Lists, sets, maps and entries are
 * each converted to one standard class, unless a field requires another; sets and maps are sorted by the bytes of their
 * elements. No application classes are needed, so keys written by other applications can be processed too.
 */
final class KeyStreamCanonicalizer {
    private static final int WRITES_ITSELF = 1;
    private static final int EXTERNALIZABLE = 4;

    private static final int DEPTH = 2 * DepthLimit.CLASSIC.readLimit();

    private static final BuiltInCodec<?> DATES = requireNonNull(BuiltInCodec.of(Date.class));

    private static final Set<String> TYPES_OF_DATES = Set.of(
            StreamCollections.OBJECT_TYPE,
            "Ljava/io/Serializable;",
            "Ljava/lang/Cloneable;",
            "Ljava/lang/Comparable;",
            "Ljava/util/Date;");

    /** The lookup key for interning equal nodes. */
    private record Shape(int code, @Nullable ClassDescriptor type, List<Object> parts) {}

    private final EncodingReader in;
    private final Map<String, ClassDescriptor> usual;
    private final List<@Nullable Object> handles = new ArrayList<>();
    private final Map<Shape, Node> nodes = new HashMap<>();
    private int depth;
    private boolean keepsOrder;
    /** Whether the canonical form differs from the input. */
    private boolean changed;
    /** The number of repeated occurrences of parts. */
    private int repetitions;
    /** Whether the key contains a list that could have come from {@code List.of}. */
    private boolean lists;
    /** Whether the key contains a list, set, map or map entry. */
    private boolean collections;

    private KeyStreamCanonicalizer(byte[] bytes, Map<String, ClassDescriptor> usual) {
        this.in = new EncodingReader(bytes, 1, bytes.length);
        this.usual = usual;
    }

    /** Returns the class descriptor with which an object is serialized. */
    static ClassDescriptor describe(Object of) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(Tag.SERIALIZED);
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(of);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        KeyStreamCanonicalizer stream = new KeyStreamCanonicalizer(bytes.toByteArray(), Map.of());
        stream.in.skip(5);
        ClassDescriptor type = stream.readDescription();
        if (type == null) {
            throw new IllegalStateException("no class descriptor in the serialized form of " + of);
        }
        return type;
    }

    /** The alternative encodings of one key. */
    static final class Forms {
        private final byte[] read;
        private final KeyStreamCanonicalizer stream;
        private final Node root;

        private Forms(byte[] read, KeyStreamCanonicalizer stream, Node root) {
            this.read = read;
            this.stream = stream;
            this.root = root;
        }

        /** Returns the canonical encoding; the input array if that is already canonical. */
        byte[] canonical() {
            if (root.type == StreamCollections.DATE) {
                return date((Block) root.parts.get(0));
            }
            return stream.changed ? new KeyStreamWriter(false, false).write(root) : read;
        }

        /** Encodes a top-level date, which has a compact encoding. */
        @SuppressWarnings("JavaUtilDate") // applications use Date
        private static byte[] date(Block written) {
            byte[] millis = written.bytes().getBytes(StandardCharsets.ISO_8859_1);
            return DATES.encode(new Date(new EncodingReader(millis, 0, millis.length).readLong()));
        }

        /**
         * Returns the encoding in which only JVM-wide constants are shared instances, or null if there is no such
         * distinct encoding.
         */
        byte @Nullable [] unshared() {
            try {
                return stream.repetitions > 0 ? new KeyStreamWriter(true, false).write(root) : null;
            } catch (UnknownFormException e) {
                return null; // too long for a key
            }
        }

        /** Returns whether an equal key may have an encoding other than these and the input. */
        boolean mayHaveMore() {
            return stream.collections || stream.repetitions > 1;
        }

        /** Returns the encoding as if all lists came from {@code List.of}, or null if the key has no lists. */
        byte @Nullable [] withImmutableLists() {
            return stream.lists ? new KeyStreamWriter(false, true).write(root) : null;
        }
    }

    /**
     * Parses a key.
     *
     * @param bytes an encoding, including its tag
     * @param type the descriptor of the declared key type, such as {@code Ljava/util/List;}
     * @return null if the key is cyclic, or the bytes are not a supported serialization stream
     */
    static @Nullable Forms read(byte[] bytes, String type) {
        if (bytes.length < 6 || bytes[0] != Tag.SERIALIZED) {
            return null;
        }
        return read(bytes, type, new KeyStreamCanonicalizer(bytes, StreamCollections.USUAL));
    }

    /** Returns the canonical form, except that ordered sets and maps keep their class and order. */
    static byte[] keepingOrder(byte[] bytes, String type) {
        KeyStreamCanonicalizer stream = new KeyStreamCanonicalizer(bytes, StreamCollections.USUAL);
        stream.keepsOrder = true;
        Forms forms = read(bytes, type, stream);
        return forms == null ? bytes : forms.canonical();
    }

    private static @Nullable Forms read(byte[] bytes, String type, KeyStreamCanonicalizer stream) {
        try {
            if (stream.in.readInt() != 0xACED0005) {
                return null;
            }
            Object root = stream.canonicalize(stream.readValue(), type);
            return root instanceof Node node && stream.in.remaining() == 0 ? new Forms(bytes, stream, node) : null;
        } catch (UnknownFormException | MarshalException | IndexOutOfBoundsException | ClassCastException e) {
            return null; // written by another marshaller, or an unsupported class
        }
    }

    // Parsing

    private Object readValue() {
        int code = in.readByte();
        if (++depth > DEPTH) {
            throw new UnknownFormException();
        }
        Object value = switch (code) {
            case StreamElements.NULL -> Mark.NULL;
            case StreamElements.REFERENCE -> known(in.readInt());
            case StreamElements.STRING -> text(in.readShort() & 0xFFFF);
            case StreamElements.LONG_STRING -> text(Math.toIntExact(in.readLong()));
            case StreamElements.OBJECT -> object();
            case StreamElements.ARRAY -> array();
            case StreamElements.ENUM -> constant();
            case StreamElements.CLASS -> {
                ClassDescriptor type = readDescription();
                yield known(handle(), node(StreamElements.CLASS, type, List.of()));
            }
            default -> throw new UnknownFormException();
        };
        depth--;
        return value;
    }

    private int handle() {
        handles.add(null);
        return handles.size() - 1;
    }

    private Node known(int handle, Node node) {
        handles.set(handle, node);
        return node;
    }

    /** Resolves a back reference. A reference to an incomplete object means a cycle. */
    private Object known(int reference) {
        Object known = handles.get(reference - StreamElements.FIRST_HANDLE);
        if (known == null) {
            throw new UnknownFormException();
        }
        if (known instanceof Node node) {
            changed |= node.name;
            repetitions += KeyStreamWriter.isShared(node) ? 0 : 1;
        }
        return known;
    }

    private Node node(int code, @Nullable ClassDescriptor type, List<Object> parts) {
        Node node = new Node(code, type, parts);
        Node known = nodes.putIfAbsent(new Shape(code, type, parts), node);
        if (known == null) {
            return node;
        }
        changed = true;
        repetitions++;
        return known;
    }

    /** Reads the name of an enum constant or of a field type. */
    private Node readName() {
        Node name = (Node) readValue();
        name.name = true;
        return name;
    }

    private String raw(int length) {
        if (length < 0) {
            throw new UnknownFormException();
        }
        return in.readLatin1(length);
    }

    private Node text(int length) {
        return known(handle(), node(StreamElements.STRING, null, List.of(raw(length))));
    }

    private @Nullable ClassDescriptor readDescription() {
        int code = in.readByte();
        if (code == StreamElements.NULL) {
            return null;
        } else if (code == StreamElements.REFERENCE) {
            return (ClassDescriptor) known(in.readInt());
        } else if (code != StreamElements.DESCRIPTION) {
            throw new UnknownFormException();
        }
        String name = raw(in.readShort() & 0xFFFF);
        long version = in.readLong();
        int handle = handle();
        ClassDescriptor type = new ClassDescriptor(name, version, in.readByte());
        handles.set(handle, usual.getOrDefault(name, type));
        for (int count = in.readShort(); count > 0; count--) {
            int field = in.readByte();
            String fieldName = raw(in.readShort() & 0xFFFF);
            boolean primitive = field != 'L' && field != '[';
            type.fields.add(new Field(
                    field,
                    fieldName,
                    primitive ? null : (String) readName().parts.get(0)));
        }
        if (in.readByte() != StreamElements.END_OF_BLOCKS) {
            throw new UnknownFormException();
        }
        type.parent = readDescription();
        return usual.getOrDefault(name, type);
    }

    private Node constant() {
        ClassDescriptor type = readDescription();
        int handle = handle();
        return known(handle, node(StreamElements.ENUM, type, List.of(readName())));
    }

    private Node array() {
        ClassDescriptor type = readDescription();
        int handle = handle();
        int length = in.readInt();
        if (type == null || length < 0 || length > in.remaining()) {
            throw new UnknownFormException();
        }
        String component = type.name.substring(1);
        List<Object> parts = new ArrayList<>();
        if (component.startsWith("L") || component.startsWith("[")) {
            String fieldType = component.replace('.', '/');
            for (int i = 0; i < length; i++) {
                parts.add(canonicalize(readValue(), fieldType));
            }
        } else {
            parts.add(raw(Math.multiplyExact(length, StreamElements.width(component.charAt(0)))));
        }
        return known(handle, node(StreamElements.ARRAY, type, parts));
    }

    private Node object() {
        ClassDescriptor type = readDescription();
        int handle = handle();
        List<Object> parts = new ArrayList<>();
        if (type != null && (type.flags & EXTERNALIZABLE) != 0) {
            readBlocks(type, parts);
        } else {
            List<ClassDescriptor> hierarchy = new ArrayList<>();
            for (ClassDescriptor each = type; each != null; each = each.parent) {
                hierarchy.add(each);
            }
            Collections.reverse(hierarchy);
            for (ClassDescriptor each : hierarchy) {
                readFields(each, parts);
                if ((each.flags & WRITES_ITSELF) != 0) {
                    readBlocks(each, parts);
                }
            }
        }
        return known(handle, node(StreamElements.OBJECT, type, parts));
    }

    /** Primitive fields come first. */
    private void readFields(ClassDescriptor type, List<Object> parts) {
        int length = 0;
        for (Field field : type.fields) {
            length += field.type() == null ? StreamElements.width(field.code()) : 0;
        }
        if (length > 0) {
            parts.add(raw(length));
        }
        for (Field field : type.fields) {
            if (StreamCollections.isMutexField(type, field) && in.peek() == StreamElements.REFERENCE) {
                in.skip(5); // refers to the still incomplete collection itself; written as null
                parts.add(Mark.NULL);
            } else if (field.type() != null) {
                // Some wrappers hold the same collection in two fields.
                boolean kept = type.name.startsWith("java.util.Collections$")
                        && !field.type().equals(StreamCollections.OBJECT_TYPE);
                parts.add(canonicalize(readValue(), kept ? "" : field.type()));
            }
        }
    }

    /**
     * Reads custom writeObject data. Its objects keep their classes, since readObject may cast them; java.util classes
     * do not.
     */
    private void readBlocks(ClassDescriptor type, List<Object> parts) {
        String fieldType = type.name.startsWith("java.util.") ? StreamCollections.OBJECT_TYPE : "";
        while (true) {
            int code = in.peek();
            if (code == StreamElements.END_OF_BLOCKS) {
                in.skip(1);
                parts.add(Mark.END);
                return;
            } else if (code == StreamElements.BLOCK) {
                in.skip(1);
                parts.add(new Block(raw(in.readByte() & 0xFF)));
            } else if (code == StreamElements.LONG_BLOCK) {
                in.skip(1);
                parts.add(new Block(raw(in.readInt())));
            } else {
                parts.add(canonicalize(readValue(), fieldType));
            }
        }
    }

    // Canonicalization

    /** Returns the canonical form of a value in a field of this type. */
    private Object canonicalize(Object value, String fieldType) {
        if (value instanceof Node array
                && array.code == StreamElements.ARRAY
                && fieldType.equals("[Ljava/lang/Object;")) {
            // The array may have a narrower component type, which equals ignores.
            return rewritten(array, StreamCollections.OBJECTS, array.parts);
        }
        Content content = value instanceof Node node && node.code == StreamElements.OBJECT
                ? StreamCollections.content(node)
                : null;
        if (StreamCollections.isSynchronized(value)
                && (content == null || !content.kind().fields.contains(fieldType))) {
            throw new UnknownFormException(); // it cannot keep its class without its mutex
        }
        if (content == null) {
            return value instanceof Node other && other.code == StreamElements.OBJECT
                    ? canonicalizeValue(other, fieldType)
                    : value;
        }
        collections = true;
        Node node = (Node) value;
        Kind kind = content.kind();
        Node ordered = keepsOrder && kind != Kind.LIST ? StreamCollections.orderedSource(node) : null;
        if (ordered != null && kind.fields.contains(fieldType)) {
            changed = true;
            node = ordered;
        } else if (kind.fields.contains(fieldType)) {
            lists |= kind == Kind.LIST;
            return rewritten(node, kind.type, StreamCollections.parts(widenElements(node, content)));
        }
        // Keep the class, and normalize only the capacity and an order that does not count.
        List<Object> normalized =
                ordered == null ? StreamCollections.parts(content) : StreamCollections.partsInOrder(content);
        return switch (node.typeName()) {
            case "java.util.HashSet", "java.util.LinkedHashSet", "java.util.HashMap" ->
                rewritten(node, node.type, normalized);
            case "java.util.LinkedHashMap" -> {
                normalized.add(node.parts.get(node.parts.size() - 1));
                yield rewritten(node, node.type, normalized);
            }
            default -> node;
        };
    }

    /**
     * Canonicalizes the elements of {@code Arrays.asList} again, since its backing array may have had a narrower type.
     */
    private Content widenElements(Node node, Content content) {
        if (!node.typeName().equals("java.util.Arrays$ArrayList")) {
            return content;
        }
        List<Object> elements = new ArrayList<>();
        content.elements().forEach(element -> elements.add(canonicalize(element, StreamCollections.OBJECT_TYPE)));
        return new Content(content.kind(), elements);
    }

    /** Normalizes values that can be equal but serialize differently. */
    private Node canonicalizeValue(Node value, String fieldType) {
        return switch (value.typeName()) {
            case "java.net.URI" -> canonicalizeUri(value);
            case "java.util.BitSet" -> canonicalizeBitSet(value);
            case "java.util.GregorianCalendar" -> canonicalizeCalendar(value);
            // SimpleKey compares nested arrays by content, regardless of their classes.
            case "org.springframework.cache.interceptor.SimpleKey" ->
                rewritten(
                        value,
                        value.type,
                        value.parts.stream().map(this::widenArrays).toList());
            // These java.sql dates equal a java.util.Date with the same time, and vice versa.
            case "java.sql.Date", "java.sql.Time" ->
                TYPES_OF_DATES.contains(fieldType) ? rewritten(value, StreamCollections.DATE, value.parts) : value;
            // The host name is ignored by equals.
            case "java.net.InetAddress", "java.net.Inet6Address" -> {
                List<Object> parts = new ArrayList<>(value.parts);
                parts.set(1, Mark.NULL);
                yield rewritten(value, value.type, parts);
            }
            default -> value;
        };
    }

    private Object widenArrays(Object part) {
        if (part instanceof Node array && array.code == StreamElements.ARRAY) {
            return array.typeName().startsWith("[L") || array.typeName().startsWith("[[")
                    ? rewritten(
                            array,
                            StreamCollections.OBJECTS,
                            array.parts.stream().map(this::widenArrays).toList())
                    : array;
        }
        return part instanceof Mark ? part : canonicalize(part, StreamCollections.OBJECT_TYPE);
    }

    private Node canonicalizeUri(Node uri) {
        String text = (String) ((Node) uri.parts.get(0)).parts.get(0);
        String canonical = text.chars().allMatch(c -> c < 0x80) ? UriCanonicalizer.canonical(text) : text;
        return canonical.equals(text)
                ? uri
                : rewritten(uri, uri.type, List.of(node(StreamElements.STRING, null, List.of(canonical)), Mark.END));
    }

    /** Trims the capacity, which equals ignores. */
    private Node canonicalizeBitSet(Node set) {
        Node words = (Node) set.parts.get(0);
        String bytes = (String) words.parts.get(0);
        int end = bytes.length();
        while (end > 0 && bytes.startsWith("\0\0\0\0\0\0\0\0", end - Long.BYTES)) {
            end -= Long.BYTES;
        }
        return rewritten(
                set, set.type, List.of(rewritten(words, words.type, List.of(bytes.substring(0, end))), Mark.END));
    }

    /** Normalizes the calendar fields, which are computed lazily from the time and ignored by equals. */
    private Node canonicalizeCalendar(Node calendar) {
        List<Object> parts = new ArrayList<>(calendar.parts);
        // areFieldsSet, firstDayOfWeek, isTimeSet, lenient, minimalDaysInFirstWeek, nextStamp, serialVersionOnStream,
        // time
        String state = (String) parts.get(0);
        if (state.length() != 27) {
            throw new UnknownFormException();
        }
        parts.set(0, '\1' + state.substring(1, 5) + '\1' + state.substring(6, 11) + "\0\0\0\2" + state.substring(15));
        parts.set(1, filled((Node) parts.get(1), "\0"));
        parts.set(2, filled((Node) parts.get(2), "\1"));
        return rewritten(calendar, calendar.type, parts);
    }

    private Node filled(Node array, String with) {
        return rewritten(array, array.type, List.of(with.repeat(((String) array.parts.get(0)).length())));
    }

    private Node rewritten(Node from, @Nullable ClassDescriptor type, List<Object> parts) {
        if (from.type == type && from.parts.equals(parts)) {
            return from;
        }
        changed = true;
        return node(from.code, type, parts);
    }
}
