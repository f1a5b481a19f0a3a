package io.concordcache.raft.marshal.key;

import static java.util.Objects.requireNonNull;

import io.concordcache.raft.marshal.BuiltIn;
import io.concordcache.raft.marshal.DepthLimit;
import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Tag;
import io.concordcache.raft.marshal.key.StreamCollections.Content;
import io.concordcache.raft.marshal.key.StreamCollections.Kind;
import io.concordcache.raft.marshal.key.StreamElements.Block;
import io.concordcache.raft.marshal.key.StreamElements.Description;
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
 * A serialized key taken apart, to be written again as every equal key would be: a stream of the Java Object Serialization
 * Specification, chapter 6, and one again afterwards.
 *
 * <p>Equal parts become one part that is referred to, be they the same instance or not. Lists, sets, maps and their entries
 * become those of one class, unless a field asks for another; sets and maps are sorted by the bytes of their elements. No
 * class of the application is needed, so that names of entries which others have written can be judged too.
 */
final class KeyStream {
    private static final int WRITES_ITSELF = 1;
    private static final int EXTERNALIZABLE = 4;

    private static final int DEPTH = 2 * DepthLimit.CLASSIC.read();

    private static final BuiltIn<?> DATES = requireNonNull(BuiltIn.of(Date.class));

    private static final Set<String> TYPES_OF_DATES = Set.of(
            StreamCollections.OBJECT_TYPE,
            "Ljava/io/Serializable;",
            "Ljava/lang/Cloneable;",
            "Ljava/lang/Comparable;",
            "Ljava/util/Date;");

    /** By this equal nodes are found. */
    private record Shape(int code, @Nullable Description type, List<Object> parts) {}

    private final EncodingReader in;
    private final Map<String, Description> usual;
    private final List<@Nullable Object> handles = new ArrayList<>();
    private final Map<Shape, Node> nodes = new HashMap<>();
    private int depth;
    /** Whether another form than the one that was read is the canonical one. */
    private boolean changed;
    /** How often a part is met again. */
    private int repetitions;
    /** Whether there is a list that {@code List.of} could have made. */
    private boolean lists;
    /** Whether there is a list, set, map or entry of one. */
    private boolean collections;

    private KeyStream(byte[] bytes, Map<String, Description> usual) {
        this.in = new EncodingReader(bytes, 1, bytes.length);
        this.usual = usual;
    }

