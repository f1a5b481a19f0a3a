package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import io.concordcache.raft.marshal.inspect.ViewUnwrapper;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a walk through fields and elements shows about the way in which a value is serialized. Each instance describes one value. */
final class GraphProfile {
    /** Deeper values are rare, and must not overflow the stack here. */
    private static final int MAX_LEVELS = 100;

    /** The most levels within a JDK value, such as a {@code BigDecimal}. */
    private static final int LEAF_LEVELS = 8;

    /** The most levels between a record's {@link StoredForm} and a component. */
    private static final int STORED_RECORD_LEVELS = 5;

    private static final int IN_PROGRESS = -1;

    /** These write their comparator and their elements, in the order of iteration. */
    private static final Set<Class<?>> ORDERED = Set.copyOf(List.of(
            ArrayList.class,
            LinkedList.class,
            ArrayDeque.class,
            HashSet.class,
            LinkedHashSet.class,
            TreeSet.class,
            HashMap.class,
            LinkedHashMap.class,
            TreeMap.class,
            EnumMap.class,
            ConcurrentHashMap.class,
            List.of().getClass(),
            List.of(1).getClass(),
            Collections.emptyList().getClass(),
            Collections.emptySet().getClass(),
            Collections.emptyMap().getClass(),
            Collections.singletonList(1).getClass(),
            Collections.singleton(1).getClass(),
            Collections.singletonMap(1, 1).getClass()));

    /** These write their elements in another order. */
    private static final Set<Class<?>> UNORDERED = classesOf(Set.of(), Set.of(1), Map.of(), Map.of(1, 1));

    private static final Set<Class<?>> IMMUTABLE =
            classesOf(List.of(), List.of(1), Set.of(), Set.of(1), Map.of(), Map.of(1, 1), Optional.empty());

    private static final Set<Class<?>> VIEWS = classesOf(
            Arrays.asList(),
            Collections.unmodifiableCollection(new ArrayList<>()),
            Collections.unmodifiableList(new ArrayList<>()),
            Collections.unmodifiableSet(new HashSet<>()),
            Collections.unmodifiableSortedSet(new TreeSet<>()),
            Collections.unmodifiableMap(new HashMap<>()),
            Collections.unmodifiableSortedMap(new TreeMap<>()));

