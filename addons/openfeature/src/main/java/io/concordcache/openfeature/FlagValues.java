package io.concordcache.openfeature;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import dev.openfeature.sdk.ImmutableStructure;
import dev.openfeature.sdk.Value;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts and describes the values of flags and contexts. */
final class FlagValues {

    private FlagValues() {}

    /** Converts JSON to the value types of flags and contexts. */
    static Object value(JsonElement json) {
        if (json.isJsonPrimitive()) {
            JsonPrimitive primitive = json.getAsJsonPrimitive();
            return primitive.isBoolean()
                    ? (Object) primitive.getAsBoolean()
                    : primitive.isNumber() ? primitive.getAsBigDecimal() : primitive.getAsString();
        }
        return nested(json);
    }

    /** Returns the value as a long if it is an integer that fits 64 bits; otherwise null. */
    static @Nullable Long toLongExact(Object value) {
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

    /** Describes a value for error messages. */
    static String describe(@Nullable Object value) {
        return value instanceof Boolean
                ? "a boolean"
                : value instanceof Number
                        ? "the number " + value
                        : value instanceof String ? "a string" : "an object or a list";
    }

    private static Value nested(JsonElement json) {
        if (json.isJsonNull()) {
            return new Value();
        }
        if (json.isJsonArray()) {
            return new Value(json.getAsJsonArray().asList().stream()
                    .map(FlagValues::nested)
                    .toList());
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
            Long whole = FlagValues.toLongExact(number);
            return whole == null
                    ? new Value(number.doubleValue())
                    : whole.intValue() == whole ? new Value(whole.intValue()) : new Value(whole);
        }
        return new Value((String) plain);
    }
}