    /** How the class of an object is written. */
    static Description describe(Object of) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(Tag.SERIALIZED);
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(of);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        KeyStream stream = new KeyStream(bytes.toByteArray(), Map.of());
        stream.in.skip(5);
        Description type = stream.readDescription();
        if (type == null) {
            throw new IllegalStateException("an object without a class: " + of);
        }
        return type;
    }

    /** The forms of one key. */
    static final class Forms {
        private final byte[] read;
        private final KeyStream stream;
        private final Node root;

        private Forms(byte[] read, KeyStream stream, Node root) {
            this.read = read;
            this.stream = stream;
            this.root = root;
        }

        /** The one form; the array that was read if it has it. */
        byte[] canonical() {
            if (root.type == StreamCollections.DATE) {
                return date((Block) root.parts.get(0));
            }
            return stream.changed ? new StreamOutput(false, false).write(root) : read;
        }

        /** One that is not part of another object has an encoding of its own. */
        @SuppressWarnings("JavaUtilDate") // as above
        private static byte[] date(Block written) {
            byte[] millis = written.bytes().getBytes(StandardCharsets.ISO_8859_1);
            return DATES.encode(new Date(new EncodingReader(millis, 0, millis.length).readLong()));
        }

        /** The form in which no two parts are one instance, but for those that every JVM shares; null for none. */
        byte @Nullable [] unshared() {
            try {
                return stream.repetitions > 0 ? new StreamOutput(true, false).write(root) : null;
            } catch (UnknownFormException e) {
                return null; // too long for a key
            }
        }

        /** Whether an equal key may have been written in a form that is none of these, and not what was read. */
        boolean areMore() {
            return stream.collections || stream.repetitions > 1;
        }

        /** As of a key whose lists were made by {@code List.of}, null if it has none. */
        byte @Nullable [] ofImmutableLists() {
            return stream.lists ? new StreamOutput(false, true).write(root) : null;
        }
    }

    /**
     * Takes a key apart.
     *
     * @param bytes an encoding, tag included
     * @param type of what the key is declared as, like that of a field: {@code Ljava/util/List;}
     * @return null if it holds itself, or what is no form of a key
     */
    static @Nullable Forms read(byte[] bytes, String type) {
        if (bytes.length < 6 || bytes[0] != Tag.SERIALIZED) {
            return null;
        }
        KeyStream stream = new KeyStream(bytes, StreamCollections.USUAL);
        try {
            if (stream.in.readInt() != 0xACED0005) {
                return null;
            }
            Object root = stream.fit(stream.readValue(), type);
            return root instanceof Node node && stream.in.remaining() == 0 ? new Forms(bytes, stream, node) : null;
        } catch (UnknownFormException | MarshalException | IndexOutOfBoundsException | ClassCastException e) {
            return null; // not written by a marshaller of ours, or of a class that nobody foresaw
        }
    }

    // Reading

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
                Description type = readDescription();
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

    /** What is not complete yet holds itself. */
    private Object known(int reference) {
        Object known = handles.get(reference - StreamElements.FIRST_HANDLE);
        if (known == null) {
            throw new UnknownFormException();
        }
        if (known instanceof Node node) {
            changed |= node.name;
            repetitions += StreamOutput.isShared(node) ? 0 : 1;
        }
        return known;
    }

    private Node node(int code, @Nullable Description type, List<Object> parts) {
        Node node = new Node(code, type, parts);
        Node known = nodes.putIfAbsent(new Shape(code, type, parts), node);
        if (known == null) {
            return node;
        }
        changed = true;
        repetitions++;
        return known;
    }

    /** The name of a constant, or of the type of a field. */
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

    private @Nullable Description readDescription() {
        int code = in.readByte();
        if (code == StreamElements.NULL) {
            return null;
        } else if (code == StreamElements.REFERENCE) {
            return (Description) known(in.readInt());
        } else if (code != StreamElements.DESCRIPTION) {
            throw new UnknownFormException();
        }
        String name = raw(in.readShort() & 0xFFFF);
        long version = in.readLong();
        int handle = handle();
        Description type = new Description(name, version, in.readByte());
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
        Description type = readDescription();
        int handle = handle();
        return known(handle, node(StreamElements.ENUM, type, List.of(readName())));
    }

    private Node array() {
        Description type = readDescription();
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
                parts.add(fit(readValue(), fieldType));
            }
        } else {
            parts.add(raw(Math.multiplyExact(length, StreamElements.width(component.charAt(0)))));
        }
        return known(handle, node(StreamElements.ARRAY, type, parts));
    }

    private Node object() {
        Description type = readDescription();
        int handle = handle();
        List<Object> parts = new ArrayList<>();
        if (type != null && (type.flags & EXTERNALIZABLE) != 0) {
            readBlocks(type, parts);
        } else {
            List<Description> hierarchy = new ArrayList<>();
            for (Description each = type; each != null; each = each.parent) {
                hierarchy.add(each);
            }
            Collections.reverse(hierarchy);
            for (Description each : hierarchy) {
                readFields(each, parts);
                if ((each.flags & WRITES_ITSELF) != 0) {
                    readBlocks(each, parts);
                }
            }
        }
        return known(handle, node(StreamElements.OBJECT, type, parts));
    }

    /** Primitive fields come first. */
    private void readFields(Description type, List<Object> parts) {
        int length = 0;
        for (Field field : type.fields) {
            length += field.type() == null ? StreamElements.width(field.code()) : 0;
        }
        if (length > 0) {
            parts.add(raw(length));
        }
        for (Field field : type.fields) {
            if (StreamCollections.isOwnLock(type, field) && in.peek() == StreamElements.REFERENCE) {
                in.skip(5); // to the collection itself, which is not complete yet; nothing is written with it
                parts.add(Mark.NULL);
            } else if (field.type() != null) {
                // Some of the wrappers have one collection in two fields.
                boolean kept = type.name.startsWith("java.util.Collections$")
                        && !field.type().equals(StreamCollections.OBJECT_TYPE);
                parts.add(fit(readValue(), kept ? "" : field.type()));
            }
        }
    }

    /** What a class has written itself, and will cast as it likes when it reads; those of the JDK to nothing special. */
    private void readBlocks(Description type, List<Object> parts) {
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
                parts.add(fit(readValue(), fieldType));
            }
        }
    }

    // One class for all that are equal

    /** The value as every equal one is written in a field of this type. */
    private Object fit(Object value, String fieldType) {
        if (value instanceof Node array
                && array.code == StreamElements.ARRAY
                && fieldType.equals("[Ljava/lang/Object;")) {
            // The class of the array may be that of its elements, which no equals asks for.
            return made(array, StreamCollections.OBJECTS, array.parts);
        }
        Content content = value instanceof Node node && node.code == StreamElements.OBJECT
                ? StreamCollections.content(node)
                : null;
        if (StreamCollections.isSynchronized(value)
                && (content == null || !content.kind().fields.contains(fieldType))) {
            throw new UnknownFormException(); // it cannot stay what it is without its lock
        }
        if (content == null) {
            return value instanceof Node other && other.code == StreamElements.OBJECT
                    ? fitValue(other, fieldType)
                    : value;
        }
        collections = true;
        Node node = (Node) value;
        Kind kind = content.kind();
        if (kind.fields.contains(fieldType)) {
            lists |= kind == Kind.LIST;
            return made(node, kind.type, StreamCollections.parts(ofAny(node, content)));
        }
        // Such a set or map stays what it is, but its order says nothing.
        return switch (node.typeName()) {
            case "java.util.HashSet", "java.util.LinkedHashSet", "java.util.HashMap" ->
                made(node, node.type, StreamCollections.parts(content));
            case "java.util.LinkedHashMap" -> {
                List<Object> parts = StreamCollections.parts(content);
                parts.add(node.parts.get(node.parts.size() - 1));
                yield made(node, node.type, parts);
            }
            default -> node;
        };
    }

    /** The elements of {@code Arrays.asList} stood in an array that may have a narrower type than the list now has. */
    private Content ofAny(Node node, Content content) {
        if (!node.typeName().equals("java.util.Arrays$ArrayList")) {
            return content;
        }
        List<Object> elements = new ArrayList<>();
        content.elements().forEach(element -> elements.add(fit(element, StreamCollections.OBJECT_TYPE)));
        return new Content(content.kind(), elements);
    }

    /** What the JDK takes for equal though it is written otherwise. */
    private Node fitValue(Node value, String fieldType) {
        return switch (value.typeName()) {
            case "java.net.URI" -> fitUri(value);
            case "java.util.BitSet" -> fitBits(value);
            case "java.util.GregorianCalendar" -> fitCalendar(value);
            // Compares arrays within its array by what they hold, whatever their classes.
            case "org.springframework.cache.interceptor.SimpleKey" ->
                made(
                        value,
                        value.type,
                        value.parts.stream().map(this::ofObjects).toList());
            // Dates of a database equal others, and say the same.
            case "java.sql.Date", "java.sql.Time" ->
                TYPES_OF_DATES.contains(fieldType) ? made(value, StreamCollections.DATE, value.parts) : value;
            // The name by which somebody has looked for it counts for nothing.
            case "java.net.InetAddress", "java.net.Inet6Address" -> {
                List<Object> parts = new ArrayList<>(value.parts);
                parts.set(1, Mark.NULL);
                yield made(value, value.type, parts);
            }
            default -> value;
        };
    }

    private Object ofObjects(Object part) {
        if (part instanceof Node array && array.code == StreamElements.ARRAY) {
            return array.typeName().startsWith("[L") || array.typeName().startsWith("[[")
                    ? made(
                            array,
                            StreamCollections.OBJECTS,
                            array.parts.stream().map(this::ofObjects).toList())
                    : array;
        }
        return part instanceof Mark ? part : fit(part, StreamCollections.OBJECT_TYPE);
    }

    private Node fitUri(Node uri) {
        String text = (String) ((Node) uri.parts.get(0)).parts.get(0);
        String canonical = text.chars().allMatch(c -> c < 0x80) ? UriText.canonical(text) : text;
        return canonical.equals(text)
                ? uri
                : made(uri, uri.type, List.of(node(StreamElements.STRING, null, List.of(canonical)), Mark.END));
    }

    /** How much room it has counts for nothing. */
    private Node fitBits(Node set) {
        Node words = (Node) set.parts.get(0);
        String bytes = (String) words.parts.get(0);
        int end = bytes.length();
        while (end > 0 && bytes.startsWith("\0\0\0\0\0\0\0\0", end - Long.BYTES)) {
            end -= Long.BYTES;
        }
        return made(set, set.type, List.of(made(words, words.type, List.of(bytes.substring(0, end))), Mark.END));
    }

    /** Year, month and day are computed of the time when somebody asks; whether somebody has counts for nothing. */
    private Node fitCalendar(Node calendar) {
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
        return made(calendar, calendar.type, parts);
    }

    private Node filled(Node array, String with) {
        return made(array, array.type, List.of(with.repeat(((String) array.parts.get(0)).length())));
    }

    private Node made(Node from, @Nullable Description type, List<Object> parts) {
        if (from.type == type && from.parts.equals(parts)) {
            return from;
        }
        changed = true;
        return node(from.code, type, parts);
    }
}
