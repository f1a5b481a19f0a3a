package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.inspect.SerialAccess;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a Java serialization stream (Java Object Serialization Specification, chapter 6), as parsed by
 * {@link KeyStreamCanonicalizer}.
 */
final class StreamElements {
    static final int NULL = 0x70;
    static final int REFERENCE = 0x71;
    static final int DESCRIPTION = 0x72;
    static final int OBJECT = 0x73;
    static final int STRING = 0x74;
    static final int ARRAY = 0x75;
    static final int CLASS = 0x76;
    static final int BLOCK = 0x77;
    static final int END_OF_BLOCKS = 0x78;
    static final int LONG_BLOCK = 0x7A;
    static final int LONG_STRING = 0x7C;
    static final int ENUM = 0x7E;

    static final int FIRST_HANDLE = 0x7E0000;

    /** A class descriptor. */
    static final class ClassDescriptor {
        final String name;
        final long version;
        final int flags;
        final List<Field> fields = new ArrayList<>();

        @Nullable
        ClassDescriptor parent;

        ClassDescriptor(String name, long version, int flags) {
            this.name = name;
            this.version = version;
            this.flags = flags;
        }
    }

    /** @param type null for a primitive */
    record Field(int code, String name, @Nullable String type) {}

    /** Markers between objects. Primitive field data is represented as a string. */
    enum Mark {
        NULL,
        END
    }

    /** Block data from a custom writeObject or writeExternal method. */
    record Block(String bytes) {}

    /** An object without its identity. Nodes are interned, so they can be compared by reference. */
    static final class Node {
        final int code;
        final @Nullable ClassDescriptor type;
        final List<Object> parts;
        /** The node's encoding as a stream of its own, computed lazily. */
        byte @Nullable [] alone;

        /** Whether the node names an enum constant or a field type, rather than being a string in the key. */
        boolean name;

        Node(int code, @Nullable ClassDescriptor type, List<Object> parts) {
            this.code = code;
            this.type = type;
            this.parts = parts;
        }

        String typeName() {
            return type == null ? "" : type.name;
        }
    }

    /** Signals a stream that cannot be parsed, or cannot be written in the requested form. */
    static final class UnknownFormException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnknownFormException() {
            super(null, null, false, false);
        }
    }

    /** Returns the size in bytes of a primitive field or element. */
    static int width(int code) {
        int width = SerialAccess.widthOf(code);
        if (width == 0) {
            throw new UnknownFormException();
        }
        return width;
    }

    private StreamElements() {}
}