    private static final ClassValue<Field[]> WRITTEN_REFERENCES = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            return writtenReferences(type);
        }
    };

    /** The levels of each object, with all that it refers to. */
    private final IdentityHashMap<Object, Integer> heights = new IdentityHashMap<>();

    private final Set<Class<?>> classes = new HashSet<>();
    private final ViewUnwrapper views = new ViewUnwrapper();
    private int height;
    private int mutableParts;
    private boolean isComplete = true;
    private boolean hasCycle;
    private boolean isOrderKnown = true;
    private boolean mayFailOnRead;

    private GraphProfile() {}

    static GraphProfile of(Object root) {
        GraphProfile profile = new GraphProfile();
        try {
            profile.height = profile.visit(root, 1);
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            profile.isComplete = false; // a change by another thread, a small stack, or a missing class
        }
        return profile;
    }

    /** Returns whether serialization is sure to stay within the limit. In a cycle, the depth depends on where it is entered. */
    boolean isWithin(DepthLimit limit) {
        return isComplete && (isOrderKnown || !hasCycle) && height + LEAF_LEVELS <= limit.written();
    }

    /** Returns whether the value has no cycle, shared collection or serialization hook, only simple keys in its sets and maps, and only immutable records. */
    boolean isPlainData() {
        return isComplete && !hasCycle && !mayFailOnRead;
    }

    boolean mayBeCyclic() {
        return hasCycle || !isComplete;
    }

    /** Returns the application's classes in the value. */
    Set<Class<?>> classes() {
        return classes;
    }

    /** Returns the object's height. */
    private int visit(@Nullable Object object, int level) {
        if (object == null || object instanceof String || !isComplete) {
            return 0;
        }
        Class<?> type = object.getClass();
        boolean isJdk = JdkClassAllowList.isJdk(type);
        if (!isJdk) {
            classes.add(type);
        }
        if (!(object instanceof Record || ImmutableTypes.isLeaf(object) || IMMUTABLE.contains(type))) {
            mutableParts++;
        }
        // The reader may lack the class that one of these names.
        mayFailOnRead |= object instanceof Class || object instanceof EnumSet || object instanceof EnumMap;
        if (object instanceof Enum || (isJdk && hasNoParts(object))) {
            return 0;
        }
        if (level > MAX_LEVELS || heights.size() > GraphLimits.REFERENCES) {
            return giveUp();
        }
        if (!isJdk && !type.isArray() && WRITTEN_REFERENCES.get(type).length == 0) {
            return visitFields(object, level); // cheaper than remembering it
        }
        Integer known = heights.get(object);
        if (known != null) {
            hasCycle |= known == IN_PROGRESS;
            mayFailOnRead |= GraphExpansionLimit.elementsIn(object) > 0; // a reader counts each occurrence
            return Math.max(0, known);
        }
        heights.put(object, IN_PROGRESS);
        int own = isJdk || type.isArray() ? 1 + visitElements(object, level + 1) : visitFields(object, level + 1);
        heights.put(object, own);
        return own;
    }

    private static boolean hasNoParts(Object ofJdk) {
        return ImmutableTypes.isLeaf(ofJdk)
                || ofJdk instanceof Date
                || ofJdk instanceof EnumSet
                || ofJdk instanceof BitSet
                || (ofJdk.getClass().isArray() && !(ofJdk instanceof Object[]));
    }

    private int giveUp() {
        isComplete = false;
        return 0;
    }

    private int visitFields(Object object, int level) {
        FieldLayout layout = FieldLayout.of(object.getClass());
        boolean isSerializable = object instanceof Serializable;
        if (layout.isOpaque() || layout.hasWriteHook() || !(isSerializable || object instanceof Record)) {
            return giveUp();
        }
        mayFailOnRead |= layout.hasHooks();
        int mutableBefore = mutableParts;
        int highest = 0;
        for (Field field : WRITTEN_REFERENCES.get(object.getClass())) {
            highest = Math.max(highest, visit(FieldLayout.get(field, object), level));
        }
        // Its constructor may reject a component that has been edited since.
        mayFailOnRead |= object instanceof Record && mutableParts > mutableBefore;
        return highest + (isSerializable ? 1 : STORED_RECORD_LEVELS);
    }

    private int visitElements(Object container, int level) {
        Class<?> type = container.getClass();
        if (container instanceof Object[] array) {
            return visitAll(Arrays.asList(array), level);
        } else if (container instanceof Optional<?> optional) {
            return visit(optional.orElse(null), level);
        } else if (VIEWS.contains(type)) {
            isOrderKnown &= container instanceof List;
            return visit(views.backingOf(container), level);
        } else if (UNORDERED.contains(type)) {
            isOrderKnown = false;
        } else if (!ORDERED.contains(type)) {
            return giveUp();
        }
        if (container instanceof Map<?, ?> map) {
            int highest = visitKey(map instanceof SortedMap<?, ?> sorted ? sorted.comparator() : null, level);
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                highest = Math.max(highest, Math.max(visitKey(entry.getKey(), level), visit(entry.getValue(), level)));
            }
            return highest;
        } else if (container instanceof Set<?> set) {
            int highest = visitKey(set instanceof SortedSet<?> sorted ? sorted.comparator() : null, level);
            for (Object element : set) {
                highest = Math.max(highest, visitKey(element, level));
            }
            return highest;
        }
        return visitAll((Collection<?>) container, level);
    }

    private int visitAll(Collection<?> elements, int level) {
        int highest = 0;
        for (Object element : elements) {
            highest = Math.max(highest, visit(element, level));
        }
        return highest;
    }

    /** A reader hashes or compares a key, possibly by fields that it does not have yet. */
    private int visitKey(@Nullable Object key, int level) {
        mayFailOnRead |= key != null && !ImmutableTypes.isLeaf(key) && !ImmutableTypes.contains(key.getClass());
        return visit(key, level);
    }

    /** Returns the fields that can lead to further objects, in the order of writing. */
    private static Field[] writtenReferences(Class<?> type) {
        Stream<Field> fields =
                FieldLayout.of(type).serialized().stream().filter(field -> !holdsOnlyLeaves(field.getType()));
        Comparator<Field> order = Comparator.comparingInt((Field field) -> superclassesOf(field.getDeclaringClass()))
                .thenComparing(Field::getName);
        return (Serializable.class.isAssignableFrom(type) ? fields.sorted(order) : fields).toArray(Field[]::new);
    }

    private static boolean holdsOnlyLeaves(Class<?> declared) {
        return JdkClassAllowList.isJdk(declared)
                && Modifier.isFinal(declared.getModifiers())
                && ImmutableTypes.contains(declared);
    }

    private static int superclassesOf(Class<?> type) {
        Class<?> parent = type.getSuperclass();
        return parent == null ? 0 : 1 + superclassesOf(parent);
    }

    private static Set<Class<?>> classesOf(Object... examples) {
        return Stream.of(examples).<Class<?>>map(Object::getClass).collect(Collectors.toUnmodifiableSet());
    }
}
