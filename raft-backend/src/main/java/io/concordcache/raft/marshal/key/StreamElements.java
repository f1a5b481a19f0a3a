package io.concordcache.raft.marshal.key;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a stream of the Java Object Serialization Specification, chapter 6, consists of, as {@link KeyStream} reads it. */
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

    /** A class as a stream tells of it. */
    static final class Description {
        final String name;
        final long version;
        final int flags;
        final List<Field> fields = new ArrayList<>();

        @Nullable
        Description parent;

        Description(String name, long version, int flags) {
            this.name = name;
            this.version = version;
            this.flags = flags;
        }
    }

    /** @param type null for a primitive */
    record Field(int code, String name, @Nullable String type) {}

    /** What stands between objects; a string is the bytes of fields. */
    enum Mark {
        NULL,
        END
    }

    /** What a class has written itself between two objects. */
    record Block(String bytes) {}

    /** An object without its identity; equal ones are one instance, so {@code equals} need not look into them. */
    static final class Node {
        final int code;
        final @Nullable Description type;
        final List<Object> parts;
        /** As the only object of a stream, once somebody asked. */
        byte @Nullable [] alone;

        /** Whether it names a constant or the type of a field, and so is no text of the key. */
        boolean name;

        Node(int code, @Nullable Description type, List<Object> parts) {
            this.code = code;
            this.type = type;
            this.parts = parts;
        }

        String typeName() {
            return type == null ? "" : type.name;
        }
    }

    /** A stream that cannot be taken apart, or not be written as asked. */
    static final class UnknownFormException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnknownFormException() {
            super(null, null, false, false);
        }
    }

    /** Size of a primitive field or element, in bytes. */
    static int width(int code) {
        return switch (code) {
            case 'B', 'Z' -> 1;
            case 'C', 'S' -> 2;
            case 'I', 'F' -> 4;
            case 'J', 'D' -> 8;
            default -> throw new UnknownFormException();
        };
    }

    private StreamElements() {}
}
