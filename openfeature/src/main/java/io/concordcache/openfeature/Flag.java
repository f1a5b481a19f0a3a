package io.concordcache.openfeature;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.ImmutableMetadata;
import dev.openfeature.sdk.ImmutableStructure;
import dev.openfeature.sdk.Reason;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.ParseError;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A flag as the cache has it: a plain value, or a definition with variants in the format of flagd, the reference
 * implementation of OpenFeature. Values are Booleans, Strings, Numbers, and {@link Value}s of objects and lists.
 *
 * @param defaultVariant null if the caller's default counts
 * @param targeting names a variant, or none
 */
record Flag(
        Map<String, Object> variants,
        @Nullable String defaultVariant,
        boolean disabled,
        @Nullable Targeting targeting,
        ImmutableMetadata metadata) {
    private static final Gson GSON =
            new GsonBuilder().setStrictness(Strictness.STRICT).create();
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d{0,99})(\\.\\d{1,99})?([eE][+-]?\\d{1,3})?");
    private static final ImmutableMetadata NONE = ImmutableMetadata.builder().build();
    /** The only variant of a plain value; not shown. */
    private static final String PLAIN = "";

    /**
     * What a flag is in a context.
     *
     * @param value null if the caller's default counts
     */
    record Resolved(@Nullable Object value, @Nullable String variant, Reason reason) {}

    /** Parses what a cache has; throws {@link ParseError} if it is no flag. */
    static Flag parse(String key, Object stored) {
        if (stored instanceof Boolean || stored instanceof Number) {
            return plain(stored);
        }
        if (!(stored instanceof String text)) {
            throw new ParseError("flag '" + key + "' is stored as "
                    + stored.getClass().getName() + "; it must be a text, a number or a boolean");
        }
        String stripped = text.strip();
        if (stripped.equals("true") || stripped.equals("false")) {
            return plain(Boolean.valueOf(stripped));
        }
        if (NUMBER.matcher(stripped).matches()) {
            return plain(new BigDecimal(stripped));
        }
        if (stripped.isEmpty() || "{[\"".indexOf(stripped.charAt(0)) < 0) {
            return plain(text);
        }
        try {
            JsonElement json = GSON.fromJson(stripped, JsonElement.class);
            return json.isJsonObject() && json.getAsJsonObject().has("variants")
                    ? defined(key, json.getAsJsonObject())
                    : plain(value(json));
        } catch (JsonParseException
                | IllegalStateException
                | ClassCastException
                | NumberFormatException
                | UnsupportedOperationException e) {
            throw new ParseError(
                    "flag '" + key + "' begins as JSON, and is none or no definition of a flag: " + e.getMessage());
        }
    }

    private static Flag plain(Object value) {
        return new Flag(Map.of(PLAIN, value), PLAIN, false, null, NONE);
    }

    private static Flag defined(String key, JsonObject json) {
        Map<String, Object> variants = new HashMap<>();
        json.getAsJsonObject("variants").asMap().forEach((name, value) -> variants.put(name, value(value)));
        JsonElement defaultVariant = json.get("defaultVariant");
        JsonElement targeting = json.get("targeting");
        boolean targets = targeting != null
                && targeting.isJsonObject()
                && !targeting.getAsJsonObject().isEmpty();
        return new Flag(
                Map.copyOf(variants),
                defaultVariant == null || defaultVariant.isJsonNull() ? null : defaultVariant.getAsString(),
                json.has("state") && json.get("state").getAsString().equals("DISABLED"),
                targets ? Targeting.parse(key, targeting) : null,
                json.has("metadata") ? metadata(json.getAsJsonObject("metadata")) : NONE);
    }

    private static ImmutableMetadata metadata(JsonObject json) {
        var metadata = ImmutableMetadata.builder();
        json.asMap().forEach((name, element) -> {
            Object value = value(element);
            if (value instanceof Boolean is) {
                metadata.addBoolean(name, is);
            } else if (value instanceof Number number) {
                metadata.addDouble(name, number.doubleValue());
            } else if (value instanceof String text) {
                metadata.addString(name, text);
            }
        });
        return metadata.build();
    }

    /** Of JSON, as flags and contexts have it. */
    static Object value(JsonElement json) {
        if (json.isJsonPrimitive()) {
            JsonPrimitive primitive = json.getAsJsonPrimitive();
            return primitive.isBoolean()
                    ? (Object) primitive.getAsBoolean()
                    : primitive.isNumber() ? primitive.getAsBigDecimal() : primitive.getAsString();
        }
        return nested(json);
    }

    private static Value nested(JsonElement json) {
        if (json.isJsonNull()) {
            return new Value();
        }
        if (json.isJsonArray()) {
            return new Value(
                    json.getAsJsonArray().asList().stream().map(Flag::nested).toList());
        }
        if (json.isJsonObject()) {
            Map<String, Value> fields = new HashMap<>();
            json.getAsJsonObject().asMap().forEach((name, field) -> fields.put(name, nested(field)));
            return new Value(new ImmutableStructure(fields));
        }
        Object plain = value(json);
        if (plain instanceof Boolean is) {
            return new Value(is);
        }
        if (plain instanceof Number number) {
            Long whole = whole(number);
            return whole == null
                    ? new Value(number.doubleValue())
                    : whole.intValue() == whole ? new Value(whole.intValue()) : new Value(whole);
        }
        return new Value((String) plain);
    }

    /** The same number if it is a whole one of 64 bits; else null. */
    static @Nullable Long whole(Object value) {
        if (value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return ((Number) value).longValue();
        }
        if (!(value instanceof Number)) {
            return null;
        }
        try {
            return new BigDecimal(value.toString()).longValueExact();
        } catch (ArithmeticException | NumberFormatException e) {
            return null;
        }
    }

    /** For messages. */
    static String kind(@Nullable Object value) {
        return value instanceof Boolean
                ? "a boolean"
                : value instanceof Number
                        ? "the number " + value
                        : value instanceof String ? "a text" : "an object or a list";
    }

    Resolved resolve(@Nullable EvaluationContext context) {
        if (disabled) {
            return new Resolved(null, null, Reason.DISABLED);
        }
        String target = targeting == null ? null : targeting.variant(context);
        if (target != null) {
            return new Resolved(variant(target), target, Reason.TARGETING_MATCH);
        }
        Reason reason = targeting == null && defaultVariant != null ? Reason.STATIC : Reason.DEFAULT;
        return defaultVariant == null
                ? new Resolved(null, null, reason)
                : new Resolved(variant(defaultVariant), defaultVariant.isEmpty() ? null : defaultVariant, reason);
    }

    private Object variant(String name) {
        Object value = variants.get(name);
        if (value == null) {
            throw new ParseError("the flag has no variant '" + name + "'; it has " + variants.keySet());
        }
        return value;
    }
}
