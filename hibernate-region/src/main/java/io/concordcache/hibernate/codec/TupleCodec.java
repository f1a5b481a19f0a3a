package io.concordcache.hibernate.codec;

import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import java.io.Serializable;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the elements of keys and values, each of which is null, a nested array or a marshalled object. This uses many
 * small built-in encodings instead of one Java serialization stream. Only values are ever decoded.
 */
public final class TupleCodec {
    private static final byte NULL = 0;
    private static final byte VALUE = 1;
    private static final byte ARRAY = 2;
    private static final byte SERIALIZABLES = 3;
    /** Larger arrays grow as their elements are read, so that a corrupt length allocates little. */
    private static final int INITIAL_ELEMENTS = 1 << 10;
    /** The limit on array nesting. Identifiers and components need only a few levels. */
    private static final int MAX_DEPTH = 50;

    private TupleCodec() {}

    /**
     * Writes an element. {@code Object[]} and {@code Serializable[]} keep their type; other arrays go to the
     * marshaller.
     *
     * @throws MarshalException if arrays are nested too deeply
     */
    public static void write(EncodingWriter out, Marshaller marshaller, @Nullable Object part) {
        write(out, marshaller, part, 0);
    }

    private static void write(EncodingWriter out, Marshaller marshaller, @Nullable Object part, int depth) {
        if (depth > MAX_DEPTH) {
            throw new MarshalException("arrays are nested more than " + MAX_DEPTH + " levels deep");
        }
        if (part == null) {
            out.writeByte(NULL);
        } else if (part.getClass() == Object[].class || part.getClass() == Serializable[].class) {
            Object[] elements = (Object[]) part;
            out.writeByte(part.getClass() == Object[].class ? ARRAY : SERIALIZABLES)
                    .writeVarLong(elements.length);
            for (Object element : elements) {
                write(out, marshaller, element, depth + 1);
            }
        } else {
            out.writeByte(VALUE).writeNested(marshaller.marshal(part));
        }
    }

    /**
     * Reads an element.
     *
     * @throws MarshalException if the bytes are corrupt
     */
    public static @Nullable Object read(EncodingReader in, Marshaller marshaller) {
        return read(in, marshaller, 0);
    }

    private static @Nullable Object read(EncodingReader in, Marshaller marshaller, int depth) {
        if (depth > MAX_DEPTH) {
            throw new MarshalException("corrupt data: arrays are nested too deeply");
        }
        try {
            byte kind = in.readByte();
            return switch (kind) {
                case NULL -> null;
                case ARRAY -> readArray(Object[]::new, in, marshaller, depth);
                case SERIALIZABLES -> readArray(Serializable[]::new, in, marshaller, depth);
                case VALUE -> marshaller.unmarshal(in.readBytes(in.readCount()));
                default -> throw new MarshalException("corrupt data: unknown element kind");
            };
        } catch (ArrayStoreException e) {
            throw new MarshalException("corrupt data: an array element has the wrong type", e);
        }
    }

    private static Object[] readArray(
            IntFunction<Object[]> create, EncodingReader in, Marshaller marshaller, int depth) {
        int count = in.readCount(); // each element takes at least one byte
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
