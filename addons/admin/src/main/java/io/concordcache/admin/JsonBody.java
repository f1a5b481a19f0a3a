package io.concordcache.admin;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import io.concordcache.raft.access.LogEscaper;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Strictly parses the JSON (RFC 8259) of a request, and reports what is wrong with it as a {@link ProblemException}. */
final class JsonBody {
    private static final int MAX_DIGITS = 1000;
    private static final Pattern WHOLE = Pattern.compile("-?\\d+");
    private static final Pattern PLACE = Pattern.compile("line \\d+ column \\d+");

    private JsonBody() {}

    static JsonElement parse(byte[] body) {
        try {
            JsonElement parsed = Json.GSON.fromJson(utf8(body), JsonElement.class);
            if (parsed == null) {
                throw ProblemException.badRequest("request body is empty; it must be JSON");
            }
            return parsed;
        } catch (JsonParseException | NumberFormatException e) {
            throw ProblemException.badRequest("request body is not valid JSON: " + reason(e));
        }
    }

    /** Returns the position of the error, without Gson's advice to programmers. */
    private static String reason(RuntimeException e) {
        Matcher place = PLACE.matcher(String.valueOf(e.getMessage()));
        return place.find() ? "error at " + place.group() : "it cannot be parsed";
    }

    /** Parses an object that may have only the known fields. */
    static JsonObject parseObject(byte[] body, Set<String> known) {
        JsonElement parsed = parse(body);
        if (!parsed.isJsonObject()) {
            throw ProblemException.badRequest("request body must be a JSON object");
        }
        return requireKnownFields(parsed.getAsJsonObject(), known);
    }

    static JsonObject requireKnownFields(JsonObject object, Set<String> known) {
        for (String name : object.keySet()) {
            if (!known.contains(name)) {
                throw ProblemException.badRequest("unknown field '" + name + "'; the fields are "
                        + known.stream().sorted().toList());
            }
        }
        return object;
    }

    /** Returns a required string field. */
    static String string(JsonObject object, String name) {
        String value = optionalString(object, name);
        if (value == null) {
            throw ProblemException.badRequest("the field '" + name + "' is missing");
        }
        return value;
    }

    static @Nullable String optionalString(JsonObject object, String name) {
        JsonElement value = object.get(name);
        if (value == null || value.isJsonNull()) {
            return null;
        }
        if (!value.isJsonPrimitive() || !value.getAsJsonPrimitive().isString()) {
            throw ProblemException.badRequest("the field '" + name + "' must be a string");
        }
        return value.getAsString();
    }

    static @Nullable Long number(JsonObject object, String name) {
        JsonElement value = object.get(name);
        if (value == null || value.isJsonNull()) {
            return null;
        }
        if (value.isJsonPrimitive() && toJavaValue(value.getAsJsonPrimitive()) instanceof Long whole) {
            return whole;
        }
        throw ProblemException.badRequest("the field '" + name + "' must be a whole number");
    }

    static @Nullable Boolean bool(JsonObject object, String name) {
        JsonElement value = object.get(name);
        if (value == null || value.isJsonNull()) {
            return null;
        }
        if (value.isJsonPrimitive() && value.getAsJsonPrimitive().isBoolean()) {
            return value.getAsBoolean();
        }
        throw ProblemException.badRequest("the field '" + name + "' must be true or false");
    }

    static List<JsonElement> list(JsonObject object, String name, int max) {
        JsonElement value = object.get(name);
        if (value == null || !value.isJsonArray()) {
            throw ProblemException.badRequest("the field '" + name + "' must be an array");
        }
        if (value.getAsJsonArray().size() > max) {
            throw ProblemException.badRequest("the array '" + name + "' has "
                    + value.getAsJsonArray().size() + " elements; at most " + max + " are allowed in one call");
        }
        return new ArrayList<>(value.getAsJsonArray().asList());
    }

    /**
     * Converts a primitive to a {@code String}, {@code Boolean}, {@code Long} or {@code Double}. A number that these
     * would round becomes a {@code BigInteger} or {@code BigDecimal}.
     */
    static Object toJavaValue(JsonPrimitive value) {
        if (value.isString()) {
            return value.getAsString();
        }
        if (value.isBoolean()) {
            return value.getAsBoolean();
        }
        String text = value.getAsString();
        if (text.length() > MAX_DIGITS) {
            throw ProblemException.badRequest("a number has more than " + MAX_DIGITS + " digits");
        }
        try {
            return Long.valueOf(text);
        } catch (NumberFormatException e) {
            double real = Double.parseDouble(text);
            if (Double.isInfinite(real)) {
                throw ProblemException.badRequest("the number " + LogEscaper.escape(text) + " is too large");
            }
            BigDecimal exact = new BigDecimal(text);
            if (WHOLE.matcher(text).matches()) {
                return exact.toBigIntegerExact();
            }
            return exact.compareTo(BigDecimal.valueOf(real)) == 0 ? real : exact;
        }
    }

    static String utf8(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw ProblemException.badRequest("request body is not valid UTF-8");
        }
    }
}
