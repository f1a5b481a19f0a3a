package io.concordcache.openfeature;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.ParseError;
import dev.openfeature.sdk.exceptions.TargetingKeyMissingError;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The targeting rule of a flag: a subset of JsonLogic with the operators that flagd adds. An unsupported operator is an error when
 * the flag is parsed, not only for the users who reach it.
 */
final class Targeting {
    private static final String KEY = "targetingKey";
    private static final Pattern INDEX = Pattern.compile("0|[1-9]\\d{0,8}");

    /** Evaluates to null for an attribute that the context lacks. */
    private interface Expression {
        @Nullable
        Object evaluate(Evaluation context);
    }

    private final Expression rule;

    private Targeting(Expression rule) {
        this.rule = rule;
    }

    static Targeting parse(String flag, JsonElement json) {
        return new Targeting(expression(flag, json));
    }

    /** Returns the selected variant, or null if the rule selects none. */
    @Nullable
    String variant(Evaluation context) {
        Object result = rule.evaluate(context);
        return result == null ? null : Operands.text(result);
    }

    private static Expression expression(String flag, JsonElement json) {
        if (json.isJsonNull()) {
            return context -> null;
        }
        if (json.isJsonPrimitive()) {
            Object constant = FlagValues.value(json);
            return context -> constant;
        }
        if (json.isJsonArray()) {
            List<Expression> each = expressions(flag, json);
            return context -> values(each, context);
        }
        Map<String, JsonElement> fields = json.getAsJsonObject().asMap();
        if (fields.size() != 1) {
            throw new ParseError("a rule of flag '" + flag + "' must have one operator: " + json);
        }
        Map.Entry<String, JsonElement> only = fields.entrySet().iterator().next();
        return only.getKey().equals("fractional")
                ? fractional(flag, only.getValue().getAsJsonArray())
                : operation(flag, only.getKey(), expressions(flag, only.getValue()));
    }

    private static List<Expression> expressions(String flag, JsonElement json) {
        return json.isJsonArray()
                ? json.getAsJsonArray().asList().stream()
                        .map(each -> expression(flag, each))
                        .toList()
                : List.of(expression(flag, json));
    }

    private static List<@Nullable Object> values(List<Expression> all, Evaluation context) {
        List<@Nullable Object> values = new ArrayList<>();
        all.forEach(each -> values.add(each.evaluate(context)));
        return values;
    }

    private static Expression operation(String flag, String operator, List<Expression> arguments) {
        return switch (operator) {
            case "var" -> attribute(flag, arguments);
            case "if" -> context -> choose(arguments, context);
            case "!" -> context -> !Operands.isTruthy(argument(arguments, 0, context));
            case "!!" -> context -> Operands.isTruthy(argument(arguments, 0, context));
            case "and" -> firstOrLast(arguments, value -> !Operands.isTruthy(value));
            case "or" -> firstOrLast(arguments, Operands::isTruthy);
            case "==" -> chain(arguments, Operands::looselyEqual, Operands::strictlyEqual);
            case "!=" -> chain(arguments, (left, right) -> !Operands.looselyEqual(left, right), Targeting::differ);
            case "===" -> chain(arguments, Operands::strictlyEqual, Operands::strictlyEqual);
            case "!==" -> chain(arguments, Targeting::differ, Targeting::differ);
            case "<" -> order(arguments, sign -> sign < 0);
            case "<=" -> order(arguments, sign -> sign <= 0);
            case ">" -> order(arguments, sign -> sign > 0);
            case ">=" -> order(arguments, sign -> sign >= 0);
            case "in" -> context -> Operands.isIn(argument(arguments, 0, context), argument(arguments, 1, context));
            case "cat" ->
                context -> arguments.stream()
                        .map(each -> Operands.text(each.evaluate(context)))
                        .collect(Collectors.joining());
            case "starts_with" -> texts(arguments, String::startsWith);
            case "ends_with" -> texts(arguments, String::endsWith);
            case "sem_ver" -> versions(flag, arguments);
            default ->
                throw new ParseError("flag '" + flag + "' has the operator '" + operator
                        + "', which is not supported; docs/uses.md lists those that are");
        };
    }

