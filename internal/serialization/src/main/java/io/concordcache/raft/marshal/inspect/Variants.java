package io.concordcache.raft.marshal.inspect;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives values that a lenient {@code equals} may not distinguish from a given one. */
public final class Variants {
    /** The first of many letters that have neither case nor accents. */
    private static final char LETTER = 0x4E00;

    /** The number of digits of an unsigned int in base 31. */
    private static final int HASH_DIGITS = 7;

    /** The largest size of a list of {@link #normalForms}. */
    public static final int MAX_FORMS = 6;

    private Variants() {}

    /** Returns the value that a lenient {@code equals} most likely equates with null; null for an unknown type. */
    public static @Nullable Object sampleOf(Class<?> type) {
        Stream<?> candidates = type.isEnum()
                ? Stream.of(type.getEnumConstants())
                : Stream.<Object>of(
                        "",
                        false,
                        0,
                        0L,
                        0.0,
                        0f,
                        BigDecimal.ZERO,
                        BigInteger.ZERO,
                        new UUID(0, 0),
                        Instant.EPOCH,
                        LocalDate.EPOCH,
                        LocalDate.EPOCH.atStartOfDay(),
                        List.of(),
                        Set.of(),
                        Map.of());
        return candidates.filter(type::isInstance).findFirst().orElse(null);
    }

    /** Returns the usual normal forms in order of preference, and last the value itself. The order is part of the annotations' key format. */
    @SuppressWarnings("JavaUtilDate") // applications use Date fields
    public static List<Object> normalForms(Object value) {
        if (value instanceof String text) {
            String upper = text.toUpperCase(Locale.ROOT);
            String lower = upper.toLowerCase(Locale.ROOT);
            return List.of(lower.strip(), upper.strip(), lower, upper, text.strip(), text);
        } else if (value instanceof BigDecimal number) {
            return List.of(number.stripTrailingZeros(), number);
        } else if (value instanceof OffsetDateTime time && Math.abs(time.getYear()) < 10_000) {
            return List.of(time.withOffsetSameInstant(ZoneOffset.UTC), time);
        } else if (value instanceof ZonedDateTime time && Math.abs(time.getYear()) < 10_000) {
            return List.of(time.withZoneSameInstant(ZoneOffset.UTC), time);
        } else if (value instanceof Date date) {
            return List.of(new Date(date.getTime()), date);
        } else if (value instanceof Character letter) {
            return List.of(Character.toLowerCase(letter), letter);
        } else if (value instanceof Double number) {
            return List.of(number + 0.0, number); // without the sign of zero
        } else if (value instanceof Float number) {
            return List.of(number + 0f, number);
        }
        return List.of(value);
    }

    /** Returns similar values that are unequal to this one; none for an unknown type. */
    public static List<Object> neighbors(Object value) {
        try {
            return candidates(value).stream()
                    .filter(other -> !other.equals(value))
                    .toList();
        } catch (DateTimeException e) {
            return List.of(); // the end of the range
        }
    }

    @SuppressWarnings("JavaUtilDate") // applications use Date fields
    private static List<Object> candidates(Object value) {
        if (value instanceof String text) {
            return List.of(text + "-", "0" + text);
        } else if (value instanceof Boolean truth) {
            return List.of(!truth);
        } else if (value instanceof Integer number) {
            return List.of(number + 1, number - 1, -number);
        } else if (value instanceof Long number) {
            return List.of(number + 1, number - 1, -number);
        } else if (value instanceof Double number) {
            return List.of(Math.nextUp(number), Math.nextDown(number));
        } else if (value instanceof Float number) {
            return List.of(Math.nextUp(number), Math.nextDown(number));
        } else if (value instanceof BigInteger number) {
            return List.of(number.add(BigInteger.ONE));
        } else if (value instanceof BigDecimal number) {
            return List.of(number.add(number.ulp().scaleByPowerOfTen(-20)));
        } else if (value instanceof UUID id) {
            return List.of(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits() + 1));
        } else if (value instanceof Date date) {
            return List.of(new Date(date.getTime() + 1), new Date(date.getTime() - 1));
        } else if (value instanceof Temporal time) {
            ChronoUnit unit = Stream.of(ChronoUnit.values())
                    .filter(time::isSupported)
                    .findFirst()
                    .orElse(ChronoUnit.DAYS);
            return List.of(time.plus(1, unit), time.minus(1, unit));
        } else if (value instanceof Enum<?> constant) {
            return List.of((Object[]) constant.getDeclaringClass().getEnumConstants());
        }
        return List.of();
    }

    /** Returns a value that differs clearly from the given one: null for reference types other than String. */
    public static @Nullable Object differentValue(@Nullable Object value, Class<?> type) {
        if (type == String.class) {
            return value + "'";
        } else if (!type.isPrimitive()) {
            return null;
        } else if (value instanceof Boolean truth) {
            return !truth;
        } else if (value instanceof Character letter) {
            return (char) (letter ^ 1);
        } else if (value instanceof Byte number) {
            return (byte) (number ^ 1);
        } else if (value instanceof Short number) {
            return (short) (number ^ 1);
        } else if (value instanceof Integer number) {
            return number ^ 1;
        } else if (value instanceof Long number) {
            return number ^ 1;
        } else if (value instanceof Float number) {
            return number == 1 ? 2f : 1f;
        }
        return value instanceof Double number && number == 1 ? 2.0 : 1.0;
    }

    /** Returns an unrelated string with the same hash code. */
    public static String withSameHash(String text) {
        long rest = Integer.toUnsignedLong(
                text.hashCode() - String.valueOf(LETTER).repeat(HASH_DIGITS).hashCode());
        char[] letters = new char[HASH_DIGITS];
        for (int i = HASH_DIGITS - 1; i >= 0; i--) {
            letters[i] = (char) (LETTER + rest % 31);
            rest /= 31;
        }
        return new String(letters);
    }
}
