package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.GraphLimits;
import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.IsolatedCall;
import io.concordcache.raft.marshal.StableKeyTypes;
import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.EqualsProbe;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.GraphComparison;
import io.concordcache.raft.marshal.inspect.HibernateObjects;
import io.concordcache.raft.marshal.inspect.IterationOrder;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/**
 * Determines why a key is not equal to its stored copy: either a part lost state, or a part merely uses identity
 * equality, as arrays and classes without {@code equals} do. Such parts are compared by content. The finding is the
 * innermost application object that differs.
 */
public final class KeyComparison extends GraphComparison<Object> {
    private static final int MAX_STEPS = GraphLimits.REFERENCES;

    private static final ClassValue<Boolean> COMPARES_IDENTITY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("equals", Object.class).getDeclaringClass() == Object.class;
            } catch (NoSuchMethodException | LinkageError e) {
                return false;
            }
        }
    };

    private final boolean holdsUrl;
    private final boolean comparesOrder;
    private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());

    /** Maps each part to the copy found to have the same content. */
    private final IdentityHashMap<Object, Object> matched = new IdentityHashMap<>();

    private int steps;

    private KeyComparison(boolean holdsUrl, boolean comparesOrder) {
        this.comparesOrder = comparesOrder;
        this.holdsUrl = holdsUrl;
    }

    /**
     * Returns the part of a key that lost state, or null if none did.
     *
     * @param holdsUrl if true, everything is compared by content, since {@code equals} would query DNS
     */
    static @Nullable Object findLoss(Object key, Object copy, boolean holdsUrl) {
        return findLoss(key, copy, new KeyComparison(holdsUrl, true));
    }

    /** Like {@code findLoss}, but ignores the order of sets and maps in classes without {@code equals}. */
    static @Nullable Object findLossExceptOrder(Object key, Object copy, boolean holdsUrl) {
        return findLoss(key, copy, new KeyComparison(holdsUrl, false));
    }

    private static @Nullable Object findLoss(Object key, Object copy, KeyComparison comparison) {
        try {
            return comparison.compare(key, copy) == Result.DIFFERENT
                    ? Objects.requireNonNullElse(comparison.finding, key)
                    : null;
        } catch (RuntimeException | StackOverflowError e) {
            return key; // an application collection cannot be iterated
        }
    }

    /** Returns whether the class uses identity equality. Stores no ClassValue on JDK classes. */
    public static boolean comparesIdentity(Class<?> type) {
        return type.isArray() || (!JdkClassAllowList.isJdk(type) && COMPARES_IDENTITY.get(type));
    }

    @SuppressWarnings("ReferenceEquality") // identity is intended
    @Override
    protected Result compare(@Nullable Object part, @Nullable Object copy) {
        if (part == null || copy == null || ++steps > MAX_STEPS) {
            return part == null && copy == null ? Result.EQUAL : Result.DIFFERENT;
        }
        if (holdsUrl && ImmutableTypes.isLeaf(part)) {
            return part.toString().equals(copy.toString()) ? Result.EQUAL : Result.DIFFERENT;
        }
        if (path.contains(part) || matched.get(part) == copy) {
            return Result.SAME_CONTENT;
        } else if (HibernateObjects.isLazy(part)) {
            return Result.SAME_CONTENT.and(compareLoaded(part, copy));
        } else if (!holdsUrl && EqualsProbe.areEqual(part, copy)) {
            return Result.EQUAL;
        }
        path.add(part);
        Result result = compareContent(part, copy);
        path.remove(part);
        if (result == Result.EQUAL) {
            result = holdsUrl || COMPARES_IDENTITY.get(part.getClass()) ? Result.SAME_CONTENT : Result.DIFFERENT;
        }
        if (result == Result.SAME_CONTENT) {
            matched.put(part, copy);
        }
        if (result == Result.DIFFERENT && finding == null && !isJdkOrArray(part)) {
            finding = part;
        }
        return result;
    }

    /**
     * Compares the loaded state of a lazy object; unloaded state is stored as its id. Hibernate's own fields and
     * {@code equals} are not meaningful here.
     */
    private Result compareLoaded(Object lazy, Object copy) {
        if (HibernateObjects.isLazy(copy) && !HibernateObjects.isLoadedCollection(copy)) {
            return Result.SAME_CONTENT; // equals may have loaded the original since it was written
        }
        Object entity = HibernateObjects.loadedEntity(lazy);
        if (entity != null) {
            return compare(entity, copy);
        }
        List<@Nullable Object> elements = HibernateObjects.isLoadedCollection(lazy) ? elements(lazy) : null;
        List<@Nullable Object> copies = elements == null ? null : elements(copy);
        if (elements == null || copies == null) {
            return Result.SAME_CONTENT;
        }
        path.add(lazy);
        Result result = compareElements(lazy, elements, copies);
        path.remove(lazy);
        return result;
    }

    private Result compareElements(Object part, List<@Nullable Object> elements, List<@Nullable Object> copies) {
        return part instanceof Set || part instanceof Map || isViewWithoutOrder(part)
                ? compareUnordered(elements, copies)
                : compareInOrder(elements, copies);
    }

    private static boolean isViewWithoutOrder(Object part) {
        return isJdkOrArray(part)
                && part instanceof Collection<?> view
                && view.spliterator().hasCharacteristics(Spliterator.DISTINCT)
                && !view.spliterator().hasCharacteristics(Spliterator.IMMUTABLE) // CopyOnWriteArraySet has an order
                && !IterationOrder.isDefined(view);
    }

    private static boolean isJdkOrArray(Object part) {
        return part.getClass().isArray() || JdkClassAllowList.isJdk(part.getClass());
    }

    private Result compareContent(Object part, Object copy) {
        List<@Nullable Object> elements = elements(part);
        List<@Nullable Object> copies = elements(copy);
        if (elements != null && copies != null) {
            Result ofElements = compareElements(part, elements, copies);
            return isJdkOrArray(part) || part.getClass() != copy.getClass()
                    ? ofElements
                    : ofElements.and(compareFields(
                            part, copy, FieldLayout.of(part.getClass()).serialized()));
        } else if (part.getClass() != copy.getClass()) {
            return Result.DIFFERENT;
        } else if (isJdkOrArray(part)) {
            return Result.EQUAL; // JDK values serialize all their state
        }
        FieldLayout layout = FieldLayout.of(part.getClass());
        Result result = compareFields(part, copy, layout.serialized());
        if (result == Result.SAME_CONTENT && !isExplainedByIdentity(part, copy)) {
            return Result.DIFFERENT;
        }
        if (result != Result.DIFFERENT && comparesIdentity(part.getClass())) {
            boolean isPreserved = (compareFields(part, copy, layout.transients()) != Result.DIFFERENT
                            || areTransientsMemoized(part, copy))
                    && layout.all().stream()
                            .allMatch(field -> !comparesOrder
                                    || isOrderDetermined(FieldLayout.get(field, part), FieldLayout.get(field, copy)));
            return isPreserved ? Result.SAME_CONTENT : Result.DIFFERENT;
        }
        boolean ignoresTransients = layout.transients().isEmpty()
                || EqualsProbe.areEqual(part, FieldCopier.copyWithout(part, layout.transients()));
        return ignoresTransients ? result : result.and(compareFields(part, copy, layout.transients()));
    }

    /**
     * Returns whether the transient fields only hold what {@code toString} and {@code hashCode} compute from stored
     * fields. Any other value may affect the cached result: a trace id cannot be distinguished from a tenant.
     */
    private static boolean areTransientsMemoized(Object part, Object copy) {
        List<Field> lost = FieldLayout.of(part.getClass()).transients().stream()
                .filter(field -> !haveEqual(field, part, copy))
                .toList();
        Object fresh = FieldCopier.copyWithout(copy, lost);
        Object unset = FieldCopier.copyWithout(copy, lost);
        // The copy may be the one that has memoized, as when a set hashed it.
        return fresh != null
                && unset != null
                && lost.stream().noneMatch(field -> Modifier.isFinal(field.getModifiers()))
                && IsolatedCall.withoutThreadLocals(() -> fresh.toString() + fresh.hashCode()) != null
                && lost.stream()
                        .allMatch(field -> haveEqual(field, part, fresh)
                                || (haveEqual(field, part, unset) && haveEqual(field, copy, fresh)));
    }

    private static boolean haveEqual(Field field, Object one, Object other) {
        return Objects.equals(FieldLayout.get(field, one), FieldLayout.get(field, other));
    }

    /**
     * Returns whether the bytes determine the order of the sets and maps in a field. Without {@code equals}, nothing
     * states that the order is irrelevant. Of all orders with the same bytes only one is accepted: that of the stored
     * copy if it has one, otherwise the natural order.
     *
     * @param copy null if unknown
     */
    private boolean isOrderDetermined(@Nullable Object part, @Nullable Object copy) {
        List<@Nullable Object> elements = part == null || HibernateObjects.isLazy(part) ? null : elements(part);
        if (elements == null) {
            return true;
        } else if (part instanceof Map<?, ?> map) {
            Map<?, ?> copies = copy instanceof Map<?, ?> known ? known : new HashMap<>();
            return isOrderDetermined(map.keySet(), copies.keySet())
                    && map.entrySet().stream()
                            .allMatch(entry -> isOrderDetermined(entry.getValue(), copies.get(entry.getKey())));
        } else if (part instanceof Set<?> set) {
            return hasAcceptedOrder(set, copy) && set.stream().allMatch(element -> isOrderDetermined(element, null));
        }
        List<@Nullable Object> copies = copy == null ? null : elements(copy);
        for (int i = 0; i < elements.size(); i++) {
            if (!isOrderDetermined(elements.get(i), copies == null ? null : copies.get(i))) {
                return false;
            }
        }
        return true;
    }

    private boolean hasAcceptedOrder(Set<?> set, @Nullable Object copy) {
        if (!IterationOrder.isDefined(set)) {
            return true;
        } else if (copy instanceof Set<?> copies && IterationOrder.isDefined(copies)) {
            return compareInOrder(new ArrayList<>(set), new ArrayList<>(copies)) != Result.DIFFERENT;
        }
        return !IterationOrder.hasComparator(set) && IterationOrder.isAscending(set);
    }

    /** Returns whether {@code equals} holds after the copy's unequal fields are replaced with the original's. */
    private boolean isExplainedByIdentity(Object part, Object copy) {
        FieldLayout layout = FieldLayout.of(part.getClass());
        if (holdsUrl || layout.isOpaque() || COMPARES_IDENTITY.get(part.getClass())) {
            return true;
        }
        Map<Field, @Nullable Object> originals = new HashMap<>();
        for (Field field : layout.serialized()) {
            Object value = FieldLayout.get(field, part);
            if (value != null
                    && (HibernateObjects.isLazy(value) || !EqualsProbe.areEqual(value, FieldLayout.get(field, copy)))) {
                originals.put(field, value);
            }
        }
        Object patched = FieldCopier.copyWith(copy, originals);
        return part instanceof Record || EqualsProbe.areEqual(part, patched);
    }

    private Result compareFields(Object part, Object copy, List<Field> fields) {
        Result result = Result.EQUAL;
        for (int i = 0; result != Result.DIFFERENT && i < fields.size(); i++) {
            Field field = fields.get(i);
            result = result.and(compare(FieldLayout.get(field, part), FieldLayout.get(field, copy)));
        }
        return result;
    }

    private Result compareUnordered(List<@Nullable Object> elements, List<@Nullable Object> copies) {
        Candidates candidates = new Candidates();
        copies.forEach(candidates::add);
        Result result = elements.size() == copies.size() ? Result.EQUAL : Result.DIFFERENT;
        for (int i = 0; result != Result.DIFFERENT && i < elements.size(); i++) {
            Object element = elements.get(i);
            List<@Nullable Object> likely = candidates.like(element);
            Object findingBefore = finding;
            Result match = removeMatch(element, likely);
            if (match == Result.DIFFERENT) {
                finding = findingBefore;
                match = removeMatch(element, new ArrayList<>(copies)); // a hook may have changed the fields
            }
            result = result.and(match);
        }
        return result;
    }

    /** Hashes the strings and numbers that an object holds directly. Runs no application code. */
    @Override
    protected int shallowHash(@Nullable Object part) {
        Object loaded = part != null && HibernateObjects.isLazy(part) ? HibernateObjects.loadedEntity(part) : part;
        if (loaded == null || isJdkOrArray(loaded)) {
            return loaded instanceof Map.Entry<?, ?> entry ? shallowHash(entry.getKey()) : leafHash(loaded);
        }
        int hash = 0;
        for (Field field : FieldLayout.of(loaded.getClass()).serialized()) {
            hash = 31 * hash + leafHash(FieldLayout.get(field, loaded));
        }
        return hash;
    }

    private static int leafHash(@Nullable Object value) {
        return value != null && StableKeyTypes.equalsAsStored(value.getClass()) ? value.hashCode() : 0;
    }
}
