package io.concordcache.annotations.key;

import static io.concordcache.raft.marshal.inspect.EqualsProbe.replaced;

import io.concordcache.raft.marshal.inspect.Elements;
import io.concordcache.raft.marshal.inspect.EqualsProbe;
import io.concordcache.raft.marshal.inspect.IgnoredFields;
import io.concordcache.raft.marshal.inspect.IgnoredFields.Slot;
import io.concordcache.raft.marshal.inspect.ObjectShape;
import io.concordcache.raft.marshal.inspect.Variants;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reduces a bean to the state that its {@code equals} compares. Each instance handles one bean, which it never modifies.
 *
 * <p>It resets and normalizes the fields of a copy as long as that stays equal to the bean. The state determines the final copy, so beans with
 * the same state are equal. The converse cannot be proved, only tested: a bean is rejected if it also equals a copy with a similar state.
 */
public final class BeanReducer {
    /** Also ends cycles. */
    private static final int DEPTH = 16;

    /** Each element is tested in a copy of its container, so the cost is quadratic. */
    private static final int ELEMENTS = 256;

    /** Of plain values that are compared exactly, only this many are tested singly. */
    private static final int SAMPLED_ELEMENTS = 4;

    private static final int BYTES = 4096;

    /** A part of the final copy, and what stands for it in the state. */
    private record Reduced(Object value, Object state) {}

    private final Object bean;
    private final IgnoredFields probe;

    private BeanReducer(Object bean) {
        this.bean = bean;
        this.probe = new IgnoredFields(bean);
    }

    /** Returns the state, or throws an {@link IllegalArgumentException} that says why none identifies the bean. */
    public static BeanState reduce(Object bean) {
        ObjectShape shape = BeanShapes.of(bean.getClass());
        if (shape == null) {
            throw new IllegalArgumentException("the class has no equals method, or its fields cannot be read");
        }
        return (BeanState)
                new BeanReducer(bean).reduceBean(bean, part -> part, 0).state();
    }

    private boolean isEqual(Supplier<Object> copy) {
        return EqualsProbe.areMutuallyEqual(bean, copy);
    }

