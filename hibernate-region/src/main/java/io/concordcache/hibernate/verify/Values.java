package io.concordcache.hibernate.verify;

import io.concordcache.raft.core.value.Bytes;
import java.math.BigDecimal;
import java.text.Collator;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Compares values without a mapping. Only instances of well-known classes can be found different. */
final class Values {
    private static final List<Class<?>> WITH_VALUE_EQUALITY = List.of(
            String.class,
            Number.class,
            Boolean.class,
            Character.class,
            Enum.class,
            UUID.class,
            TemporalAccessor.class,
            TemporalAmount.class,
            Date.class,
            Calendar.class);

    private static final ClassValue<Boolean> IS_WELL_KNOWN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.isArray() || WITH_VALUE_EQUALITY.stream().anyMatch(known -> known.isAssignableFrom(type));
        }
    };

    private Values() {}

    static boolean isWellKnown(Object value) {
        return value instanceof String || value instanceof Number || IS_WELL_KNOWN.get(value.getClass());
    }

    static Match compare(@Nullable Object cached, @Nullable Object loaded) {
        if (cached == null || loaded == null) {
            return Match.of(cached == null && loaded == null);
        }
        if (cached instanceof Object[] some && loaded instanceof Object[] others) {
            return some.length == others.length
                    ? Match.ofAll(some.length, i -> compare(some[i], others[i]))
                    : Match.DIFFERENT;
        }
        if (cached instanceof double[] some && loaded instanceof double[] others && some.length == others.length) {
            return Match.ofAll(some.length, i -> compare(some[i], others[i]));
        }
        if (Objects.deepEquals(normalize(cached), normalize(loaded))) {
            return Match.SAME;
        }
        if (isWidened(cached, loaded) || isWidened(loaded, cached)) {
            return Match.UNKNOWN;
        }
        return isWellKnown(cached) && (cached.getClass() == loaded.getClass() || cached instanceof Enum)
                ? Match.DIFFERENT
                : Match.UNKNOWN;
    }

    /** PostgreSQL's driver widens a float from its decimal digits at first, and from its bits once a statement has run several times. */
    private static boolean isWidened(Object fromBits, Object fromDigits) {
        return (fromBits instanceof Double || fromBits instanceof BigDecimal)
                && fromBits instanceof Number bits
                && fromDigits instanceof Number digits
                && bits.doubleValue() != digits.doubleValue()
                && bits.doubleValue() == (double) bits.floatValue()
                && digits.doubleValue() == Double.parseDouble(Float.toString(bits.floatValue()));
    }

    /** The same for values that the database may spell or round in several ways, such as keys and aggregates. */
    static Match compareLoosely(@Nullable Object cached, @Nullable Object loaded) {
        if (cached instanceof Object[] some && loaded instanceof Object[] others && some.length == others.length) {
            return Match.ofAll(some.length, i -> compareLoosely(some[i], others[i]));
        }
        Match exact = compare(cached, loaded);
        return exact == Match.DIFFERENT && areClose(cached, loaded) ? Match.UNKNOWN : exact;
    }

    private static boolean areClose(@Nullable Object cached, @Nullable Object loaded) {
        if (cached instanceof String one && loaded instanceof String other) {
            Collator collator = Collator.getInstance(Locale.ROOT);
            collator.setStrength(Collator.PRIMARY);
            return collator.equals(
                    one.stripTrailing().toUpperCase(Locale.ROOT),
                    other.stripTrailing().toUpperCase(Locale.ROOT));
        }
        // The order of a sum's terms can change it by any amount.
        return loaded != null && (cached instanceof Double || cached instanceof Float);
    }

    /** Returns a form that is equal for all representations of a value. */
    static @Nullable Object normalize(@Nullable Object value) {
        if (value instanceof Object[] parts) {
            return Arrays.stream(parts).<@Nullable Object>map(Values::normalize).toList();
        } else if (value instanceof byte[] bytes) {
            return Bytes.wrap(bytes);
        } else if (value instanceof BigDecimal number) {
            return number.stripTrailingZeros();
        } else if (value instanceof Double || value instanceof Float) {
            return ((Number) value).doubleValue() + 0.0; // drops the sign of zero
        } else if (value instanceof OffsetDateTime time) {
            return time.toInstant();
        } else if (value instanceof ZonedDateTime time) {
            return time.toInstant();
        } else if (value instanceof OffsetTime time) {
            return time.withOffsetSameInstant(ZoneOffset.UTC);
        }
        return value instanceof Calendar time ? time.toInstant() : value;
    }
}