    private static @Nullable Object argument(List<Expression> arguments, int index, Evaluation context) {
        return index < arguments.size() ? arguments.get(index).evaluate(context) : null;
    }

    private static Expression attribute(String flag, List<Expression> arguments) {
        return context -> {
            String path = String.valueOf(argument(arguments, 0, context));
            Object found = switch (path) {
                case "$flagd.flagKey" -> flag;
                case "$flagd.timestamp" -> Instant.now().getEpochSecond();
                default -> attribute(context.attributes(), path);
            };
            return found == null ? argument(arguments, 1, context) : found;
        };
    }

    /** {@code address.country} is a field and {@code roles.0} an element, unless there is an attribute of that name. */
    private static @Nullable Object attribute(EvaluationContext context, String path) {
        if (path.equals(KEY)) {
            return context.getTargetingKey();
        }
        Value value = context.getValue(path);
        if (value == null) {
            String[] names = path.split("\\.", -1);
            value = context.getValue(names[0]);
            for (int i = 1; i < names.length && value != null; i++) {
                value = child(value, names[i]);
            }
        }
        return value == null ? null : plain(value);
    }

    private static @Nullable Value child(Value parent, String name) {
        if (parent.isList() && INDEX.matcher(name).matches()) {
            List<Value> elements = parent.asList();
            int index = Integer.parseInt(name);
            return index < elements.size() ? elements.get(index) : null;
        }
        return parent.isStructure() ? parent.asStructure().getValue(name) : null;
    }

    private static @Nullable Object plain(Value value) {
        return value.isList() ? value.asList().stream().map(Targeting::plain).toList() : value.asObject();
    }

    /** Evaluates {@code if}: pairs of condition and value, then an optional else value. */
    private static @Nullable Object choose(List<Expression> arguments, Evaluation context) {
        int i = 0;
        while (i + 1 < arguments.size()) {
            if (Operands.isTruthy(arguments.get(i).evaluate(context))) {
                return arguments.get(i + 1).evaluate(context);
            }
            i += 2;
        }
        return argument(arguments, i, context);
    }

    /** Returns the first operand that decides the result, or else the last. */
    private static Expression firstOrLast(List<Expression> arguments, Predicate<@Nullable Object> decides) {
        return context -> {
            Object value = null;
            for (Expression each : arguments) {
                value = each.evaluate(context);
                if (decides.test(value)) {
                    break;
                }
            }
            return value;
        };
    }

    private static boolean differ(@Nullable Object left, @Nullable Object right) {
        return !Operands.strictlyEqual(left, right);
    }

    /**
     * Compares each operand with the next, so that three of them express a range.
     *
     * @param holdsStrictly the strict comparison, for a pair with a missing operand
     */
    private static Expression chain(
            List<Expression> arguments,
            BiPredicate<@Nullable Object, @Nullable Object> holds,
            BiPredicate<@Nullable Object, @Nullable Object> holdsStrictly) {
        return context -> {
            Object left = argument(arguments, 0, context);
            for (int i = 1; i < Math.max(2, arguments.size()); i++) {
                Object right = argument(arguments, i, context);
                boolean result = holds.test(left, right);
                if ((left == null || right == null) && result != holdsStrictly.test(left, right) && context.diverge()) {
                    result = !result;
                }
                if (!result) {
                    return false;
                }
                left = right;
            }
            return true;
        };
    }

    private static Expression order(List<Expression> arguments, IntPredicate expected) {
        return chain(arguments, (left, right) -> Operands.areOrdered(left, right, expected), (left, right) -> false);
    }

    private static Expression texts(List<Expression> arguments, BiPredicate<String, String> holds) {
        return context -> {
            Object left = argument(arguments, 0, context);
            Object right = argument(arguments, 1, context);
            if (left instanceof String whole && right instanceof String part) {
                return holds.test(whole, part);
            }
            return (left == null || right == null) && context.diverge() ? (Object) false : null;
        };
    }