    private Reduced reducePart(Object part, Slot slot, int depth) {
        require(depth < DEPTH, "it is nested too deeply");
        if (BeanShapes.of(part.getClass()) != null) {
            return reduceBean(part, slot, depth);
        }
        require(!(part instanceof byte[] bytes && bytes.length > BYTES), "a byte array in it is too long");
        Elements elements = Elements.of(part);
        if (elements != null) {
            return reduceContainer(part, elements, slot, depth);
        }
        Object normal = Variants.normalForms(part).stream()
                .filter(form -> probe.fits(slot, form) && isHashedAsItIs(form, slot))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("equals converts a field before it compares it"));
        require(
                Variants.neighbors(normal).stream().noneMatch(other -> probe.fits(slot, other)),
                "equals compares only a part of a field");
        return new Reduced(normal, normal);
    }

    private Reduced reduceBean(Object part, Slot slot, int depth) {
        ObjectShape shape = probe.mostGeneralShape(part, slot, BeanShapes::of);
        if (shape == null) {
            throw new IllegalArgumentException("it is not equal to its copy, like a proxy or an entity without an id");
        }
        List<@Nullable Object> values = shape.read(part); // after equals has filled any lazy fields
        List<Integer> compared = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            int field = i;
            Object value = values.get(i);
            Object unset = shape.defaultValue(i);
            if (value == null || Objects.equals(unset, value)) {
                continue;
            }
            if (isEqual(() -> slot.with(shape.create(replaced(values, field, unset))))) {
                require(
                        probe.ignores(shape, values, field, slot),
                        "equals accepts a missing value in place of a field");
                values.set(i, unset);
            } else {
                compared.add(i);
            }
        }
        Map<String, Object> state = new LinkedHashMap<>();
        for (int field : compared) {
            String name = shape.name(field);
            Object value = Objects.requireNonNull(values.get(field));
            require(
                    !(value instanceof Integer hash
                            && name.toLowerCase(Locale.ROOT).contains("hash")
                            && hash == part.hashCode()),
                    "equals compares a stored hash code, which may differ between JVMs");
            Reduced reduced = reducePart(value, fieldSlot(shape, values, field, slot), depth + 1);
            values.set(field, reduced.value());
            state.put(name, reduced.state());
        }
        compared.forEach(field -> requireFixedPosition(shape, values, field, slot));
        return new Reduced(shape.create(values), new BeanState(shape.type(), state));
    }

    private void requireFixedPosition(ObjectShape shape, List<@Nullable Object> values, int field, Slot slot) {
        for (int other = 0; other < values.size(); other++) {
            if (shape.fields().get(other).getType() == shape.fields().get(field).getType()
                    && !Objects.deepEquals(values.get(other), values.get(field))) {
                List<@Nullable Object> swapped = new ArrayList<>(values);
                Collections.swap(swapped, field, other);
                require(!isEqual(() -> slot.with(shape.create(swapped))), "equals lets two fields swap their values");
            }
        }
    }

    private Reduced reduceContainer(Object part, Elements elements, Slot slot, int depth) {
        List<@Nullable Object> values = elements.values();
        Predicate<List<@Nullable Object>> fits =
                all -> isEqual(() -> slot.with(elements.container().apply(all)));
        if (part instanceof EnumSet && !fits.test(values)) {
            return new Reduced(part, part); // the field accepts no other set
        }
        require(fits.test(values), "equals depends on the identity, class or comparator of a collection or array");
        boolean isUnordered = part instanceof Set || part instanceof Map;
        List<@Nullable Object> rotated = new ArrayList<>(values);
        Collections.rotate(rotated, part instanceof Map ? 2 : 1);
        require(
                Arrays.deepEquals(rotated.toArray(), values.toArray()) || fits.test(rotated) == isUnordered,
                "equals ignores the order of a list, or compares that of a set or map");
        if (!isUnordered && values.size() > 1) {
            require(!fits.test(values.subList(1, values.size())), "equals ignores repeated elements");
        }
        if (part instanceof byte[]) {
            return new Reduced(part, part);
        }
        int tested = values.size() > 4 * SAMPLED_ELEMENTS && areComparedExactly(values, fits)
                ? SAMPLED_ELEMENTS
                : values.size();
        require(tested <= ELEMENTS, "a collection or array in it has too many elements");
        List<@Nullable Object> states = new ArrayList<>(values);
        for (int i = 0; i < tested; i++) {
            int index = i;
            Object value = values.get(i);
            if (value != null) {
                Reduced reduced = reducePart(
                        value,
                        other -> slot.with(elements.container().apply(replaced(values, index, other))),
                        depth + 1);
                values.set(i, reduced.value());
                states.set(i, reduced.state());
            }
        }
        Object value = elements.container().apply(values);
        if (isUnordered) {
            return new Reduced(
                    value,
                    part instanceof Set ? new LinkedHashSet<>(states) : Elements.fill(new LinkedHashMap<>(), states));
        }
        return new Reduced(value, part instanceof List ? states : part instanceof Object[] ? states.toArray() : value);
    }

    /** Tries each normal form on every other element at once, so on a map's keys and on its values. */
    private static boolean areComparedExactly(List<@Nullable Object> values, Predicate<List<@Nullable Object>> fits) {
        List<List<Object>> forms = new ArrayList<>();
        for (Object value : values) {
            if (value == null || Variants.neighbors(value).isEmpty()) {
                return false;
            }
            forms.add(Variants.normalForms(value));
        }
        for (int form = 0; form < Variants.MAX_FORMS; form++) {
            for (int first = 0; first < 2; first++) {
                List<@Nullable Object> converted = new ArrayList<>(values);
                for (int i = first; i < values.size(); i += 2) {
                    converted.set(
                            i, forms.get(i).get(Math.min(form, forms.get(i).size() - 1)));
                }
                if (!converted.equals(values) && fits.test(converted)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Equal beans have equal hash codes, so a string that is hashed without conversion is in its normal form. */
    private static boolean isHashedAsItIs(Object part, Slot slot) {
        if (!(part instanceof String text)) {
            return true;
        }
        Integer hash = hash(slot, text);
        Integer other = hash(slot, Variants.withSameHash(text));
        // A record may reject the string, and a class may lack hashCode.
        return other == null || other.equals(hash) || !Objects.equals(hash, hash(slot, text));
    }

    private static @Nullable Integer hash(Slot slot, Object part) {
        try {
            return slot.with(part).hashCode();
        } catch (RuntimeException | StackOverflowError e) {
            return null;
        }
    }

    private static Slot fieldSlot(ObjectShape shape, List<@Nullable Object> values, int field, Slot owner) {
        return part -> owner.with(shape.create(replaced(values, field, part)));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
