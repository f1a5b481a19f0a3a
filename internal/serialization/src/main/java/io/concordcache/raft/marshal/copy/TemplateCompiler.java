package io.concordcache.raft.marshal.copy;

import static java.util.Objects.requireNonNull;

import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.InheritedFields;
import io.concordcache.raft.marshal.LibraryClassAllowList;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.RecordShape;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.copy.JdkContainers.Content;
import io.concordcache.raft.marshal.copy.JdkContainers.Kind;
import io.concordcache.raft.marshal.copy.ValueTemplate.Step;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Date;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link ValueTemplate} by walking a decoded value once to find its immutable parts. Each instance handles one
 * value.
 */
public final class TemplateCompiler {
    /** Signals a mutable part that only deserialization can copy. */
    private static final class NotCopyableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NotCopyableException() {
            super(null, null, false, false);
        }
    }

    /** Maps each object to its step, or to itself if it is deeply immutable. */
    private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>();

    private final List<Step> steps = new ArrayList<>();

    /** The backing collections of shared views. They are immutable only if nothing else refers to them. */
    private final List<Object> behindViews = new ArrayList<>();

    private boolean mayCopy = true;
    private boolean copiesInheritedFields;

    private TemplateCompiler() {}

    /** Returns the template, or null if the value can be neither shared nor copied. */
    static @Nullable ValueTemplate compile(Object value, StandardMarshaller decoder) {
        TemplateCompiler compiler = new TemplateCompiler();
        compiler.copiesInheritedFields = MarshalInternals.keepsInheritedFields(decoder);
        try {
            if (!(compiler.visit(value) instanceof Step)) {
                return ValueTemplate.sharing(value);
            }
            return compiler.behindViews.stream().anyMatch(backing -> compiler.visited.get(backing) instanceof Step)
                    ? null
                    : ValueTemplate.copying(compiler.steps);
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            return null; // fall back to deserialization, which has already succeeded
        }
    }

    /** Returns whether all readers may share the value. Runs no constructor. */
    public static boolean isDeeplyImmutable(Object value) {
        TemplateCompiler compiler = new TemplateCompiler();
        compiler.mayCopy = false;
        try {
            return !(compiler.visit(value) instanceof Step);
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            return false;
        }
    }

    /** Returns the object if it is deeply immutable, otherwise its step. */
    private @Nullable Object visit(@Nullable Object object) {
        if (object == null || ImmutableTypes.isLeaf(object)) {
            return object;
        }
        Object known = visited.get(object);
        if (known != null) {
            return known;
        }
        Step step = new Step();
        visited.put(object, step);
        Class<?> type = object.getClass();
        boolean isShared =
                (type.isArray() || JdkClassAllowList.isJdk(type)) ? visitJdk(object, step) : visitOther(object, step);
        if (isShared) {
            visited.put(object, object);
        }
        return isShared ? object : step;
    }

    /** Replaces the mutable parts with their steps, and returns true if there are none. */
    private boolean visitAll(@Nullable Object[] parts) {
        boolean areShared = true;
        for (int i = 0; i < parts.length; i++) {
            parts[i] = visit(parts[i]);
            areShared &= !(parts[i] instanceof Step);
        }
        return areShared;
    }

    private void define(Step step, ObjectCopier rebuilder, @Nullable Object[] parts) {
        step.define(steps.size(), rebuilder, parts);
        steps.add(step);
    }

    /** Returns whether the object is shared; otherwise defines its step. */
    private boolean visitJdk(Object object, Step step) {
        Content content = JdkContainers.contentOf(object);
        if (content == null) {
            UnaryOperator<Object> cloner = cloner(object);
            if (cloner == null) {
                throw new NotCopyableException();
            }
            defineClone(step, object, cloner);
            return false;
        }
        if (content.kind() == Kind.UNMODIFIABLE_VIEW && holdsOnlyImmutables(requireNonNull(content.parts()[0]))) {
            return true;
        }
        if (visitContent(content) && (content.kind() == Kind.IMMUTABLE || content.kind() == Kind.UNMODIFIABLE_VIEW)) {
            return true;
        }
        define(step, content.rebuilder(), content.parts());
        return false;
    }

    private void defineClone(Step step, Object object, UnaryOperator<Object> cloner) {
        Object prototype = cloner.apply(object);
        define(step, (none, parts) -> cloner.apply(prototype), new Object[0]);
    }

    private boolean visitContent(Content content) {
        if (visit(content.comparator()) instanceof Step) {
            throw new NotCopyableException();
        }
        return visitAll(content.parts());
    }

    private boolean holdsOnlyImmutables(Object backing) {
        Content content = JdkContainers.contentOf(backing);
        if (content == null || content.kind() == Kind.CHANGED_BY_READS || !visitContent(content)) {
            return false;
        }
        behindViews.add(backing);
        return true;
    }

    /** Returns the copy function for a mutable JDK value that holds no other object; null for any other JDK class. */
    @SuppressWarnings("JavaUtilDate") // applications use Date
    static @Nullable UnaryOperator<Object> cloner(Object object) {
        if (object instanceof Date) {
            return date -> ((Date) date).clone();
        } else if (object instanceof GregorianCalendar) {
            return calendar -> ((GregorianCalendar) calendar).clone();
        } else if (object instanceof EnumSet) {
            return set -> ((EnumSet<?>) set).clone();
        } else if (object instanceof BitSet) {
            return bits -> BitSet.valueOf(((BitSet) bits).toLongArray());
        } else if (object.getClass().isArray()) {
            return array -> {
                int length = Array.getLength(array);
                Object copy = Array.newInstance(array.getClass().getComponentType(), length);
                System.arraycopy(array, 0, copy, 0, length);
                return copy;
            };
        }
        return null;
    }

    /** Like {@link #visitJdk}, for non-JDK classes. */
    private boolean visitOther(Object object, Step step) {
        if (LibraryClassAllowList.isImmutableCollection(object.getClass())) {
            return requireShared(visitAll(elementsAndComparator(object)));
        }
        if (mayCopy && JsonTrees.isContainer(object.getClass())) {
            defineClone(step, object, JsonTrees.cloner(object.getClass()));
            return false;
        }
        FieldLayout layout = FieldLayout.of(object.getClass());
        if (layout.isOpaque() || (layout.hasHooks() && !layout.isFinal())) {
            throw new NotCopyableException();
        }
        List<Field> fields = layout.serialized();
        @Nullable Object[] parts = new Object[fields.size()];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = fields.get(i).getType().isPrimitive() ? null : FieldLayout.get(fields.get(i), object);
        }
        if (visitAll(parts)
                && layout.isFinal()
                && areLeaves(layout.transients(), object)
                && isInheritedStateShared(layout, object)) {
            return true;
        }
        if (layout.hasHooks() || !mayCopy) {
            throw new NotCopyableException();
        }
        if (object instanceof Record) {
            defineRecord(step, object);
        } else {
            defineBean(step, object, parts);
        }
        return false;
    }

    /**
     * Deserialization runs a non-serializable superclass's constructor for each reader, and that constructor may read
     * thread-local state.
     */
    private boolean isInheritedStateShared(FieldLayout layout, Object object) {
        if (object instanceof Serializable) {
            return layout.inherited().isEmpty();
        }
        return visitAll(layout.inherited().stream()
                .map(field -> FieldLayout.get(field, object))
                .toArray());
    }

    private static boolean requireShared(boolean isShared) {
        if (!isShared) {
            throw new NotCopyableException();
        }
        return true;
    }

    static @Nullable Object[] elementsAndComparator(Object container) {
        List<@Nullable Object> parts = new ArrayList<>();
        if (container instanceof Map<?, ?> map) {
            parts.addAll(map.keySet());
            parts.addAll(map.values());
            parts.add(map instanceof SortedMap<?, ?> sorted ? sorted.comparator() : null);
        } else {
            parts.addAll((Collection<?>) container);
            parts.add(container instanceof SortedSet<?> sorted ? sorted.comparator() : null);
        }
        return parts.toArray();
    }

    private static boolean areLeaves(List<Field> fields, Object owner) {
        for (Field field : fields) {
            Object value = FieldLayout.get(field, owner);
            if (value != null && !ImmutableTypes.isLeaf(value)) {
                return false;
            }
        }
        return true;
    }

    private void defineRecord(Step step, Object original) {
        RecordShape shape = RecordShape.of(original.getClass());
        if (shape == null) {
            throw new NotCopyableException();
        }
        @Nullable Object[] components = new Object[shape.size()];
        for (int i = 0; i < components.length; i++) {
            components[i] = visit(shape.get(original, i));
        }
        define(step, new RecordRebuilder(shape), components);
    }

    /** Rebuilds a record. The canonical constructor runs on its own earlier output, so it must be idempotent. */
    private record RecordRebuilder(RecordShape shape) implements ObjectCopier {
        @Override
        public Object complete(@Nullable Object allocated, @Nullable Object[] parts) {
            return shape.create(parts.clone());
        }

        @Override
        public boolean holds(Object copy, @Nullable Object[] parts) {
            for (int i = 0; i < parts.length; i++) {
                if (!Objects.deepEquals(parts[i], shape.get(copy, i))) {
                    return false;
                }
            }
            return true;
        }
    }

    /** @param parts in the order of {@link FieldLayout#serialized} */
    private void defineBean(Step step, Object original, @Nullable Object[] parts) {
        FieldCopier copier = FieldCopier.of(original.getClass());
        if (copier == null) {
            throw new NotCopyableException();
        }
        Object prototype = copier.copy(original);
        int[] linked = new int[parts.length];
        int count = 0;
        for (int i = 0; i < parts.length; i++) {
            if (parts[i] instanceof Step) {
                copier.set(prototype, i, null);
                parts[count] = parts[i];
                linked[count++] = i;
            }
        }
        ObjectCopier bean = new BeanRebuilder(copier, prototype, Arrays.copyOf(linked, count));
        InheritedFields inherited = copiesInheritedFields ? InheritedFields.of(original) : null;
        List<Field> data = inherited == null
                ? List.of()
                : inherited.withData(original).values().stream()
                        .filter(inherited::isSettable)
                        .toList();
        @Nullable Object[] all = Arrays.copyOf(parts, count + data.size());
        List<Field> mutable = new ArrayList<>();
        List<Field> immutable = new ArrayList<>();
        for (Field field : data) {
            Object part = visit(FieldLayout.get(field, original));
            if (part instanceof Step) {
                mutable.add(field);
                all[count++] = part;
            } else {
                immutable.add(field);
            }
        }
        define(
                step,
                data.isEmpty() ? bean : new InheritedFieldCopier(bean, original, immutable, mutable),
                Arrays.copyOf(all, count));
    }

    private static final class BeanRebuilder implements ObjectCopier {
        private final FieldCopier copier;

        /** Holds the primitive and immutable fields. */
        private final Object prototype;

        private final int[] linkedFields;

        BeanRebuilder(FieldCopier copier, Object prototype, int[] linkedFields) {
            this.copier = copier;
            this.prototype = prototype;
            this.linkedFields = linkedFields;
        }

        @Override
        public Object allocate() {
            return copier.copy(prototype);
        }

        @Override
        public Object complete(@Nullable Object allocated, @Nullable Object[] parts) {
            Object bean = requireNonNull(allocated);
            for (int i = 0; i < linkedFields.length; i++) {
                copier.set(bean, linkedFields[i], parts[i]);
            }
            return bean;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // identity is intended
        public boolean holds(Object copy, @Nullable Object[] parts) {
            List<Field> fields = FieldLayout.of(copy.getClass()).serialized();
            for (int i = 0, link = 0; i < fields.size(); i++) {
                Field field = fields.get(i);
                boolean isLinked = link < linkedFields.length && linkedFields[link] == i;
                Object expected = isLinked ? parts[link++] : FieldLayout.get(field, prototype);
                Object actual = FieldLayout.get(field, copy);
                if (field.getType().isPrimitive() ? !Objects.equals(expected, actual) : expected != actual) {
                    return false;
                }
            }
            return true;
        }
    }
}
