package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.LibraryClassAllowList;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.HibernateObjects;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Walks an object graph, without serializing it, to find the fields that Java serialization may omit: transient ones, those of a superclass that is
 * not {@link Serializable}, and all of a class that writes itself. Each instance handles one graph.
 */
public final class OmittedFields {
    /** Most values have fewer objects, and then a search needs no set to detect cycles. */
    private static final int UNTRACKED_OBJECTS = 100;

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return Layout.of(type);
        }
    };

    /**
     * How the walk treats a class outside the JDK.
     *
     * @param followed the fields that may refer to further objects of the serialized form
     * @param isIterated whether the elements of an {@link Iterable} are part of the value
     */
    private record Layout(List<Field> omitted, List<Field> followed, boolean isIterated) {
        static Layout of(Class<?> type) {
            if (JsonTrees.isNode(type)) { // serialized as its JSON text
                return new Layout(
                        JsonTrees.isDecimal(type) ? FieldLayout.declaredFields(type) : List.of(), List.of(), true);
            }
            FieldLayout fields = FieldLayout.of(type);
            if (LibraryClassAllowList.contains(type)) {
                boolean isContainer = Iterable.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
                List<Field> content = references(isContainer ? List.of() : fields.all()).stream()
                        .filter(field -> !LibraryClassAllowList.contains(field.getType()))
                        .toList();
                return new Layout(List.of(), content, true);
            }
            boolean isCollection = Collection.class.isAssignableFrom(type);
            if (!Serializable.class.isAssignableFrom(type)) {
                return new Layout(List.of(), references(fields.all()), isCollection);
            }
            // A hook of a JDK superclass, such as HashMap, writes only that class's fields.
            boolean writesItself = fields.hasWriteHook() && !fields.isOpaque();
            List<Field> omitted = new ArrayList<>();
            for (Class<?> each = type; !JdkClassAllowList.isJdk(each); each = each.getSuperclass()) {
                for (Field field : FieldLayout.declaredFields(each)) {
                    boolean isHidden = !field.trySetAccessible() && !ImmutableTypes.contains(field.getType());
                    if (writesItself || isHidden || isTransient(field) || isInherited(field)) {
                        omitted.add(field);
                    }
                }
            }
            return new Layout(
                    List.copyOf(omitted),
                    references(fields.hasWriteHook() ? fields.all() : fields.serialized()),
                    isCollection);
        }

        private static List<Field> references(List<Field> fields) {
            return fields.stream()
                    .filter(field -> !ImmutableTypes.contains(field.getType()))
                    .toList();
        }
    }

    /** Null if the walk ends at the first omitted field. */
    private final @Nullable Map<Field, List<Object>> owners;

    private @Nullable Set<Object> visited;
    private int untracked;
    private boolean isDone;

    private OmittedFields(@Nullable Map<Field, List<Object>> owners, int untracked) {
        this.owners = owners;
        this.untracked = untracked;
    }

    /** Returns whether the class of any object in the graph has such a field, even an empty one. */
    public static boolean existIn(@Nullable Object value) {
        if (value == null || isLeaf(value) || (value instanceof Object[] parts && areLeaves(parts))) {
            return false;
        }
        OmittedFields search = new OmittedFields(null, UNTRACKED_OBJECTS);
        search.walk(value);
        return search.isDone;
    }

    private static boolean isLeaf(@Nullable Object value) {
        return value == null || ImmutableTypes.isLeaf(value);
    }

    private static boolean areLeaves(@Nullable Object[] parts) {
        for (Object part : parts) {
            if (!isLeaf(part)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the objects that have each such field. */
    static Map<Field, List<Object>> ownersIn(Object value) {
        Map<Field, List<Object>> owners = new LinkedHashMap<>();
        new OmittedFields(owners, 0).walk(value);
        return owners;
    }

    static boolean isTransient(Field field) {
        return Modifier.isTransient(field.getModifiers());
    }

    static boolean isInherited(Field field) {
        return !Serializable.class.isAssignableFrom(field.getDeclaringClass());
    }

    private void walk(Object value) {
        try {
            visit(value);
        } catch (StackOverflowError e) {
            isDone = true; // a marshaller refuses such a value
        }
    }

    private void visit(@Nullable Object part) {
        if (isDone || part == null || ImmutableTypes.isLeaf(part) || !isNew(part)) {
            return;
        }
        if (part instanceof Object[] elements) {
            for (Object element : elements) {
                visit(element);
            }
        } else if (JdkClassAllowList.isJdk(part.getClass())) {
            visitContent(part, part instanceof Collection);
        } else if (HibernateObjects.isLazy(part)) {
            visit(HibernateObjects.loadedEntity(part));
        } else {
            visitFields(part, LAYOUTS.get(part.getClass()));
        }
    }

    private boolean isNew(Object part) {
        if (untracked > 0) {
            untracked--;
            return true;
        }
        if (visited == null) {
            visited = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        return visited.add(part);
    }

    private void visitFields(Object part, Layout layout) {
        if (owners == null) {
            isDone = !layout.omitted.isEmpty();
        } else {
            for (Field field : layout.omitted) {
                owners.computeIfAbsent(field, first -> new ArrayList<>()).add(part);
            }
        }
        for (int i = 0; i < layout.followed.size(); i++) {
            visit(FieldLayout.get(layout.followed.get(i), part));
        }
        visitContent(part, layout.isIterated);
    }

    private void visitContent(Object part, boolean isIterated) {
        if (part instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                visit(key);
                visit(value);
            });
        } else if (isIterated && part instanceof Iterable<?> elements) {
            elements.forEach(this::visit);
        } else if (part instanceof Map.Entry<?, ?> entry) {
            visit(entry.getKey());
            visit(entry.getValue());
        } else if (part instanceof Optional<?> optional) {
            visit(optional.orElse(null));
        } else if (part instanceof AtomicReference<?> reference) {
            visit(reference.get());
        }
    }
}
