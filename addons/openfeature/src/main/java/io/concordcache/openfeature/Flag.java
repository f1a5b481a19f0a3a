package io.concordcache.openfeature;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import dev.openfeature.sdk.ImmutableMetadata;
import dev.openfeature.sdk.Reason;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.ParseError;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed flag: a plain value, or a definition with variants in the format of flagd, OpenFeature's reference
 * implementation. Values are Booleans, Strings, Numbers, and {@link Value}s for objects and lists.
 *
 * @param defaultVariant null to use the caller's default
 * @param targeting the rule that selects a variant, or null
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
    /** The name of a plain value's only variant; not exposed. */
    private static final String PLAIN = "";

    /**
     * The result of evaluating a flag in a context.
     *
     * @param value null to use the caller's default
     */
    record Resolved(@Nullable Object value, @Nullable String variant, Reason reason) {}

    /** Parses a cached value; throws {@link ParseError} if it is not a valid flag. */
    static Flag parse(String key, Object stored) {
        if (stored instanceof Boolean || stored instanceof Number) {
            return plain(stored);
        }
        if (!(stored instanceof String text)) {
            throw new ParseError("flag '" + key + "' is stored as "
                    + stored.getClass().getName() + "; it must be a string, a number or a boolean");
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
                    : plain(FlagValues.value(json));
        } catch (JsonParseException
                | IllegalStateException
                | ClassCastException
                | NumberFormatException
                | UnsupportedOperationException e) {
            throw new ParseError("flag '" + key
                    + "' looks like JSON, but is not valid JSON or not a valid flag definition: " + e.getMessage());
        }
    }

    private static Flag plain(Object value) {
        return new Flag(Map.of(PLAIN, value), PLAIN, false, null, NONE);
    }

    private static Flag defined(String key, JsonObject json) {
        Map<String, Object> variants = new HashMap<>();
        json.getAsJsonObject("variants").asMap().forEach((name, value) -> variants.put(name, FlagValues.value(value)));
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
            Object value = FlagValues.value(element);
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

    Resolved resolve(Evaluation context) {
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
