package io.concordcache.raft.marshal;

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
 * Finds all classes that a key or value is refused for. The filter stops at the first; who allows one at a time starts his
 * application as often as there are classes.
 */
final class RejectedClassCollector {
    /** Objects, or bytes of classes' names, that are looked at; what is found by then is told. */
    private static final int MOST_OBJECTS = 100_000;

    private static final int MOST_NAMES = 100;
    private static final Pattern PRIMITIVES = Pattern.compile("\\[+[BCDFIJSZ]");

    /** The same failure, or, if it is for a class that is not admitted, one that names all of them. */
    static MarshalException complete(MarshalException first, Object value, ClassFilter filter) {
        if (!first.isRefusal()) {
            return first;
        }
        Writer writer = new Writer(filter.pass());
        try (ObjectOutputStream out = writer.stream()) {
            out.writeObject(value);
        } catch (IOException | RuntimeException | StackOverflowError e) {
            // What was found before counts.
        }
        return of(writer.refused, first);
    }

    /** The same of a value's bytes; makes no object of any class that they name. */
    static MarshalException complete(MarshalException first, byte[] bytes, ClassFilter filter, ClassResolver resolver) {
        if (!first.isRefusal() || bytes[0] != Tag.SERIALIZED) {
            return first;
        }
        Set<String> names = new LinkedHashSet<>();
        try (Names in = new Names(bytes, names)) {
            var unused = in.readObject();
        } catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError e) {
            // No class is resolved, so there is always one missing.
        }
        Set<Class<?>> refused = new LinkedHashSet<>();
        ClassFilter.Pass pass = filter.pass();
        for (String name : names) {
            try {
                pass.collect(resolver.resolve(name), refused);
            } catch (MarshalException e) {
                // There is no such class here: that is told when the others are allowed.
            }
        }
        return of(refused, first);
    }

    private static MarshalException of(Collection<Class<?>> refused, MarshalException first) {
        return refused.size() < 2
                ? first
                : ClassFilter.refused(refused.stream().limit(MOST_NAMES).toList());
    }

    /** What is written goes nowhere. */
    private static final class Writer {
        private final Set<Class<?>> refused = new LinkedHashSet<>();
        private final ClassFilter.Pass pass;
        private int objects;

        Writer(ClassFilter.Pass pass) {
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
                    if (++objects > MOST_OBJECTS) {
                        throw new IOException("enough");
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

    /** A stream of which nothing becomes an object but strings and arrays of numbers. */
    private static final class Names extends ObjectInputStream {
        private final Set<String> names;

        Names(byte[] bytes, Set<String> names) throws IOException {
            super(new ByteArrayInputStream(bytes, 1, bytes.length - 1));
            this.names = names;
            setObjectInputFilter(info -> info.depth() > DepthLimit.CLASSIC.read()
                            || info.references() > MOST_OBJECTS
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
