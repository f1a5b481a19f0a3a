package io.concordcache.annotations;

import io.concordcache.annotations.key.BeanReducer;
import io.concordcache.annotations.key.BeanState;
import io.concordcache.annotations.key.JdkValues;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes parameters as strings that are equal if and only if the parameters are equal. Rejects types for which this
 * cannot be guaranteed: a key that differs between JVMs or calls would silently make every lookup a miss.
 */
final class KeyTextEncoder {
    private static final int DEPTH = 100;

    /** Writes a non-null object of one specific type. */
    private interface Writer {
        void write(StringBuilder out, Object value, int depth);
    }

    private static final ClassValue<Writer> WRITERS = new ClassValue<>() {
        @Override
        protected Writer computeValue(Class<?> type) {
            return writer(type);
        }
    };

    private KeyTextEncoder() {}

    /** @throws UnstableException if the value, or an object it contains, has a type without a stable form */
    static void append(StringBuilder out, @Nullable Object value) {
        append(out, value, 0);
    }

    private static void append(StringBuilder out, @Nullable Object value, int depth) {
        if (value == null) {
            out.append("null");
        } else if (value instanceof String text) {
            quote(out, text, '"');
        } else if (value instanceof Integer number) {
            out.append(number.intValue());
        } else if (value instanceof Long number) {
            out.append(number.longValue()).append('L');
        } else if (depth > DEPTH) {
            throw new UnstableException("it is nested more than " + DEPTH + " levels deep");
        } else {
            // A ClassValue on a JDK class would keep an undeployed application's class loader alive.
            Class<?> type = value.getClass();
            (type.isRecord() ? WRITERS.get(type) : writer(type)).write(out, value, depth);
        }
    }

    private static void quote(StringBuilder out, String text, char quote) {
        out.append(quote);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == quote || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || c == 0x7F || (c >= 0x80 && isUnprintable(c))) {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        out.append(quote);
    }

    private static boolean isUnprintable(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }

    private static Writer writer(Class<?> type) {
        if (type == Boolean.class || type == Double.class) {
            return (out, value, depth) -> out.append(value);
        } else if (type == Float.class) {
            return (out, value, depth) -> out.append(value).append('f');
        } else if (type == Short.class) {
            return (out, value, depth) -> out.append(value).append('s');
        } else if (type == Byte.class) {
            return (out, value, depth) -> out.append(value).append('b');
        } else if (type == Character.class) {
            return (out, value, depth) -> quote(out, value.toString(), '\'');
        } else if (type == BigInteger.class) {
            return (out, value, depth) -> out.append(value).append('n');
        } else if (type == BigDecimal.class) {
            return (out, value, depth) -> out.append(value).append('m');
        } else if (type == UUID.class) {
            return (out, value, depth) -> out.append(value);
        } else if (type == Class.class) {
            return (out, value, depth) ->
                    out.append(((Class<?>) value).getTypeName()).append(".class");
        } else if (Enum.class.isAssignableFrom(type)) {
            return (out, value, depth) -> {
                Enum<?> constant = (Enum<?>) value;
                out.append(constant.getDeclaringClass().getTypeName())
                        .append('.')
                        .append(constant.name());
            };
        } else if (type.isArray()) {
            return arrayWriter(type.getComponentType());
        } else if (type.isRecord()) {
            return recordWriter(type);
        }
        return classWriter(type);
    }

    private static Writer classWriter(Class<?> type) {
        if (type.getPackageName().equals("java.time")
                || type == Locale.class
                || type == Currency.class
                || type == OptionalInt.class
                || type == OptionalLong.class
                || type == OptionalDouble.class) {
            return (out, value, depth) ->
                    out.append(type.getSimpleName()).append('(').append(value).append(')');
        } else if (Date.class.isAssignableFrom(type) && type.getName().startsWith("java.")) {
            return KeyTextEncoder::writeDate;
        } else if (type == Optional.class) {
            return (out, value, depth) -> {
                out.append("Optional(");
                ((Optional<?>) value).ifPresent(content -> append(out, content, depth + 1));
                out.append(')');
            };
        } else if (List.class.isAssignableFrom(type)) {
            return (out, value, depth) -> join(out, "List", texts((Collection<?>) value, depth));
        } else if (Set.class.isAssignableFrom(type)) {
            return (out, value, depth) -> join(out, "Set", sorted(texts((Collection<?>) value, depth)));
        } else if (Map.class.isAssignableFrom(type)) {
            return (out, value, depth) -> join(out, "Map", sorted(pairs((Map<?, ?>) value, depth)));
        } else if (Map.Entry.class.isAssignableFrom(type)) {
            return (out, value, depth) -> out.append("Entry(")
                    .append(pair((Map.Entry<?, ?>) value, depth))
                    .append(')');
        }
        return (out, value, depth) -> {
            List<?> parts = JdkValues.parts(value);
            if (parts == null) {
                writeBean(out, reduce(value), depth);
            } else {
                join(out, String.valueOf(parts.get(0)), texts(parts.subList(1, parts.size()), depth));
            }
        };
    }

