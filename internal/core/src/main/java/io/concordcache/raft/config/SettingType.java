package io.concordcache.raft.config;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.memory.MemoryLimit;
import io.concordcache.raft.text.Switches;
import io.concordcache.raft.tls.TextFile;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The syntax, range, parser and printer of one kind of value. Printed values parse back to equal values.
 *
 * @param unit the kind of value, with its unit
 * @param allowed a description of the legal values
 * @param forms examples of the syntax
 * @param list whether a file may give a sequence
 * @param parser throws IllegalArgumentException with a predicate that follows the value: "is not a duration"
 * @param word an additional keyword, or null
 * @param wordValue the value of that keyword; null for "no value"
 */
record SettingType<T>(
        String unit,
        String allowed,
        String forms,
        boolean list,
        Function<String, T> parser,
        Function<T, String> printer,
        @Nullable String word,
        @Nullable T wordValue) {
    static final long KB = 1L << 10;
    static final long MB = 1L << 20;
    static final long GB = 1L << 30;

    private static final Pattern SIZE =
            Pattern.compile("(\\d+)(?:\\.(\\d{1,20}))?\\s*(?:([KMGT])I?B?|B)?", Pattern.CASE_INSENSITIVE);
    private static final String SIZE_UNITS = "KMGT";
    private static final int LARGEST_PRINTED_POWER = 3;
    private static final String PATH_UNIT = "path, absolute or relative to the working directory of the JVM";
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    /** More digits than any legal number has. Parsing a very long number is slow. */
    private static final int MOST_DIGITS = 100;

    /**
     * Permissive for compatibility with earlier releases, but a name's boundaries must be visible in logs and in the
     * console.
     */
    private static final Pattern NAME = Pattern.compile("[^\\s\\p{Cntrl}](?:[^\\p{Cntrl}]{0,198}[^\\s\\p{Cntrl}])?");

    /** Matches one segment, because a regex for the whole name would recurse for each segment. */
    private static final Pattern IDENTIFIER =
            Pattern.compile("\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*");

    /** Parses the text. Returns null only if the type has a keyword for "no value". */
    @Nullable
    T parse(String text) {
        try {
            return parseExactly(text);
        } catch (IllegalArgumentException e) {
            String plain = TextFile.withPlainSpaces(text);
            if (!plain.equals(text)) {
                return parse(plain.strip());
            }
            if ("off".equals(word) && Switches.isOff(text)) {
                return wordValue;
            }
            throw e;
        }
    }

    /** Returns whether a value names a file or a directory. */
    boolean isPath() {
        return unit.equals(PATH_UNIT);
    }

    private @Nullable T parseExactly(String text) {
        if (word == null || !text.equalsIgnoreCase(word)) {
            return parser.apply(text);
        }
        if (text.equals(word)) {
            return wordValue;
        }
        try {
            return parser.apply(text); // NONE may be a path or a password
        } catch (IllegalArgumentException e) {
            return wordValue;
        }
    }

    /** Returns the canonical text of a value; "not set" for null if the type has no keyword for it. */
    String print(@Nullable T value) {
        if (word != null && Objects.equals(value, wordValue)) {
            return word;
        }
        return value == null ? "not set" : printer.apply(value);
    }

    /** Returns this type with another description of its legal values. */
    SettingType<T> withAllowed(String description) {
        return new SettingType<>(unit, description, forms, list, parser, printer, word, wordValue);
    }

    /** Returns this type with an additional keyword. */
    SettingType<T> orWord(String extra, @Nullable T value) {
        return new SettingType<>(
                unit, allowed + ", or " + extra, forms + ", or " + extra, list, parser, printer, extra, value);
    }

    static SettingType<Duration> duration(Duration min, Duration max) {
        return between(
                "duration, to the millisecond",
                "250ms, 30s, 5m, 2h, 1d or PT1M30S",
                min,
                max,
                Durations::parseMillis,
                Durations::print);
    }

    static SettingType<Long> size(long min, long max) {
        return between(
                "size in bytes", "65536, 512KB, 64MB or 1GB", min, max, SettingType::parseSize, SettingType::printSize);
    }

    /** A size of at least {@code min} bytes, or a share of the heap. */
    static SettingType<MemoryLimit> memory(long min) {
        SettingType<Long> sizes = size(min, Long.MAX_VALUE);
        SettingType<Long> shares = count("percent", 1, MemoryLimit.MAX_PERCENT);
        return of(
                "size in bytes, or share of the heap",
                printSize(min) + " to " + MemoryLimit.MAX_PERCENT + "% of the heap",
                "512MB, 4GB or 40%",
                text -> text.endsWith("%")
                        ? MemoryLimit.ofPercent(Math.toIntExact(shares.parser.apply(
                                text.substring(0, text.length() - 1).strip())))
                        : MemoryLimit.ofBytes(sizes.parser.apply(text)),
                limit -> limit.percent() > 0 ? limit.percent() + "%" : printSize(limit.bytes()));
    }

    static SettingType<Long> count(String unit, long min, long max) {
        return between(
                unit,
                "a plain number such as " + Math.min(max, 10_000),
                min,
                max,
                SettingType::parseCount,
                n -> Long.toString(n));
    }

    static SettingType<Boolean> bool() {
        return of("switch", "true or false", "true or false", Switches::parse, String::valueOf);
    }

    /** A switch that is printed as on or off. */
    static SettingType<Boolean> onOff() {
        return of("word", "on or off", "on or off", Switches::parse, on -> on ? "on" : "off");
    }

    /** One of these words, as text. */
    static SettingType<String> choiceOf(String unit, String... words) {
        return choice(unit, List.of(words));
    }

    static <T> SettingType<T> choice(String unit, List<T> values) {
        Map<String, T> words = values.stream().collect(Collectors.toMap(SettingType::lowerCase, v -> v));
        List<String> names = values.stream().map(SettingType::lowerCase).toList();
        String all = String.join(", ", names.subList(0, names.size() - 1)) + " or " + names.get(names.size() - 1);
        return of(
                unit,
                all,
                all,
                text -> {
                    T value = words.get(text.toLowerCase(Locale.ROOT));
                    if (value == null) {
                        throw new IllegalArgumentException("is not an allowed value");
                    }
                    return value;
                },
                SettingType::lowerCase);
    }

    static SettingType<String> name() {
        return of(
                "name",
                "1 to 200 characters, no control characters, no leading or trailing space",
                "a name such as orders-eu",
                text -> {
                    if (!NAME.matcher(text).matches()) {
                        throw new IllegalArgumentException("is not a valid name");
                    }
                    return text;
                },
                name -> name);
    }

    static SettingType<Path> directory() {
        return of(
                PATH_UNIT,
                "any path",
                "a path such as /var/lib/concord",
                text -> {
                    if (text.isEmpty()) {
                        throw new IllegalArgumentException("is empty");
                    }
                    try {
                        return Path.of(text);
                    } catch (InvalidPathException e) {
                        throw new IllegalArgumentException("is not a valid path", e);
                    }
                },
                Path::toString);
    }

    static SettingType<HostPort> address() {
        return of(
                "address and port",
                "a host name or address and a port from 1 to 65535",
                "127.0.0.1:7400 or [::1]:7400",
                HostPort::parse,
                HostPort::toString);
    }

    static SettingType<List<Member>> members() {
        return new SettingType<>(
                "list of members; comma-separated, or a YAML list",
                "host:port, or id=host:port",
                "a:7800,b:7800,c:7800 or one=10.0.0.1:7800,two=10.0.0.2:7800,three=10.0.0.3:7800",
                true,
                SettingType::parseMembers,
                list -> list.stream().map(Member::toString).collect(Collectors.joining(",")),
                null,
                null);
    }

    private static List<Member> parseMembers(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .map(SettingType::parseMember)
                .toList();
    }

    private static Member parseMember(String text) {
        try {
            return Member.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "contains " + MessageText.quote(text) + ", which is not a valid member", e);
        }
    }

    static SettingType<String> text(String unit, String forms) {
        return of(unit, "any text", forms, text -> text, text -> text);
    }

    static SettingType<List<String>> classPatterns() {
        return new SettingType<>(
                "list of class name patterns; comma-separated, or a YAML list",
                "classes, packages ending in .*, packages with their subpackages ending in .**, or ** for every class",
                "com.acme.Order,com.acme.model.*",
                true,
                SettingType::parsePatterns,
                list -> String.join(",", list),
                null,
                null);
    }

    private static <T> SettingType<T> of(
            String unit, String allowed, String forms, Function<String, T> parser, Function<T, String> printer) {
        return new SettingType<>(unit, allowed, forms, false, parser, printer, null, null);
    }

    private static <T extends Comparable<T>> SettingType<T> between(
            String unit, String forms, T min, T max, Function<String, T> parser, Function<T, String> printer) {
        String range = printer.apply(min) + (min.equals(max) ? "" : " to " + printer.apply(max));
        return of(
                unit,
                range,
                forms,
                text -> {
                    if (text.startsWith("-")) {
                        throw new IllegalArgumentException("is negative");
                    }
                    T value = parser.apply(text);
                    if (value.compareTo(min) < 0) {
                        throw new IllegalArgumentException("is too small");
                    }
                    if (value.compareTo(max) > 0) {
                        throw new IllegalArgumentException("is too large");
                    }
                    return value;
                },
                printer);
    }

    private static long parseSize(String text) {
        Matcher matcher = SIZE.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("is not a size");
        }
        String whole = matcher.group(1);
        String fraction = matcher.group(2);
        String unit = matcher.group(3);
        int power = unit == null ? 0 : SIZE_UNITS.indexOf(unit.toUpperCase(Locale.ROOT)) + 1;
        BigDecimal number = BigDecimal.valueOf(parseCount(whole));
        if (fraction != null) {
            if (power == 0) {
                throw new IllegalArgumentException("is not a whole number of bytes");
            }
            if (fraction.length() == 3 && number.signum() > 0) {
                throw new IllegalArgumentException("is ambiguous: the point may separate thousands");
            }
            number = new BigDecimal(whole + "." + fraction);
        }
        try {
            return number.multiply(BigDecimal.valueOf(1L << (10 * power)))
                    .toBigInteger()
                    .longValueExact();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("is too large", e);
        }
    }

    private static String printSize(long bytes) {
        for (int power = LARGEST_PRINTED_POWER; power > 0; power--) {
            long one = 1L << (10 * power);
            if (bytes >= one && bytes % one == 0) {
                return bytes / one + SIZE_UNITS.substring(power - 1, power) + "B";
            }
        }
        return Long.toString(bytes);
    }

    private static long parseCount(String text) {
        if (!NUMBER.matcher(text).matches()) {
            throw new IllegalArgumentException("is not a whole number");
        }
        if (text.length() > MOST_DIGITS) {
            throw new IllegalArgumentException("is too large");
        }
        try {
            return new BigInteger(text).longValueExact();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("is too large", e);
        }
    }

    private static List<String> parsePatterns(String text) {
        if (text.isEmpty()) {
            return List.of();
        }
        List<String> patterns =
                Arrays.stream(text.split(",", -1)).map(String::strip).toList();
        for (String pattern : patterns) {
            if (!isClassPattern(pattern)) {
                throw new IllegalArgumentException(
                        "contains " + MessageText.quote(pattern) + ", which is not a valid class pattern");
            }
        }
        return patterns;
    }

    private static boolean isClassPattern(String pattern) {
        if (pattern.equals("**")) {
            return true;
        }
        String names = pattern.endsWith(".**")
                ? pattern.substring(0, pattern.length() - 3)
                : pattern.endsWith(".*") ? pattern.substring(0, pattern.length() - 2) : pattern;
        return Arrays.stream(names.split("\\.", -1))
                .allMatch(part -> IDENTIFIER.matcher(part).matches());
    }

    private static String lowerCase(Object value) {
        return value.toString().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
