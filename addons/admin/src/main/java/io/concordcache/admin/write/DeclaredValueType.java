package io.concordcache.admin.write;

import io.concordcache.raft.core.value.CacheDefinition;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;

/** Parses text as the value type that a cache declares, so that its applications can read what an operator stores. */
public final class DeclaredValueType {
    /** Parsing a number takes quadratic time. */
    private static final int MAX_DIGITS = 1000;

    private static final Map<String, Function<String, Object>> PARSERS = Map.ofEntries(
            Map.entry(String.class.getName(), text -> text),
            Map.entry(Boolean.class.getName(), DeclaredValueType::parseBoolean),
            Map.entry(Byte.class.getName(), Byte::valueOf),
            Map.entry(Short.class.getName(), Short::valueOf),
            Map.entry(Integer.class.getName(), Integer::valueOf),
            Map.entry(Long.class.getName(), Long::valueOf),
            Map.entry(Float.class.getName(), DeclaredValueType::parseFloat),
            Map.entry(Double.class.getName(), DeclaredValueType::parseDouble),
            Map.entry(BigInteger.class.getName(), text -> new BigInteger(limited(text))),
            Map.entry(BigDecimal.class.getName(), text -> new BigDecimal(limited(text))),
            Map.entry(UUID.class.getName(), UUID::fromString));

    private DeclaredValueType() {}

    /** Returns whether the cache declares a value type that has a text form. */
    public static boolean isParsable(CacheDefinition cache) {
        return PARSERS.containsKey(typeName(cache));
    }

    /**
     * Parses the text as the cache's value type.
     *
     * @param fallback the result if the cache takes values of any type, or of a type that has no text form
     * @throws IllegalArgumentException if the text is not a valid value of that type
     */
    public static Object parse(CacheDefinition cache, String text, Object fallback) {
        String type = typeName(cache);
        Function<String, Object> parser = PARSERS.get(type);
        try {
            return parser == null ? fallback : parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the value is not a valid " + type + ", the value type of cache '" + cache.name() + "'", e);
        }
    }

    /**
     * Parses the text as the named class.
     *
     * @throws IllegalArgumentException if the class has no text form, the cache declares another one that has, or the text is invalid
     */
    public static Object parseAs(CacheDefinition cache, String type, String text) {
        Function<String, Object> parser = PARSERS.get(type);
        if (parser == null) {
            throw new IllegalArgumentException(
                    "the value type must be one of " + new TreeSet<>(PARSERS.keySet()) + ", not '" + type + "'");
        }
        if (isParsable(cache) && !type.equals(typeName(cache))) {
            throw new IllegalArgumentException("cache '" + cache.name() + "' takes values of type " + typeName(cache)
                    + ", not " + type + "; remove the entry, or store a value of that type");
        }
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the value is not a valid " + type + "; check its syntax and range", e);
        }
    }

    private static String typeName(CacheDefinition cache) {
        return cache.attributes().getOrDefault("value-type", "");
    }

    private static float parseFloat(String text) {
        float value = new BigDecimal(limited(text)).floatValue();
        if (Float.isInfinite(value)) {
            throw new IllegalArgumentException("out of range");
        }
        return text.startsWith("-") ? -Math.abs(value) : value; // BigDecimal has no negative zero
    }

    private static boolean parseBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("neither true nor false");
        };
    }

    private static double parseDouble(String text) {
        double value = new BigDecimal(limited(text)).doubleValue();
        if (Double.isInfinite(value)) {
            throw new IllegalArgumentException("out of range");
        }
        return text.startsWith("-") ? -Math.abs(value) : value;
    }

    private static String limited(String number) {
        if (number.length() > MAX_DIGITS) {
            throw new IllegalArgumentException("more than " + MAX_DIGITS + " digits");
        }
        return number;
    }
}
