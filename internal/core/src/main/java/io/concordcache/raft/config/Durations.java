package io.concordcache.raft.config;

import io.concordcache.raft.text.Switches;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats durations: a whole number with a unit, such as {@code 250ms}, {@code 30s}, {@code 5 m}, {@code 2h}
 * or {@code 1d}, or ISO-8601, such as {@code PT1M30S}.
 */
public final class Durations {
    private static final Pattern TEXT = Pattern.compile("(\\d+)\\s*(ms|s|m|h|d)");
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "ms", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS);
    private static final List<String> UNITS_DOWN = List.of("d", "h", "m", "s", "ms");
    private static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE);

    private Durations() {}

    /**
     * Parses a duration whose milliseconds fit into a {@code long}. In ISO-8601 it may be negative or finer than a
     * millisecond.
     *
     * @throws IllegalArgumentException if the text is invalid; the message is a predicate such as "is not a duration"
     */
    public static Duration parse(String text) {
        Duration duration = parseAny(text);
        if (duration.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("is too large");
        }
        return duration;
    }

    private static Duration parseAny(String text) {
        Matcher matcher = TEXT.matcher(text);
        try {
            if (matcher.matches()) {
                ChronoUnit unit = Objects.requireNonNull(UNITS.get(matcher.group(2)));
                return Duration.of(Long.parseLong(matcher.group(1)), unit);
            }
            if (NUMBER.matcher(text).matches()) {
                throw new IllegalArgumentException("has no unit");
            }
            return Duration.parse(text);
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException("is too large", e);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("is not a duration", e);
        }
    }

    /**
     * As {@link #parse}, but requires whole milliseconds.
     *
     * @throws IllegalArgumentException also if the duration is finer than a millisecond
     */
    public static Duration parseMillis(String text) {
        Duration duration = parse(text);
        if (!duration.equals(duration.truncatedTo(ChronoUnit.MILLIS))) {
            throw new IllegalArgumentException("is finer than a millisecond");
        }
        return duration;
    }

    /** Formats a duration in the largest unit that divides it. */
    public static String print(Duration duration) {
        for (String unit : UNITS_DOWN) {
            Duration one = Objects.requireNonNull(UNITS.get(unit)).getDuration();
            long count = duration.dividedBy(one);
            if (count > 0 && one.multipliedBy(count).equals(duration)) {
                return count + unit;
            }
        }
        return duration.toString();
    }

    /**
     * Parses a read timeout. Returns zero for {@code auto}, and null for {@code off}, which YAML turns into {@code false}.
     *
     * @throws IllegalArgumentException if it is invalid; the message names the setting
     */
    public static @Nullable Duration parseReadTimeout(String setting, String text) {
        String word = text.strip();
        if (Switches.isOff(word)) {
            return null;
        }
        if (word.equalsIgnoreCase("auto")) {
            return Duration.ZERO;
        }
        String problem = setting + " is '" + text + "'; expected auto, off or 1ms to 1m";
        Duration time;
        try {
            time = parse(word);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
        if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofMinutes(1)) > 0) {
            throw new IllegalArgumentException(problem);
        }
        return time;
    }
}
