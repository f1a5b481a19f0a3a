package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.format.Tag;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.FieldTypes;
import io.concordcache.raft.marshal.inspect.ModuleAccess;
import io.concordcache.raft.marshal.inspect.ObjectShape;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the components of one record class and creates its instances.
 *
 * <p>Plain data records are encoded with this class instead of Java serialization: the result is shorter, and equal
 * records produce equal bytes. Component names are stored, so versions of a class that add or remove a component remain
 * compatible; a missing component becomes null, zero or false, as in Java serialization.
 */
public final class RecordShape {
    private static final ClassValue<Optional<RecordShape>> SHAPES = new ClassValue<>() {
        @Override
        protected Optional<RecordShape> computeValue(Class<?> type) {
            try {
                return Optional.of(new RecordShape(type));
            } catch (ReflectiveOperationException | InaccessibleObjectException | LinkageError e) {
                return Optional.empty();
            }
        }
    };

    private final Class<?> type;
    private final boolean plainData;
    private final List<String> names;
    private final @Nullable Object[] defaults;
    private final MethodHandle[] getters;
    private final MethodHandle constructor;
    private final byte[] header;
    private final int[] inOrder;
    private final Class<?>[] types;
    /** A single instance, so that a stream contains it only once. */
    private final String[] writtenNames;

    private RecordShape(Class<?> type) throws ReflectiveOperationException {
        ModuleAccess.request(type);
        this.type = type;
        this.plainData = isPlainData(type, new HashSet<>());
        RecordComponent[] components = type.getRecordComponents();
        this.names = Arrays.stream(components).map(RecordComponent::getName).toList();
        this.writtenNames = names.toArray(new String[0]);
        this.types = Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        this.defaults = new Object[components.length];
        this.getters = new MethodHandle[components.length];
        ObjectShape shape =
                new ObjectShape(type, FieldLayout.declaredFields(type), member -> member.setAccessible(true));
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        for (int i = 0; i < components.length; i++) {
            defaults[i] = shape.defaultValue(i);
            // Read the field, since the accessor may be overridden.
            Field field = shape.fields().get(i);
            getters[i] = lookup.unreflectGetter(field).asType(MethodType.methodType(Object.class, Object.class));
        }
        MethodHandle spreading =
                lookup.unreflectConstructor(shape.constructor()).asFixedArity();
        this.constructor = spreading.asType(spreading.type().generic()).asSpreader(Object[].class, components.length);
        this.header = header();
        this.inOrder = IntStream.range(0, components.length).toArray();
    }

    /** Returns the shape of a record class, or null if the class is not accessible by reflection. */
    public static @Nullable RecordShape of(Class<?> type) {
        return SHAPES.get(type).orElse(null);
    }

    /** Returns whether all component types have a compact encoding. */
    boolean isPlainData() {
        return plainData;
    }

    public int size() {
        return names.size();
    }

    /** Returns the identity mapping 0, 1, 2, ... of component positions. */
    int[] inOrder() {
        return inOrder;
    }

    /** Returns the header that follows the tag: the class name, the component count and the component names. */
    byte[] headerBytes() {
        return header;
    }

    /** Returns the position of the named component, or -1. */
    int indexOf(String name) {
        return names.indexOf(name);
    }

    public @Nullable Object get(Object instance, int index) {
        try {
            return (Object) getters[index].invokeExact(instance);
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Throwable e) {
            throw new MarshalException(
                    "component " + names.get(index) + " of record " + type.getName() + " could not be read", e);
        }
    }

    /** Returns a new array of default component values, to be overwritten with the stored ones. */
    public @Nullable Object[] defaults() {
        return defaults.clone();
    }

    public Object create(@Nullable Object[] values) {
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null) {
                values[i] = defaults[i];
            }
        }
        try {
            return (Object) constructor.invokeExact(values);
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Throwable e) {
            throw MarshalException.ofOtherVersion(
                    "record " + type.getName() + " could not be created from its stored components " + names
                            + "; was it written by another version of the class?",
                    e);
        }
    }

    /** Returns the record's class, component names and component values, which {@link StoredForm} serializes. */
    Object[] parts(Object instance) {
        @Nullable Object[] values = new Object[size()];
        for (int i = 0; i < values.length; i++) {
            Object value = get(instance, i);
            values[i] = value == null ? null : StoredForm.ofDeclared(types[i], value);
        }
        return new Object[] {type, writtenNames, values};
    }

    /** Recreates a record from its {@link #parts}, which another version of the class may have written. */
    static Object ofParts(@Nullable Object parts) {
        if (!(parts instanceof Object[] all
                && all.length == 3
                && all[0] instanceof Class<?> type
                && all[1] instanceof String[] names
                && all[2] instanceof Object[] values
                && names.length == values.length)) {
            throw new MarshalException("the bytes are corrupt: a stored record is incomplete");
        }
        RecordShape shape = type.isRecord() ? of(type) : null;
        if (shape == null) {
            throw MarshalException.ofOtherVersion(
                    "a record was stored, but " + type + " is not a record in this JVM", null);
        }
        ExactReading.require(Arrays.equals(names, shape.writtenNames), type);
        @Nullable Object[] components = shape.defaults();
        for (int i = 0; i < names.length; i++) {
            int target = shape.indexOf(names[i]);
            if (target >= 0) {
                components[target] = values[i];
            }
        }
        return shape.create(components);
    }

    private byte[] header() {
        EncodingWriter out = new EncodingWriter(Tag.RECORD, 64).writeNested(StringCodec.encode(type.getName()));
        out.writeVarLong(names.size());
        names.forEach(name -> out.writeNested(StringCodec.encode(name)));
        byte[] withTag = out.toBytes();
        return Arrays.copyOfRange(withTag, 1, withTag.length);
    }

    private static boolean isPlainData(Class<?> type, Set<Class<?>> within) {
        if (type.isRecord()) {
            return !within.add(type)
                    || (!FieldTypes.declares(type, "writeReplace")
                            && !FieldTypes.declares(type, "readResolve")
                            && Arrays.stream(type.getRecordComponents())
                                    .allMatch(component -> isPlainData(component.getType(), within)));
        }
        return type.isPrimitive()
                || type.isEnum()
                || type == String.class
                || type == String[].class
                || type == Boolean.class
                || BuiltInCodec.of(type) != null;
    }

    /** Returns the remedy if this class, which the owner refers to, is a record that its module does not open; otherwise null. */
    static @Nullable String missingOpens(String className, Class<?> owner) {
        for (ClassLoader loader :
                Arrays.asList(owner.getClassLoader(), Thread.currentThread().getContextClassLoader())) {
            try {
                Class<?> type = Class.forName(className, false, loader);
                ModuleAccess.request(type);
                return type.isRecord() && !type.getModule().isOpen(type.getPackageName(), RecordShape.class.getModule())
                        ? "the record " + className + " is not accessible; add 'opens " + type.getPackageName()
                                + ";' to " + type.getModule()
                        : null;
            } catch (ClassNotFoundException e) {
                // the next loader may have it
            }
        }
        return null;
    }
}
