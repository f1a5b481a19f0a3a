package io.concordcache.annotations.key;

import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds records whose {@code equals} ignores or converts a component. Their keys hold all components, so equal ones may have several entries. */
public final class LenientRecords {
    private LenientRecords() {}

    /** Searches a parameter. It must have a key text, which rules out cycles */
    public static boolean occurIn(@Nullable Object parameter) {
        if (parameter instanceof Optional<?> optional) {
            return occurIn(optional.orElse(null));
        } else if (parameter instanceof Record) {
            BeanLayout layout = BeanLayout.of(parameter.getClass());
            return layout != null
                    && ((hasOwnEquals(layout.type) && isLenient(parameter, layout))
                            || layout.read(parameter).stream().anyMatch(LenientRecords::occurIn));
        }
        Elements elements = parameter == null ? null : Elements.of(parameter);
        return elements != null && elements.values().stream().anyMatch(LenientRecords::occurIn);
    }

    /** The generated method is final. */
    private static boolean hasOwnEquals(Class<?> type) {
        try {
            return !Modifier.isFinal(type.getMethod("equals", Object.class).getModifiers());
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isLenient(Object instance, BeanLayout layout) {
        for (int i = 0; i < layout.fields.size(); i++) {
            List<@Nullable Object> values = layout.read(instance);
            Object value = values.get(i);
            Object sample =
                    value == null ? Variants.sampleOf(layout.fields.get(i).getType()) : value;
            if (sample == null) {
                return true; // there is no other value to try
            }
            List<@Nullable Object> others = new ArrayList<>();
            others.addAll(Variants.normalForms(sample));
            others.addAll(Variants.neighbors(sample));
            others.add(layout.defaultValue(i));
            if (sample instanceof String text) {
                others.add(text + " ");
            } else if (sample instanceof BigDecimal number) {
                others.add(number.setScale(number.scale() + 1));
            }
            for (Object other : others) {
                values.set(i, other);
                if (equalsDifferentCopy(instance, layout, values)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean equalsDifferentCopy(Object instance, BeanLayout layout, List<@Nullable Object> values) {
        try {
            Object copy = layout.create(values);
            return instance.equals(copy)
                    && !Objects.deepEquals(
                            layout.read(instance).toArray(), layout.read(copy).toArray());
        } catch (RuntimeException e) {
            return false; // the constructor rejects the values
        }
    }
}
