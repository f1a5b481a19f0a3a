package io.concordcache.openfeature;

import dev.openfeature.sdk.Structure;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The conversions and comparisons of JsonLogic, which derive from JavaScript's. Null is a missing attribute. */
final class Operands {
    private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");

    private Operands() {}

    static boolean isTruthy(@Nullable Object value) {
        return value != null
                && !value.equals(false)
                && !value.equals("")
                && !(value instanceof Number number && number.doubleValue() == 0)
                && !(value instanceof List<?> list && list.isEmpty())
                && !(value instanceof Structure structure && structure.isEmpty());
    }

    /** A whole number has no decimal point; null is empty. */
    static String text(@Nullable Object value) {
        if ((value instanceof Double || value instanceof BigDecimal)
                && Double.isFinite(((Number) value).doubleValue())) {
            return BigDecimal.valueOf(((Number) value).doubleValue())
                    .stripTrailingZeros()
                    .toPlainString();
        }
        return value == null ? "" : value.toString();
    }

    /** NaN if the value has no numeric meaning. */
    private static double number(@Nullable Object value) {
        if (value instanceof Number number) {
            return number.doubleValue();
        }
        if (value instanceof Boolean is) {
            return is ? 1 : 0;
        }
        if (value instanceof String text) {
            String digits = text.strip();
            if (digits.isEmpty()) {
                return 0;
            }
            return DECIMAL.matcher(digits).matches() ? Double.parseDouble(digits) : Double.NaN;
        }
        return value == null ? 0 : Double.NaN;
    }

    static boolean strictlyEqual(@Nullable Object left, @Nullable Object right) {
        if (left instanceof Number one && right instanceof Number other) {
            return one.doubleValue() == other.doubleValue();
        }
        return Objects.equals(left, right);
    }

    static boolean looselyEqual(@Nullable Object left, @Nullable Object right) {
        if (isNumeric(left) || isNumeric(right)) {
            return number(left) == number(right);
        }
        return Objects.equals(left, right);
    }

    private static boolean isNumeric(@Nullable Object value) {
        return value instanceof Number || value instanceof Boolean;
    }

    /**
     * Compares two strings lexicographically and anything else numerically; false if the operands have no order.
     *
     * @param expected tests the sign of the comparison
     */
    static boolean areOrdered(@Nullable Object left, @Nullable Object right, IntPredicate expected) {
        if (left instanceof String one && right instanceof String other) {
            return expected.test(one.compareTo(other));
        }
        double first = number(left);
        double second = number(right);
        return !Double.isNaN(first)
                && !Double.isNaN(second)
                && expected.test(first == second ? 0 : Double.compare(first, second));
    }

    static boolean isIn(@Nullable Object part, @Nullable Object whole) {
        return whole instanceof List<?> list
                ? list.stream().anyMatch(each -> strictlyEqual(part, each))
                : whole instanceof String text && part != null && text.contains(text(part));
    }
}
