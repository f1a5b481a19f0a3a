package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.LibraryClassAllowList;
import io.concordcache.raft.marshal.copy.JdkContainers.Content;
import io.concordcache.raft.marshal.copy.JdkContainers.Kind;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the fields and elements of a value's mutable objects, to tell without serializing that nobody has edited it. For a deeply immutable
 * value it remembers nothing. It follows the rules of {@link TemplateCompiler}, except that an unmodifiable view is mutable: the application may
 * hold its backing collection. Not thread-safe.
 */
public final class EditDetector {
    /** The detector of a value that cannot change. */
    public static final EditDetector IMMUTABLE = new EditDetector(List.of());

    /** Hibernate sets final fields too, such as a generated {@code val} in Kotlin. It needs a constructor without parameters. */
    private static final ClassValue<Boolean> IS_SET_BY_REFLECTION = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return !type.isRecord()
                    && Stream.of(type.getDeclaredConstructors()).anyMatch(each -> each.getParameterCount() == 0);
        }
    };

    /** The earlier state of one object, without that of its parts. */
    private interface State {
        boolean isCurrent();
    }

    private final State[] states;

    private EditDetector(List<State> states) {
        this.states = states.toArray(new State[0]);
    }

    /**
     * Records the present state. Returns null if only serialization can show an edit.
     *
     * @param maxObjects bounds the work for a value with references that are not stored, such as an ignored JSON property
     */
    public static @Nullable EditDetector of(Object value, long maxObjects) {
        Recorder recorder = new Recorder();
        try {
            return recorder.recordGraph(value, maxObjects) ? new EditDetector(recorder.states) : null;
        } catch (RuntimeException | LinkageError e) {
            return null; // a missing class, or a change by another thread
        }
    }

    /** Returns whether all objects are as they were. If not, the value may still be serialized as it was. */
    public boolean isUntouched() {
        try {
            for (State state : states) {
                if (!state.isCurrent()) {
                    return false;
                }
            }
            return true;
        } catch (RuntimeException e) {
            return false; // a change by another thread
        }
    }

    @SuppressWarnings("ReferenceEquality") // each part has its own state
    private static boolean hasElements(Object container, @Nullable Object[] before) {
        @Nullable Object[] now = container instanceof Object[] array ? array : JdkContainers.elements(container);
        boolean isSame = now.length == before.length;
        for (int i = 0; isSame && i < now.length; i++) {
            isSame = now[i] == before[i];
        }
        return isSame;
    }

    @SuppressWarnings("ReferenceEquality") // each part has its own state
    private static boolean hasFields(Object owner, List<Field> fields, @Nullable Object[] before) {
        for (int i = 0; i < before.length; i++) {
            Field field = fields.get(i);
            Object now = FieldLayout.get(field, owner);
            if (now != before[i] && !(field.getType().isPrimitive() && Objects.equals(now, before[i]))) {
                return false;
            }
        }
        return true;
    }

    /** Walks one value. Its methods return false at an object whose state they cannot see. */
    private static final class Recorder {
        private final List<State> states = new ArrayList<>();
        private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        private final Deque<Object> pending = new ArrayDeque<>();
        private final List<Object> views = new ArrayList<>();

        boolean recordGraph(Object root, long maxObjects) {
            add(root);
            while (!pending.isEmpty()) {
                Object next = pending.remove();
                boolean isJdk = next.getClass().isArray() || JdkClassAllowList.isJdk(next.getClass());
                if (seen.size() > maxObjects || !(isJdk ? recordJdk(next) : recordOther(next))) {
                    return false;
                }
            }
            // What serialization reveals of a view may be a copy. Views come last, since none may load a lazy
            // collection.
            views.forEach(view -> recordElements(view, JdkContainers.elements(view)));
            return true;
        }

        private void add(@Nullable Object part) {
            if (part != null
                    && !ImmutableTypes.isLeaf(part)
                    && !ImmutableTypes.contains(part.getClass())
                    && seen.add(part)) {
                pending.add(part);
            }
        }

        private void addAll(@Nullable Object[] parts) {
            for (Object part : parts) {
                add(part);
            }
        }

        private boolean recordJdk(Object object) {
            Content content = JdkContainers.contentOf(object);
            if (content == null) {
                UnaryOperator<Object> cloner = TemplateCompiler.cloner(object);
                if (cloner != null) {
                    Object before = cloner.apply(object);
                    states.add(() -> Objects.deepEquals(before, object));
                }
                return cloner != null;
            }
            add(content.comparator());
            addAll(content.parts());
            if (content.kind() == Kind.UNMODIFIABLE_VIEW) {
                views.add(object);
                return JdkClassAllowList.isJdk(
                        Objects.requireNonNull(content.parts()[0]).getClass());
            }
            if (content.kind() != Kind.IMMUTABLE) {
                recordElements(object, object instanceof List ? JdkContainers.elements(object) : content.parts());
            }
            return true;
        }

        private void recordElements(Object container, @Nullable Object[] elements) {
            states.add(() -> hasElements(container, elements));
        }

        private boolean recordOther(Object object) {
            FieldLayout layout = FieldLayout.of(object.getClass());
            if (layout.hasHooks() && LibraryClassAllowList.isImmutableCollection(object.getClass())) {
                addAll(TemplateCompiler.elementsAndComparator(object));
                return true;
            }
            if (layout.isOpaque() || (layout.hasWriteHook() && !layout.isFinal())) {
                return false;
            }
            List<Field> fields = layout.all();
            @Nullable Object[] parts = new Object[fields.size()];
            for (int i = 0; i < parts.length; i++) {
                Object part = FieldLayout.get(fields.get(i), object);
                // A hook or getter may store what a transient field refers to, but that may be a whole session.
                if (part != null
                        && Modifier.isTransient(fields.get(i).getModifiers())
                        && !ImmutableTypes.isLeaf(part)) {
                    return false;
                }
                parts[i] = part;
            }
            addAll(parts);
            if (!layout.isFinal() || IS_SET_BY_REFLECTION.get(object.getClass())) {
                states.add(() -> hasFields(object, fields, parts));
            }
            return true;
        }
    }
}
