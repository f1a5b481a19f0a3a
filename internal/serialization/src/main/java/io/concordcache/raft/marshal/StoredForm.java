package io.concordcache.raft.marshal;

import static java.util.Objects.requireNonNull;

import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The serialized substitute for a non-serializable object: an optional, a path of the default file system, a record
 * that is not {@code Serializable}, or Spring Data's {@code Pageable.unpaged()}. The name and fields of this class are
 * part of the stored format.
 */
final class StoredForm implements Serializable {
    private static final long serialVersionUID = 1;

    private static final byte OPTIONAL = 1;
    private static final byte OPTIONAL_INT = 2;
    private static final byte OPTIONAL_LONG = 3;
    private static final byte OPTIONAL_DOUBLE = 4;
    private static final byte PATH = 5;
    private static final byte RECORD = 6;
    /**
     * An object wrapped in an array of its type, so that key canonicalization cannot replace it with an equal object of
     * another class.
     */
    private static final byte OF_TYPE = 7;
    /** Spring Data's {@code Pageable.unpaged()}; the content is its sort. */
    private static final byte UNPAGED = 8;

    /**
     * The types that the JDK compares by content regardless of class, and the general types that accept any of their
     * implementations.
     */
    private static final List<Class<?>> COMPARED = List.of(Collection.class, Map.class, Map.Entry.class, Date.class);

    private static final Set<Class<?>> GENERAL =
            Set.of(Collection.class, List.class, Set.class, Map.class, Map.Entry.class, Date.class);

    private final byte kind;
    private final @Nullable Object content;

    private StoredForm(byte kind, @Nullable Object content) {
        this.kind = kind;
        this.content = content;
    }

    /**
     * Returns the object to serialize, usually the argument itself. A non-serializable view of a JDK collection, whose
     * class no field can declare, is replaced by a copy of its contents.
     */
    static Object of(Object object, ClassFilter.GraphCheck pass) {
        if (StoredEntityProxy.isHibernateForm(object)) {
            return pass.admits(object.getClass()) ? object : StoredEntityProxy.of(object);
        } else if (object instanceof Serializable) {
            return object instanceof URL url ? StoredUrl.of(url) : object;
        } else if (object instanceof Optional<?> optional) {
            return new StoredForm(OPTIONAL, optional.isPresent() ? optional.get() : null);
        } else if (object instanceof OptionalInt optional) {
            return new StoredForm(OPTIONAL_INT, optional.isPresent() ? optional.getAsInt() : null);
        } else if (object instanceof OptionalLong optional) {
            return new StoredForm(OPTIONAL_LONG, optional.isPresent() ? optional.getAsLong() : null);
        } else if (object instanceof OptionalDouble optional) {
            return new StoredForm(OPTIONAL_DOUBLE, optional.isPresent() ? optional.getAsDouble() : null);
        } else if (object instanceof Path path && path.getFileSystem().equals(FileSystems.getDefault())) {
            return new StoredForm(PATH, path.toString());
        } else if (object instanceof Record) {
            RecordShape shape = RecordShape.of(object.getClass());
            return shape == null ? object : new StoredForm(RECORD, shape.parts(object));
        } else if (UnpagedSupport.isUnpaged(object)) {
            return new StoredForm(UNPAGED, UnpagedSupport.sortOf(object));
        }
        return isView(object.getClass()) ? copyOfView(object) : object;
    }

    /**
     * Returns the object to serialize for a record component: the value itself, unless the declared type is one that
     * key canonicalization does not preserve.
     */
    static Object ofDeclared(Class<?> type, Object value) {
        if (!JdkClassAllowList.isHarmless(type)
                || GENERAL.contains(type)
                || COMPARED.stream().noneMatch(each -> each.isAssignableFrom(type))) {
            return value;
        }
        Object array = Array.newInstance(type, 1);
        Array.set(array, 0, value);
        return new StoredForm(OF_TYPE, array);
    }

    private static boolean isView(Class<?> type) {
        return JdkClassAllowList.isJdk(type) && !Modifier.isPublic(type.getModifiers());
    }

    private static Object copyOfView(Object view) {
        if (view instanceof List<?> list) {
            return new ArrayList<>(list);
        } else if (view instanceof SortedSet<?> set) {
            return new TreeSet<>(set);
        } else if (view instanceof Set<?> set) {
            return new LinkedHashSet<>(set);
        } else if (view instanceof SortedMap<?, ?> map) {
            return new TreeMap<>(map);
        } else if (view instanceof Map<?, ?> map) {
            return new LinkedHashMap<>(map);
        } else if (view instanceof Map.Entry<?, ?> entry) {
            return new AbstractMap.SimpleImmutableEntry<>(entry);
        }
        return view instanceof Collection<?> collection ? new ArrayList<>(collection) : view;
    }

    private Object readResolve() {
        return switch (kind) {
            case OPTIONAL -> Optional.ofNullable(content);
            case OPTIONAL_INT -> content instanceof Integer number ? OptionalInt.of(number) : OptionalInt.empty();
            case OPTIONAL_LONG -> content instanceof Long number ? OptionalLong.of(number) : OptionalLong.empty();
            case OPTIONAL_DOUBLE ->
                content instanceof Double number ? OptionalDouble.of(number) : OptionalDouble.empty();
            case PATH -> Path.of(String.valueOf(content));
            case RECORD -> RecordShape.ofParts(content);
            case OF_TYPE -> Array.get(requireNonNull(content), 0);
            case UNPAGED -> UnpagedSupport.unpaged(requireNonNull(content));
            default ->
                throw new MarshalException(
                        "the bytes are corrupt, or were written by a newer version of Concord: unknown" + " form "
                                + kind);
        };
    }
}
