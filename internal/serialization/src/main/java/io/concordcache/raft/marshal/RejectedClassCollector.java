package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.format.Tag;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.io.Serializable;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects all classes in a key or value that the filter rejects. The filter stops at the first, which would force the
 * user to restart the application once per class.
 */
final class RejectedClassCollector {
    /** The maximum number of objects to visit; the classes found until then are reported. */
    private static final int MAX_OBJECTS = 100_000;

    private static final int MAX_NAMES = 100;
    private static final Pattern PRIMITIVES = Pattern.compile("\\[+[BCDFIJSZ]");

    /**
     * Returns an exception that names all rejected classes if {@code first} is a filter rejection, otherwise
     * {@code first}.
     */
    static MarshalException complete(MarshalException first, Object value, ClassFilter filter) {
        if (!first.isRefusal()) {
            return first;
        }
        Writer writer = new Writer(filter.newGraphCheck());
        try (ObjectOutputStream out = writer.stream()) {
            out.writeObject(value);
        } catch (IOException | RuntimeException | StackOverflowError e) {
            // Report the classes found so far.
        }
        return of(writer.refused, first);
    }

    /** Does the same for serialized bytes, without instantiating any class that they name. */
    static MarshalException complete(MarshalException first, byte[] bytes, ClassFilter filter, ClassResolver resolver) {
        if (!first.isRefusal() || bytes[0] != Tag.SERIALIZED) {
            return first;
        }
        Set<String> names = new LinkedHashSet<>();
        try (ClassNameCollector in = new ClassNameCollector(bytes, names)) {
            var _ = in.readObject();
        } catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError e) {
            // Expected, since no class is resolved.
        }
        Set<Class<?>> refused = new LinkedHashSet<>();
        ClassFilter.GraphCheck pass = filter.newGraphCheck();
        for (String name : names) {
            try {
                pass.collect(resolver.resolve(name), refused);
            } catch (MarshalException e) {
                // A missing class is reported once the others are allowed.
            }
        }
        return of(refused, first);
    }

    private static MarshalException of(Collection<Class<?>> refused, MarshalException first) {
        return refused.size() < 2
                ? first
                : ClassFilter.refused(refused.stream().limit(MAX_NAMES).toList());
    }

    /** Collects rejected classes by serializing to a null stream. */
    private static final class Writer {
        private final Set<Class<?>> refused = new LinkedHashSet<>();
        private final ClassFilter.GraphCheck pass;
        private int objects;

        Writer(ClassFilter.GraphCheck pass) {
            this.pass = pass;
        }

        ObjectOutputStream stream() throws IOException {
            return new ObjectOutputStream(OutputStream.nullOutputStream()) {
                {
                    enableReplaceObject(true);
                }

                @Override
                protected void annotateClass(Class<?> type) {
                    pass.collect(type, refused);
                }

                @Override
                protected Object replaceObject(Object object) throws IOException {
                    if (++objects > MAX_OBJECTS) {
                        throw new IOException("object limit reached");
                    }
                    Object stored = StoredForm.of(object, pass);
                    if (!(stored instanceof Serializable)) {
                        pass.collect(stored.getClass(), refused);
                        return "";
                    }
                    return stored;
                }
            };
        }
    }

    /** Collects the class names in a stream, instantiating only strings and primitive arrays. */
    private static final class ClassNameCollector extends ObjectInputStream {
        private final Set<String> names;

        ClassNameCollector(byte[] bytes, Set<String> names) throws IOException {
            super(new ByteArrayInputStream(bytes, 1, bytes.length - 1));
            this.names = names;
            setObjectInputFilter(info -> info.depth() > DepthLimit.CLASSIC.readLimit()
                            || info.references() > MAX_OBJECTS
                            || info.arrayLength() > bytes.length
                    ? ObjectInputFilter.Status.REJECTED
                    : ObjectInputFilter.Status.ALLOWED);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass description) throws ClassNotFoundException {
            String name = description.getName();
            if (PRIMITIVES.matcher(name).matches()) {
                return Class.forName(name);
            }
            names.add(name);
            throw new ClassNotFoundException(name);
        }

        @Override
        protected Class<?> resolveProxyClass(String[] interfaces) throws ClassNotFoundException {
            throw new ClassNotFoundException("a proxy");
        }
    }

    private RejectedClassCollector() {}
}
