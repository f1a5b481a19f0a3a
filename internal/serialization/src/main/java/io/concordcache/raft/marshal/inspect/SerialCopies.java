package io.concordcache.raft.marshal.inspect;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Copies a part of a key by serialization, where its fields cannot be set. Reads only the bytes that it has written. */
final class SerialCopies {
    private SerialCopies() {}

    /** Returns null if the object cannot be copied. */
    static @Nullable Object of(Object value, UnaryOperator<Object> replacement) {
        if (!(value instanceof Serializable)) {
            return null;
        }
        Map<String, Class<?>> classes = new HashMap<>();
        try {
            return read(write(value, replacement, classes), classes);
        } catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError e) {
            return null;
        }
    }

    private static byte[] write(Object value, UnaryOperator<Object> replacement, Map<String, Class<?>> classes)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes) {
            {
                enableReplaceObject(true);
            }

            @Override
            protected Object replaceObject(Object part) {
                return replacement.apply(part);
            }

            @Override
            protected void annotateClass(Class<?> type) {
                classes.put(type.getName(), type);
            }
        }) {
            out.writeObject(value);
        }
        return bytes.toByteArray();
    }

    @SuppressWarnings("BanSerializableRead") // of this JVM's own object
    private static Object read(byte[] bytes, Map<String, Class<?>> classes) throws IOException, ClassNotFoundException {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes)) {
            @Override
            protected Class<?> resolveClass(ObjectStreamClass type) throws IOException, ClassNotFoundException {
                return classes.get(type.getName()) instanceof Class<?> written ? written : super.resolveClass(type);
            }
        }) {
            return in.readObject();
        }
    }
}
