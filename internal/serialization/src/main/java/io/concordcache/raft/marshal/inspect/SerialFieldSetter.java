package io.concordcache.raft.marshal.inspect;

import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.lang.invoke.MethodHandle;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sets serialized fields through {@code ReflectionFactory.defaultReadObjectForSerialization}, which
 * may set final fields under JEP 500. Thread-safe.
 */
final class SerialFieldSetter {
    private static final ClassValue<Optional<MethodHandle>> READERS = new ClassValue<>() {
        @Override
        protected Optional<MethodHandle> computeValue(Class<?> type) {
            try {
                Object factory = SerialAccess.reflectionFactory();
                return Optional.ofNullable((MethodHandle) factory.getClass()
                        .getMethod("defaultReadObjectForSerialization", Class.class)
                        .invoke(factory, type));
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                return Optional.empty();
            }
        }
    };

    private SerialFieldSetter() {}

    /**
     * Sets all serialized fields that one class declares. Does nothing if the class does not support it.
     *
     * @param values by field name; a field without a value becomes null, zero or false
     */
    static void trySet(Object target, Class<?> owner, Map<String, Object> values) throws ReflectiveOperationException {
        MethodHandle reader = READERS.get(owner).orElse(null);
        if (reader == null) {
            return;
        }
        try {
            reader.invoke(target, new ObjectInputStream() {
                @Override
                public GetField readFields() {
                    return new Values(owner, values);
                }
            });
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new ReflectiveOperationException("cannot set the fields of " + owner, e);
        }
    }

    private static final class Values extends ObjectInputStream.GetField {
        private final Class<?> owner;
        private final Map<String, Object> values;

        Values(Class<?> owner, Map<String, Object> values) {
            this.owner = owner;
            this.values = values;
        }

        @Override
        public ObjectStreamClass getObjectStreamClass() {
            return ObjectStreamClass.lookupAny(owner);
        }

        @Override
        public boolean defaulted(String name) {
            return !values.containsKey(name);
        }

        @Override
        public @Nullable Object get(String name, @Nullable Object absent) {
            return defaulted(name) ? absent : values.get(name);
        }

        @Override
        public boolean get(String name, boolean absent) {
            return (Boolean) values.getOrDefault(name, absent);
        }

        @Override
        public byte get(String name, byte absent) {
            return (Byte) values.getOrDefault(name, absent);
        }

        @Override
        public char get(String name, char absent) {
            return (Character) values.getOrDefault(name, absent);
        }

        @Override
        public short get(String name, short absent) {
            return (Short) values.getOrDefault(name, absent);
        }

        @Override
        public int get(String name, int absent) {
            return (Integer) values.getOrDefault(name, absent);
        }

        @Override
        public long get(String name, long absent) {
            return (Long) values.getOrDefault(name, absent);
        }

        @Override
        public float get(String name, float absent) {
            return (Float) values.getOrDefault(name, absent);
        }

        @Override
        public double get(String name, double absent) {
            return (Double) values.getOrDefault(name, absent);
        }
    }
}
