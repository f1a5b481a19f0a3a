package io.concordcache.annotations.key;

import io.concordcache.raft.marshal.inspect.ConversionFinder;
import io.concordcache.raft.marshal.inspect.Elements;
import io.concordcache.raft.marshal.inspect.EqualsProbe;
import io.concordcache.raft.marshal.inspect.KeyConversion;
import io.concordcache.raft.marshal.inspect.ObjectShape;
import io.concordcache.raft.marshal.inspect.Variants;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds parameters that may equal one with another key: a record whose {@code equals} ignores or converts a component, because its key holds all
 * components; a bean that ignores the type of a number; and a sorted set or map whose comparator equates unequal elements.
 */
public final class LenientRecords {
    private LenientRecords() {}

    /** Searches a parameter. It must have a key text, which rules out cycles */
    public static boolean occurIn(@Nullable Object parameter) {
        if (parameter instanceof Optional<?> optional) {
            return occurIn(optional.orElse(null));
        } else if (parameter instanceof Record) {
            ObjectShape shape = BeanShapes.of(parameter.getClass());
            return shape != null
                    && ((hasOwnEquals(shape.type()) && isLenient(parameter, shape))
                            || converts(parameter)
                            || shape.read(parameter).stream().anyMatch(LenientRecords::occurIn));
        }
        if (parameter != null && BeanShapes.of(parameter.getClass()) != null) {
            return ConversionFinder.find(parameter, found -> found.kind() == KeyConversion.Kind.NUMBER_TYPE) != null;
        } else if ((parameter instanceof SortedSet || parameter instanceof SortedMap) && converts(parameter)) {
            return true;
        }
        Elements elements = parameter == null ? null : Elements.of(parameter);
        return elements != null && elements.values().stream().anyMatch(LenientRecords::occurIn);
    }

    /** Disregards the beans in it, whose keys have a normal form. */
    private static boolean converts(Object parameter) {
        return ConversionFinder.find(parameter, found -> found.type() == parameter.getClass()) != null;
    }

    /** The generated method is final. */
    private static boolean hasOwnEquals(Class<?> type) {
        try {
            return !Modifier.isFinal(type.getMethod("equals", Object.class).getModifiers());
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isLenient(Object instance, ObjectShape shape) {
        for (int i = 0; i < shape.fields().size(); i++) {
            List<@Nullable Object> values = shape.read(instance);
            Object value = values.get(i);
            Object sample =
                    value == null ? Variants.sampleOf(shape.fields().get(i).getType()) : value;
            if (sample == null) {
                return true; // there is no other value to try
            }
            List<@Nullable Object> others = new ArrayList<>();
            others.addAll(Variants.normalForms(sample));
            others.addAll(Variants.neighbors(sample));
            others.add(shape.defaultValue(i));
            if (sample instanceof String text) {
                others.add(text + " ");
            } else if (sample instanceof BigDecimal number) {
                others.add(number.setScale(number.scale() + 1));
            }
            for (Object other : others) {
                if (EqualsProbe.ignoresChange(instance, shape, values, i, other)) {
                    return true;
                }
            }
        }
        return false;
    }
}
