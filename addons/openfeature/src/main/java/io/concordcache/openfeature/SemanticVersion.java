package io.concordcache.openfeature;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A version of Semantic Versioning 2.0 for flagd's {@code sem_ver}, which also accepts {@code v1.2.3}, {@code 1.2} and {@code 1}. */
record SemanticVersion(long major, long minor, long patch, List<String> preRelease) {
    private static final String PART = "(0|[1-9]\\d{0,15})";
    private static final Pattern FORMAT = Pattern.compile(
            "[vV]?" + PART + "(?:\\." + PART + "(?:\\." + PART + "(?:-([0-9A-Za-z.-]+))?(?:\\+[0-9A-Za-z.-]+)?)?)?");
    private static final Pattern DIGITS = Pattern.compile("\\d+");
    private static final Comparator<SemanticVersion> PRECEDENCE = Comparator.comparingLong(SemanticVersion::major)
            .thenComparingLong(SemanticVersion::minor)
            .thenComparingLong(SemanticVersion::patch)
            .thenComparing(version -> version.preRelease().isEmpty())
            .thenComparing(SemanticVersion::preRelease, SemanticVersion::comparePreReleases);

    /** Null if a version or the operator is invalid. */
    static @Nullable Boolean matches(String left, String operator, String right) {
        SemanticVersion one = parse(left);
        SemanticVersion other = parse(right);
        if (one == null || other == null) {
            return null;
        }
        int order = PRECEDENCE.compare(one, other);
        return switch (operator) {
            case "=" -> order == 0;
            case "!=" -> order != 0;
            case "<" -> order < 0;
            case "<=" -> order <= 0;
            case ">" -> order > 0;
            case ">=" -> order >= 0;
            case "^" -> one.major == other.major;
            case "~" -> one.major == other.major && one.minor == other.minor;
            default -> null;
        };
    }

    private static @Nullable SemanticVersion parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        String preRelease = parts.group(4);
        return new SemanticVersion(
                number(parts.group(1)),
                number(parts.group(2)),
                number(parts.group(3)),
                preRelease == null ? List.of() : List.of(preRelease.split("\\.", -1)));
    }

    private static long number(@Nullable String digits) {
        return digits == null ? 0 : Long.parseLong(digits);
    }

    private static int comparePreReleases(List<String> left, List<String> right) {
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            int order = compareIdentifiers(left.get(i), right.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(left.size(), right.size());
    }

    private static int compareIdentifiers(String left, String right) {
        boolean isLeftNumeric = DIGITS.matcher(left).matches();
        if (isLeftNumeric != DIGITS.matcher(right).matches()) {
            return isLeftNumeric ? -1 : 1;
        }
        return isLeftNumeric ? new BigInteger(left).compareTo(new BigInteger(right)) : left.compareTo(right);
    }
}