    private static Expression versions(String flag, List<Expression> arguments) {
        if (arguments.size() != 3) {
            throw new ParseError("'sem_ver' in flag '" + flag + "' needs a version, an operator and a version");
        }
        return context -> SemanticVersion.matches(
                Operands.text(argument(arguments, 0, context)),
                Operands.text(argument(arguments, 1, context)),
                Operands.text(argument(arguments, 2, context)));
    }

    // Fractional rollouts

    private record Bucket(Expression variant, Expression weight) {}

    /**
     * Assigns the targeting key, or the value of the first argument, to a weighted bucket; null without such a value. The hash is
     * not flagd's and must never change, because users of stored flags would move to other variants.
     */
    private static Expression fractional(String flag, JsonArray arguments) {
        boolean isNamed = !arguments.isEmpty() && !arguments.get(0).isJsonArray();
        Expression by = isNamed ? expression(flag, arguments.get(0)) : null;
        List<JsonArray> definitions = arguments.asList().stream()
                .skip(isNamed ? 1 : 0)
                .map(JsonElement::getAsJsonArray)
                .toList();
        if (definitions.stream().allMatch(each -> hasFixedWeight(each) && fixedWeight(each) == 0)
                || definitions.stream().anyMatch(each -> hasFixedWeight(each) && fixedWeight(each) < 0)) {
            throw new ParseError("the weights of flag '" + flag + "' must not be negative, and one must be above 0");
        }
        List<Bucket> buckets =
                definitions.stream().map(each -> bucket(flag, each)).toList();
        return context -> {
            Object subject =
                    by != null ? by.evaluate(context) : context.attributes().getTargetingKey();
            if (subject == null && context.isStrict()) {
                throw new TargetingKeyMissingError(
                        "flag '" + flag + "' is fractional, and the context has no targeting key");
            }
            return subject == null ? null : select(buckets, mixed((flag + subject).hashCode()), context);
        };
    }

    private static boolean hasFixedWeight(JsonArray bucket) {
        return bucket.size() < 2 || !bucket.get(1).isJsonObject();
    }

    private static int fixedWeight(JsonArray bucket) {
        return bucket.size() < 2 ? 1 : bucket.get(1).getAsInt();
    }

    private static Bucket bucket(String flag, JsonArray definition) {
        if (definition.isEmpty()) {
            throw new ParseError("a bucket of 'fractional' in flag '" + flag + "' has no variant");
        }
        Expression variant = expression(flag, definition.get(0));
        if (!hasFixedWeight(definition)) {
            return new Bucket(variant, expression(flag, definition.get(1)));
        }
        Integer weight = fixedWeight(definition);
        return new Bucket(variant, context -> weight);
    }

    /** A negative computed weight is treated as 0; one that is not a 32-bit integer selects nothing. */
    private static @Nullable Object select(List<Bucket> buckets, int hash, Evaluation context) {
        long[] weights = new long[buckets.size()];
        long total = 0;
        for (int i = 0; i < weights.length; i++) {
            Object value = buckets.get(i).weight.evaluate(context);
            Long weight = value == null ? null : FlagValues.toLongExact(value);
            if (weight == null || weight > Integer.MAX_VALUE) {
                return null;
            }
            weights[i] = Math.max(0, weight);
            total += weights[i];
        }
        long place = (total * Integer.toUnsignedLong(hash)) >>> Integer.SIZE;
        for (int i = 0; i < weights.length; i++) {
            place -= weights[i];
            if (place < 0) {
                return buckets.get(i).variant.evaluate(context);
            }
        }
        return null;
    }

    /** Applies MurmurHash3's finalizer, because similar strings have close hash codes. */
    private static int mixed(int hash) {
        int mixed = (hash ^ (hash >>> 16)) * 0x85ebca6b;
        mixed = (mixed ^ (mixed >>> 13)) * 0xc2b2ae35;
        return mixed ^ (mixed >>> 16);
    }
}
