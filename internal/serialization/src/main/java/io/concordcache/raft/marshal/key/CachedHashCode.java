package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.GraphComparison;
import io.concordcache.raft.marshal.inspect.HibernateObjects;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import io.concordcache.raft.marshal.inspect.SerialAccess;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.Currency;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a key's serialized hash code with a placeholder if it differs between JVMs, as that of an enum does, and computes it again on reading.
 * The field must have "hash" in its name, and hold the usual polynomial over the other fields. All other keys keep their bytes.
 */
final class CachedHashCode {
    /** The placeholder is this plus the index of the formula. Both are part of the stored format. */
    private static final int PLACEHOLDER = 0xC0CA5E00;

    /** Those of the JDK, IDEs, Kotlin, Lombok and Commons Lang. */
    private static final List<Formula> FORMULAS = List.of(
            new Formula(0, 31),
            new Formula(1, 31),
            new Formula(7, 31),
            new Formula(17, 31),
            new Formula(1, 59),
            new Formula(17, 37));

    private static final ClassValue<List<Field>> CANDIDATES = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            FieldLayout layout = FieldLayout.of(type);
            return layout.isOpaque() || layout.hasReadResolve() || type.isRecord()
                    ? List.of()
                    : layout.serialized().stream()
                            .filter(field -> field.getType() == int.class || field.getType() == Integer.class)
                            .filter(field ->
                                    field.getName().toLowerCase(Locale.ROOT).contains("hash"))
                            .toList();
        }
    };

    private record Formula(int seed, int factor) {
        int apply(Object owner, Field cache) {
            int hash = seed;
            for (Field field : FieldLayout.of(owner.getClass()).serialized()) {
                if (!field.equals(cache)) {
                    // The hash of a one-element array is 31 plus the deep hash of the element.
                    hash = factor * hash + Arrays.deepHashCode(new Object[] {FieldLayout.get(field, owner)}) - 31;
                }
            }
            return hash;
        }
    }

    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    private CachedHashCode() {}

    private static List<Field> candidates(Object part) {
        Class<?> type = part.getClass();
        return type.isArray() || JdkClassAllowList.isJdk(type) ? List.of() : CANDIDATES.get(type);
    }

    /** Returns the object to write: a copy without the hash code, or the argument. */
    static Object remove(Object part) {
        for (Field field : candidates(part)) {
            try {
                int formula = new CachedHashCode().hasUnstableField(part) ? formulaOf(part, field) : -1;
                if (formula >= 0) {
                    Object unset = FieldCopier.copyWithout(part, List.of(field));
                    boolean isLazy =
                            !Modifier.isFinal(field.getModifiers()) && unset != null && hasHash(unset, part.hashCode());
                    return Objects.requireNonNullElse(
                            isLazy
                                    ? FieldCopier.copyWithout(part, List.of(field))
                                    : with(part, field, PLACEHOLDER + formula),
                            part);
                }
            } catch (RuntimeException | StackOverflowError e) {
                return part; // a field cannot be hashed, so the key does not use such a formula
            }
        }
        return part;
    }

    /** Reverses {@link #remove}. */
    static Object restore(Object part) {
        for (Field field : candidates(part)) {
            if (FieldLayout.get(field, part) instanceof Integer stored
                    && stored >= PLACEHOLDER
                    && stored < PLACEHOLDER + FORMULAS.size()
                    && new CachedHashCode().hasUnstableField(part)) {
                int hash = FORMULAS.get(stored - PLACEHOLDER).apply(part, field);
                if (!SerialAccess.isSettable(field)) {
                    return Objects.requireNonNullElse(with(part, field, hash), part);
                }
                SerialAccess.set(field, part, hash);
            }
        }
        return part;
    }

    /** Returns the index of the formula, or -1. */
    private static int formulaOf(Object owner, Field cache) {
        for (int i = 0; i < FORMULAS.size(); i++) {
            if (FieldLayout.get(cache, owner) instanceof Integer hash
                    && hash == FORMULAS.get(i).apply(owner, cache)) {
                return i;
            }
        }
        return -1;
    }

    private boolean hasUnstableField(Object owner) {
        return FieldLayout.of(owner.getClass()).serialized().stream()
                .anyMatch(field -> isUnstable(FieldLayout.get(field, owner)));
    }

    private boolean isUnstable(@Nullable Object part) {
        if (part instanceof Enum || part instanceof Class || part instanceof Currency) {
            return true;
        } else if (part == null || ImmutableTypes.isLeaf(part) || HibernateObjects.isLazy(part) || !visited.add(part)) {
            return false;
        }
        boolean isUnstable = hasUnstableContent(part);
        if (isUnstable) {
            visited.remove(part); // its present holder may not hash it
        }
        return isUnstable;
    }

    private boolean hasUnstableContent(Object part) {
        Class<?> type = part.getClass();
        List<@Nullable Object> elements = GraphComparison.elements(part);
        if (elements != null) {
            return elements.stream().anyMatch(this::isUnstable);
        } else if (type.isArray() || JdkClassAllowList.isJdk(type)) {
            return false;
        } else if (KeyComparison.comparesIdentity(type)) {
            return FieldLayout.of(type).hasReadResolve(); // a singleton
        }
        return FieldLayout.of(type).serialized().stream()
                .anyMatch(field -> isUnstable(FieldLayout.get(field, part))
                        && (candidates(part).stream().anyMatch(cache -> formulaOf(part, cache) >= 0)
                                || hashes(part, field)));
    }

    /** Returns whether the owner's hash code includes that of the field, rather than nothing or an enum's name. */
    private static boolean hashes(Object owner, Field field) {
        if (owner instanceof Record) { // the generated method is final
            return Arrays.stream(owner.getClass().getDeclaredMethods())
                    .anyMatch(method -> method.getName().equals("hashCode") && Modifier.isFinal(method.getModifiers()));
        }
        Object value = Objects.requireNonNull(FieldLayout.get(field, owner));
        Object other = otherConstant(value);
        Object changed = with(owner, field, other);
        if (changed == null || other == null) {
            return changed != null && !hasHash(changed, owner.hashCode());
        }
        int difference = owner.hashCode() - changed.hashCode();
        int fields = FieldLayout.of(owner.getClass()).all().size();
        return FORMULAS.stream()
                .anyMatch(
                        formula -> IntStream.iterate(value.hashCode() - other.hashCode(), term -> term * formula.factor)
                                .limit(fields + 1L)
                                .anyMatch(term -> term == difference));
    }

    private static @Nullable Object otherConstant(Object value) {
        Object[] choices = {};
        if (value instanceof Enum<?> constant) {
            choices = constant.getDeclaringClass().getEnumConstants();
        } else if (value instanceof Class) {
            choices = new Object[] {Object.class, String.class};
        } else if (value instanceof Currency) {
            choices = new Object[] {Currency.getInstance("EUR"), Currency.getInstance("USD")};
        }
        return Arrays.stream(choices)
                .filter(choice -> !choice.equals(value))
                .findFirst()
                .orElse(null);
    }

    private static boolean hasHash(Object changed, int hash) {
        try {
            return changed.hashCode() == hash;
        } catch (RuntimeException e) {
            return false; // it needs the field that was cleared
        }
    }

    private static @Nullable Object with(Object owner, Field field, @Nullable Object value) {
        Map<Field, @Nullable Object> change = new HashMap<>();
        change.put(field, value);
        return FieldCopier.copyWith(owner, change);
    }
}