    private static BeanState reduce(Object bean) {
        try {
            return BeanReducer.reduce(bean);
        } catch (RuntimeException e) { // also from application code, such as a lazy collection
            throw new UnstableException(
                    "objects of " + bean.getClass().getTypeName() + " have no stable form: " + e.getMessage());
        }
    }

    private static void writeBean(StringBuilder out, BeanState bean, int depth) {
        out.append(bean.type().getTypeName()).append('{');
        String separator = "";
        for (Map.Entry<String, Object> field : bean.fields().entrySet()) {
            out.append(separator).append(field.getKey()).append('=');
            append(out, field.getValue(), depth + 1);
            separator = ",";
        }
        out.append('}');
    }

    /** A Date equals the JDBC values of the same instant, which JPA substitutes for it, so they share its text. */
    @SuppressWarnings("JavaUtilDate") // applications use Date parameters
    private static void writeDate(StringBuilder out, Object value, int depth) {
        Date date = (Date) value;
        int nanos = date.getClass().getName().equals("java.sql.Timestamp")
                ? date.toInstant().get(ChronoField.NANO_OF_SECOND) % 1_000_000
                : 0;
        out.append("Date(")
                .append(date.getTime())
                .append(nanos == 0 ? "" : "," + nanos)
                .append(')');
    }

    /** Follows {@code Arrays.deepEquals}: the component type of an object array is ignored. */
    private static Writer arrayWriter(Class<?> component) {
        String prefix = component.isPrimitive() ? component.getName() : "";
        return (out, value, depth) -> {
            out.append(prefix).append('[');
            for (int i = 0; i < Array.getLength(value); i++) {
                if (i > 0) {
                    out.append(',');
                }
                append(out, Array.get(value, i), depth + 1);
            }
            out.append(']');
        };
    }

    private static Writer recordWriter(Class<?> type) {
        if (type == MethodKey.class) {
            return (out, value, depth) -> out.append("Key(").append(value).append(')');
        } else if (type == BeanState.class) {
            return (out, value, depth) -> writeBean(out, (BeanState) value, depth);
        }
        List<MethodHandle> accessors = new ArrayList<>();
        try {
            for (RecordComponent component : type.getRecordComponents()) {
                Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                accessors.add(MethodHandles.lookup()
                        .unreflect(accessor)
                        .asType(MethodType.methodType(Object.class, Object.class)));
            }
        } catch (IllegalAccessException | RuntimeException e) {
            return (out, value, depth) -> {
                throw new UnstableException("the record " + type.getTypeName()
                        + " cannot be read; open its package to io.concordcache.annotations");
            };
        }
        return (out, value, depth) -> {
            out.append(type.getTypeName()).append('(');
            String separator = "";
            for (MethodHandle accessor : accessors) {
                out.append(separator);
                append(out, component(accessor, value), depth + 1);
                separator = ",";
            }
            out.append(')');
        };
    }

    private static @Nullable Object component(MethodHandle accessor, Object instance) {
        try {
            return (Object) accessor.invokeExact(instance);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a record accessor threw a checked exception", e);
        }
    }

    private static List<String> texts(Collection<?> elements, int depth) {
        List<String> texts = new ArrayList<>(elements.size());
        for (Object element : elements) {
            StringBuilder text = new StringBuilder();
            append(text, element, depth + 1);
            texts.add(text.toString());
        }
        return texts;
    }

    private static List<String> pairs(Map<?, ?> map, int depth) {
        List<String> texts = new ArrayList<>(map.size());
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            texts.add(pair(entry, depth));
        }
        return texts;
    }

    private static String pair(Map.Entry<?, ?> entry, int depth) {
        StringBuilder text = new StringBuilder();
        append(text, entry.getKey(), depth + 1);
        text.append('=');
        append(text, entry.getValue(), depth + 1);
        return text.toString();
    }

    private static List<String> sorted(List<String> texts) {
        Collections.sort(texts);
        return texts;
    }

    private static void join(StringBuilder out, String name, List<String> texts) {
        out.append(name).append('(').append(String.join(",", texts)).append(')');
    }

    /** Thrown when a parameter cannot be part of a key. */
    static final class UnstableException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        UnstableException(String message) {
            super(message);
        }
    }
}
