package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.format.Tag;
import io.concordcache.raft.marshal.key.StreamCollections.Kind;
import io.concordcache.raft.marshal.key.StreamElements.Block;
import io.concordcache.raft.marshal.key.StreamElements.ClassDescriptor;
import io.concordcache.raft.marshal.key.StreamElements.Field;
import io.concordcache.raft.marshal.key.StreamElements.Mark;
import io.concordcache.raft.marshal.key.StreamElements.Node;
import io.concordcache.raft.marshal.key.StreamElements.UnknownFormException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the nodes parsed by {@link KeyStreamCanonicalizer} as Java serialization would write an equivalent object graph. */
final class KeyStreamWriter {
    /** The maximum number of objects in an unshared encoding, counting each occurrence. */
    private static final int MAX_UNSHARED = 10_000;

    private final boolean apart;
    private final boolean immutableLists;
    private final EncodingWriter out = new EncodingWriter(Tag.SERIALIZED, 255);
    /** The handles of nodes and descriptors by identity, and of type names by value. */
    private final Map<Object, Integer> handles = new HashMap<>();

    private int next = StreamElements.FIRST_HANDLE;
    private int written;

    /**
     * Creates a writer for one key.
     *
     * @param apart whether to write equal parts as separate instances, except JVM-wide constants
     * @param immutableLists whether to write lists as if they came from {@code List.of}
     */
    KeyStreamWriter(boolean apart, boolean immutableLists) {
        this.apart = apart;
        this.immutableLists = immutableLists;
    }

    /** @throws UnknownFormException if the key has too many parts to be written unshared */
    byte[] write(Node root) {
        out.writeInt(0xACED0005);
        write((Object) root);
        return out.toBytes();
    }

    private boolean refersTo(Object known) {
        Integer handle = handles.get(known);
        if (handle == null) {
            return false;
        }
        out.writeByte(StreamElements.REFERENCE).writeInt(handle);
        return true;
    }

    private void write(Object part) {
        if (part instanceof String bytes) {
            raw(bytes);
        } else if (part instanceof Block block) {
            int length = block.bytes().length();
            if (length > 0xFF) {
                out.writeByte(StreamElements.LONG_BLOCK).writeInt(length);
            } else {
                out.writeByte(StreamElements.BLOCK).writeByte(length);
            }
            raw(block.bytes());
        } else if (part instanceof Node node) {
            write(node, !apart || isShared(node));
        } else {
            out.writeByte(part == Mark.NULL ? StreamElements.NULL : StreamElements.END_OF_BLOCKS);
        }
    }

    private void write(Node node, boolean once) {
        if (once && refersTo(node)) {
            return;
        }
        if (apart && ++written > MAX_UNSHARED) {
            throw new UnknownFormException();
        }
        if (node.code == StreamElements.STRING) {
            handles.put(node, next++);
            text((String) node.parts.get(0));
            return;
        }
        boolean immutable = immutableLists && node.type == Kind.LIST.type;
        out.writeByte(node.code);
        describe(immutable ? StreamCollections.IMMUTABLE : node.type);
        handles.put(node, next++);
        if (node.code == StreamElements.ENUM) {
            // The name is never shared with a string in the key, since their identity is irrelevant.
            next++;
            text((String) ((Node) node.parts.get(0)).parts.get(0));
            return;
        }
        if (node.code == StreamElements.ARRAY) {
            out.writeInt(length(node));
        }
        List<Object> parts = node.parts;
        if (immutable) {
            raw(StreamCollections.ints(parts.contains(Mark.NULL) ? 4 : 1));
            parts = parts.subList(1, parts.size());
        }
        parts.forEach(this::write);
    }

    private static int length(Node array) {
        char component = array.typeName().charAt(1);
        return component == 'L' || component == '['
                ? array.parts.size()
                : ((String) array.parts.get(0)).length() / StreamElements.width(component);
    }

    private void text(String bytes) {
        if (bytes.length() > 0xFFFF) {
            out.writeByte(StreamElements.LONG_STRING).writeLong(bytes.length());
        } else {
            out.writeByte(StreamElements.STRING).writeShort(bytes.length());
        }
        raw(bytes);
    }

    private void raw(String bytes) {
        out.writeRaw(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    private void describe(@Nullable ClassDescriptor type) {
        if (type == null) {
            out.writeByte(StreamElements.NULL);
            return;
        }
        if (refersTo(type)) {
            return;
        }
        out.writeByte(StreamElements.DESCRIPTION).writeShort(type.name.length());
        raw(type.name);
        out.writeLong(type.version);
        handles.put(type, next++);
        out.writeByte(type.flags).writeShort(type.fields.size());
        for (Field field : type.fields) {
            out.writeByte(field.code()).writeShort(field.name().length());
            raw(field.name());
            if (field.type() != null && !refersTo(field.type())) {
                handles.put(field.type(), next++);
                text(field.type());
            }
        }
        out.writeByte(StreamElements.END_OF_BLOCKS);
        describe(type.parent);
    }

    /**
     * Returns whether a JVM normally has only one such instance: enum constants, classes, cached boxed values and the
     * empty string.
     */
    static boolean isShared(Node node) {
        if (node.code != StreamElements.OBJECT) {
            return node.code == StreamElements.ENUM
                    || node.code == StreamElements.CLASS
                    || (node.code == StreamElements.STRING && node.parts.get(0).equals(""));
        }
        return switch (node.typeName()) {
            case "java.lang.Boolean", "java.lang.Byte" -> true;
            case "java.lang.Character" -> ((String) node.parts.get(0)).compareTo("\0\u007f") <= 0;
            case "java.lang.Short", "java.lang.Integer", "java.lang.Long" -> {
                String bytes = (String) node.parts.get(0);
                char last = bytes.charAt(bytes.length() - 1);
                char sign = last < 0x80 ? '\0' : '\u00ff';
                yield bytes.chars().limit(bytes.length() - 1L).allMatch(each -> each == sign);
            }
            default -> false;
        };
    }
}
