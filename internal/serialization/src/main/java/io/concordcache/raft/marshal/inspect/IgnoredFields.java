package io.concordcache.raft.marshal.inspect;

import static io.concordcache.raft.marshal.inspect.EqualsProbe.replaced;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields and subclasses that the {@code equals} of one object ignores, in that object and in its parts. It compares the object with
 * modified copies. The answers hold for this instance only, because {@code equals} may ignore a field depending on the value of another.
 */
public final class IgnoredFields {
    /** The place of a part in the object. */
    public interface Slot {
        /** Returns a copy of the object with this part in the place. Throws a runtime exception if it does not fit. */
        Object with(Object part);
    }

    private enum Verdict {
        IGNORED,
        COMPARED,
        UNTESTED
    }

    private final Object whole;

    public IgnoredFields(Object whole) {
        this.whole = whole;
    }

    /** Returns whether the object equals its copy with this part, in both directions. */
    public boolean fits(Slot slot, Object part) {
        return EqualsProbe.holds(() -> {
            Object copy = slot.with(part);
            return Objects.deepEquals(whole, copy) && Objects.deepEquals(copy, whole);
        });
    }

    /**
     * Returns whether a field can hold any value. That it can be reset proves nothing, since {@code equals} may accept null in place of every value.
     *
     * @param values the fields of the bean that is in the slot
     */
    public boolean ignores(ObjectShape shape, List<@Nullable Object> values, int field, Slot slot) {
        return test(shape, values, field, slot) == Verdict.IGNORED;
    }

    private Verdict test(ObjectShape shape, List<@Nullable Object> values, int field, Slot slot) {
        Object value = values.get(field);
        Verdict verdict = Verdict.UNTESTED;
        List<@Nullable Object> others =
                new ArrayList<>(OtherValues.of(value, shape.fields().get(field).getType()));
        if (others.isEmpty() && value != null) {
            others.add(null); // such as for an enum's only constant, which no other value can be confused with
        }
        for (Object other : others) {
            Object copy = ProbedBeans.create(shape, replaced(values, field, other));
            // A record's constructor may reject the value, or turn it into the present one.
            if (copy != null
                    && !(copy instanceof Record
                            && OtherValues.areEqual(value, shape.read(copy).get(field)))) {
                if (!fits(slot, copy)) {
                    return Verdict.COMPARED;
                }
                verdict = Verdict.IGNORED;
            }
        }
        return verdict;
    }

    /** Returns whether two values of an ignored field make unequal objects. Both equal this one, so {@code equals} is then not transitive. */
    public static boolean isWildcard(ObjectShape shape, List<@Nullable Object> values, int field, Slot slot) {
        List<Object> others =
                OtherValues.of(values.get(field), shape.fields().get(field).getType());
        Object one = ProbedBeans.create(shape, replaced(values, field, others.getFirst()));
        Object other = ProbedBeans.create(shape, replaced(values, field, others.getLast()));
        return one != null
                && other != null
                && EqualsProbe.holds(() -> !slot.with(one).equals(slot.with(other)));
    }

    /**
     * Returns the shape of the topmost class whose instances can take the place of a bean; null if no copy equals the bean.
     *
     * @param shapes returns null for a class that must not be used
     */
    public @Nullable ObjectShape mostGeneralShape(
            Object bean, Slot slot, Function<Class<?>, @Nullable ObjectShape> shapes) {
        ObjectShape general = null;
        for (Class<?> type = bean.getClass(); type != null; type = type.getSuperclass()) {
            ObjectShape shape = shapes.apply(type);
            if (shape != null && fits(_ -> slot.with(shape.create(shape.read(bean))), bean)) {
                if (general != null && comparesMore(general, shape, bean, slot)) {
                    break;
                }
                general = shape;
            }
        }
        return general;
    }

    /** A subclass may accept each instance of its superclass, and still compare its own fields with those of its own kind. */
    private boolean comparesMore(ObjectShape subclass, ObjectShape superclass, Object bean, Slot slot) {
        List<@Nullable Object> values = subclass.read(bean);
        return IntStream.range(0, values.size())
                .anyMatch(
                        field -> !superclass.fields().contains(subclass.fields().get(field))
                                && test(subclass, values, field, slot) == Verdict.COMPARED);
    }
}
