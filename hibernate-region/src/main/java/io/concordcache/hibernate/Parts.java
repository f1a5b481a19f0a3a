package io.concordcache.hibernate;

import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import java.io.Serializable;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Parts of keys and values one after the other, each a null, an array of parts, or what the marshaller makes of it: many small
 * built-in encodings in place of one stream of Java serialization. Written here, and read again for values only.
 */
final class Parts {
    private static final byte NULL = 0;
    private static final byte VALUE = 1;
    private static final byte ARRAY = 2;
    private static final byte SERIALIZABLES = 3;
    /** Larger arrays grow as their elements are read, so that a damaged length allocates little. */
    private static final int INITIAL_ELEMENTS = 1 << 10;
    /** Arrays in arrays: identifiers and components are nested a few deep. */
    private static final int MAX_DEPTH = 50;

    private Parts() {}

    /**
     * An array of {@code Object} or {@code Serializable} is read as what it was; others are left to the marshaller.
     *
     * @throws MarshalException if arrays are nested too deeply
     */
    static void write(EncodingWriter out, Marshaller marshaller, @Nullable Object part) {
        write(out, marshaller, part, 0);
    }

    private static void write(EncodingWriter out, Marshaller marshaller, @Nullable Object part, int depth) {
        if (depth > MAX_DEPTH) {
            throw new MarshalException("more than " + MAX_DEPTH + " arrays are nested in each other");
        }
        if (part == null) {
            out.writeByte(NULL);
        } else if (part.getClass() == Object[].class || part.getClass() == Serializable[].class) {
            Object[] elements = (Object[]) part;
            out.writeByte(part.getClass() == Object[].class ? ARRAY : SERIALIZABLES)
                    .writeVarint(elements.length);
            for (Object element : elements) {
                write(out, marshaller, element, depth + 1);
            }
        } else {
            out.writeByte(VALUE).writeNested(marshaller.marshal(part));
        }
    }

    /** @throws MarshalException if the bytes are damaged */
    static @Nullable Object read(EncodingReader in, Marshaller marshaller) {
        return read(in, marshaller, 0);
    }

    private static @Nullable Object read(EncodingReader in, Marshaller marshaller, int depth) {
        if (depth > MAX_DEPTH) {
            throw new MarshalException("the bytes are damaged: arrays in arrays without end");
        }
        try {
            byte kind = in.readByte();
            return switch (kind) {
                case NULL -> null;
                case ARRAY -> readArray(Object[]::new, in, marshaller, depth);
                case SERIALIZABLES -> readArray(Serializable[]::new, in, marshaller, depth);
                case VALUE -> marshaller.unmarshal(in.readBytes(in.readNestedLength()));
                default -> throw new MarshalException("the bytes are damaged: an unknown kind of part");
            };
        } catch (ArrayStoreException e) {
            throw new MarshalException("the bytes are damaged: an array holds what it cannot", e);
        }
    }

    private static Object[] readArray(
            IntFunction<Object[]> create, EncodingReader in, Marshaller marshaller, int depth) {
        int count = in.readNestedLength(); // each element takes a byte at least
        Object[] elements = create.apply(Math.min(count, INITIAL_ELEMENTS));
        for (int i = 0; i < count; i++) {
            if (i == elements.length) {
                elements = Arrays.copyOf(elements, (int) Math.min(count, 2L * i));
            }
            elements[i] = read(in, marshaller, depth + 1);
        }
        return elements;
    }
}
