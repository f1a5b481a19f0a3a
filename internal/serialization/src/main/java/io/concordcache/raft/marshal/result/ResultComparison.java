package io.concordcache.raft.marshal.result;

import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.LibraryClassAllowList;
import io.concordcache.raft.marshal.copy.JsonTrees;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.GraphComparison;
import io.concordcache.raft.marshal.inspect.HibernateObjects;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.EventObject;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Finds a field in which the decoded copy of a method's result differs from the result. All fields of the application's classes count, unless the copy
 * {@linkplain LazyAccessors computes them on demand}. Collections count by their elements, and the JDK and {@linkplain LibraryClassAllowList known
 * libraries} are trusted to restore their own state. The finding describes the loss and its remedy. Each instance handles one result.
 */
final class ResultComparison extends GraphComparison<String> {
    /** Its lazy collections load when they are iterated. */
    private static final String ECLIPSELINK = "org.eclipse.persistence.";

    private static final ClassValue<Boolean> IS_LIBRARY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return LibraryClassAllowList.contains(type)
                    || (type.getName().startsWith("kotlin.")
                            && FieldLayout.of(type).hasWriteReplace());
        }
    };

    /** Maps each original to the copy that it matches or is being compared with. */
    private final IdentityHashMap<Object, Object> paired = new IdentityHashMap<>();

    /** Returns null if the copy has all data. Changes the copy, which must not be used afterwards. */
    @Nullable
    String findLoss(Object result, Object copy) {
        if (compare(result, copy) != Result.DIFFERENT) {
            return null;
        }
        return Objects.requireNonNullElse(finding, "a hit would differ from a result of " + result.getClass());
    }

    /** Returns the enum constants and the objects with fields that the copy consists of. */
    Collection<Object> copies() {
        return paired.values();
    }

    /** Returns whether a part of the result has transient fields, but was not reached. */
    boolean hasSkipped(Object part) {
        Class<?> type = part.getClass();
        return !paired.containsKey(part)
                && hasOwnFields(type)
                && !IS_LIBRARY.get(type)
                && !type.getName().startsWith(ECLIPSELINK)
                && !FieldLayout.of(type).hasReadResolve()
                && FieldLayout.of(type).hasTransientData();
    }

    private static boolean hasOwnFields(Class<?> type) {
        return !type.isArray() && !JdkClassAllowList.isJdk(type);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // identity is intended
    protected Result compare(@Nullable Object part, @Nullable Object copy) {
        if (part == null || copy == null) {
            return equalIf(part == copy || Optional.empty().equals(copy)); // JSON has only one kind of absence
        } else if (part == copy) {
            paired.put(part, copy);
            return Result.EQUAL;
        } else if (ImmutableTypes.isLeaf(part)) {
            return equalIf(part.getClass() == copy.getClass() && part.toString().equals(copy.toString()));
        } else if (part.getClass().getName().startsWith(ECLIPSELINK)) {
            return Result.EQUAL;
        } else if (HibernateObjects.isLazy(part) && !HibernateObjects.isLoadedCollection(part)) {
            Object entity = HibernateObjects.loadedEntity(part);
            return entity == null ? Result.EQUAL : compare(entity, copy);
        } else if (paired.put(part, copy) == copy) {
            return Result.EQUAL;
        }
        Result result = JsonTrees.isNode(part.getClass()) ? compareTrees(part, copy) : compareObjects(part, copy);
        if (result == Result.DIFFERENT) {
            paired.remove(part);
        }
        return result;
    }

    private Result compareTrees(Object tree, Object copy) {
        String difference = JsonTrees.findDifference(tree, copy, "");
        if (difference != null) {
            finding = "a hit would change " + difference + ". Return a class with typed fields, or a Map";
        }
        return equalIf(difference == null);
    }

    private Result compareObjects(Object part, Object copy) {
        Class<?> type = part.getClass();
        List<@Nullable Object> content = contentOf(part);
        if (content != null) {
            List<@Nullable Object> copies = contentOf(copy);
            boolean isUnordered = part instanceof Map
                    || (part instanceof Collection && !(part instanceof List))
                    || KeyLookups.isTableOfVavr(part);
            if (copies == null
                    || (isUnordered ? compareUnordered(content, copies) : compareInOrder(content, copies))
                            == Result.DIFFERENT) {
                return Result.DIFFERENT;
            }
            if (KeyLookups.hasMisplacedKey(copy)) {
                finding = "a hit would not find a key of its " + type.getName()
                        + ", because the key is part of a cycle. Use a HashSet or HashMap, and do not copy it in readObject or in a record's constructor";
                return Result.DIFFERENT;
            }
        }
        if (!hasOwnFields(type)) {
            return equalIf(content != null || isSameJdkValue(part, copy));
        }
        FieldLayout layout = FieldLayout.of(type);
        if (type != copy.getClass()) {
            return equalIf(content != null || layout.hasWriteReplace() || type.isHidden());
        }
        if (IS_LIBRARY.get(type)) {
            return content != null ? Result.EQUAL : compareLibraryFields(layout, part, copy);
        }
        Field unreadable = layout.inaccessibleTransient();
        if (unreadable != null) {
            finding = "a hit may lack " + describe(unreadable, part)
                    + ". Open its package to the module io.concordcache.raft";
            return Result.DIFFERENT;
        }
        if (HibernateObjects.hasUnloadedAttributes(part)) {
            finding =
                    "a hit would have null in the lazy attributes of " + type.getName() + ". Fetch them in the method";
            return Result.DIFFERENT;
        }
        for (Field field : layout.all()) {
            if (!FieldLayout.isBookkeeping(field) && !keeps(field, part, copy)) {
                finding =
                        finding != null ? finding : "a hit would lose " + describe(field, part) + ". " + remedy(field);
                return Result.DIFFERENT;
            }
        }
        return Result.EQUAL;
    }

    /** Returns what an object holds other than in accessible fields; null if nothing. */
    private static @Nullable List<@Nullable Object> contentOf(Object part) {
        return switch (part) {
            case Throwable failure -> Arrays.asList(failure.getCause(), failure.getSuppressed());
            case AtomicReference<?> reference -> Collections.singletonList(reference.get());
            case EventObject event -> Collections.singletonList(event.getSource());
            case Iterable<?> table
            when KeyLookups.isTableOfVavr(table) -> {
                List<@Nullable Object> elements = new ArrayList<>();
                table.forEach(elements::add);
                yield elements;
            }
            default -> elements(part);
        };
    }

    /** Other objects of the JDK are locks, formats and the like, or are restored by serialization. */
    @SuppressWarnings({"JavaUtilDate", "UndefinedEquals"}) // applications use Date
    private static boolean isSameJdkValue(Object part, Object copy) {
        if (part instanceof Date date) {
            return copy instanceof Date other && date.getTime() == other.getTime();
        } else if (part instanceof Calendar calendar) {
            return copy instanceof Calendar other && calendar.compareTo(other) == 0;
        } else if (part.getClass().isArray() || part instanceof BitSet) {
            return Objects.deepEquals(part, copy);
        } else if (part instanceof Number || part instanceof CharSequence || part instanceof AtomicBoolean) {
            return part.toString().equals(copy.toString());
        }
        return part.getClass() == copy.getClass() || part instanceof Serializable;
    }

    /** A class that writes itself may rebuild its fields in any way, so only the collections in them are compared. */
    private Result compareLibraryFields(FieldLayout layout, Object part, Object copy) {
        for (Field field : layout.all()) {
            Object held = FieldLayout.get(field, part);
            Object other = FieldLayout.get(field, copy);
            boolean counts = layout.hasWriteHook()
                    ? (held instanceof Collection || held instanceof Map) && other != null
                    : !Modifier.isTransient(field.getModifiers());
            if (counts && compare(held, other) == Result.DIFFERENT && finding != null) {
                return Result.DIFFERENT;
            }
        }
        return Result.EQUAL;
    }

    private boolean keeps(Field field, Object owner, Object copy) {
        Object held = FieldLayout.get(field, owner);
        Object restored = FieldLayout.get(field, copy);
        if (compare(held, restored) != Result.DIFFERENT) {
            return true;
        }
        // A finding means that the field itself has survived, and that the loss is within its object.
        Object recomputed = finding == null ? LazyAccessors.recompute(field, copy) : null;
        if (recomputed == null) {
            return false;
        }
        Object expected = Objects.equals(LazyAccessors.emptyValue(field), held) ? restored : held;
        boolean isDerived = compare(expected, FieldLayout.get(field, recomputed)) != Result.DIFFERENT;
        finding = null;
        return isDerived;
    }

    private static String describe(Field field, Object owner) {
        return "the field " + field.getName() + " of " + owner.getClass().getName();
    }

    private static String remedy(Field field) {
        return Modifier.isTransient(field.getModifiers())
                ? "Remove the modifier transient, or compute the field in its getter or in readObject"
                : "Let the class's annotations, constructor and serialization methods restore the field unchanged";
    }

    /** Goes backwards, as {@link #removeMatch} does, so that elements in the same order match at once. */
    private Result compareUnordered(List<@Nullable Object> elements, List<@Nullable Object> copies) {
        if (elements.size() != copies.size()) {
            return Result.DIFFERENT;
        }
        Candidates candidates = new Candidates();
        copies.forEach(candidates::add);
        for (int i = elements.size() - 1; i >= 0; i--) {
            Object element = elements.get(i);
            List<@Nullable Object> alike = candidates.like(element);
            if (removeMatch(element, alike.isEmpty() ? new ArrayList<>(copies) : alike) == Result.DIFFERENT) {
                return Result.DIFFERENT;
            }
        }
        return Result.EQUAL;
    }

    /** Calls no method of the application, which might load a lazy association. */
    @Override
    protected int shallowHash(@Nullable Object part) {
        if (part == null) {
            return 0;
        } else if (part instanceof Map.Entry<?, ?> entry) {
            return shallowHash(entry.getKey());
        } else if (ImmutableTypes.isLeaf(part)) {
            return part.toString().hashCode();
        } else if (!hasOwnFields(part.getClass()) || part instanceof Collection || part instanceof Map) {
            return 0;
        } else if (HibernateObjects.isLazy(part)) {
            return shallowHash(HibernateObjects.loadedEntity(part));
        }
        int hash = 0;
        for (Field field : FieldLayout.of(part.getClass()).all()) {
            Object held = Modifier.isTransient(field.getModifiers()) ? null : FieldLayout.get(field, part);
            hash = 31 * hash + (held != null && ImmutableTypes.isLeaf(held) ? shallowHash(held) : 0);
        }
        return hash;
    }

    private static Result equalIf(boolean isEqual) {
        return isEqual ? Result.EQUAL : Result.DIFFERENT;
    }
}
