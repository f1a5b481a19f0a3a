package io.concordcache.annotations;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * What an application may choose. A CDI bean of this type, or system properties that begin with {@code jcache.annotations.}.
 *
 * @param createCaches which caches that do not exist are created at the first call that needs them: property {@code
 *     create-caches}, {@code generated}, {@code all} or {@code none}; default {@code generated}
 * @param statistics whether calls are counted for each method, by MXBeans in the domain {@code io.concordcache.annotations}:
 *     property {@code statistics}, {@code true} or {@code false}; default {@code false}
 * @param snapshotAge how old the database snapshot of a transaction may be, for isolation levels above read committed. A result
 *     that is computed in a transaction is not cached if its key was written within that time: property {@code
 *     snapshot-age-millis}, 0 or more; default 0
 * @param onUnavailable what a {@code @CacheResult} method does while Concord's store does not answer: property {@code on-unavailable},
 *     {@code run-method} or {@code fail}; default {@code run-method}
 */
public record AnnotationSettings(
        CreateCaches createCaches, boolean statistics, Duration snapshotAge, OnUnavailable onUnavailable) {
    /** What the names of system properties begin with. */
    public static final String PREFIX = "jcache.annotations.";

    private static final String CREATE_CACHES = PREFIX + "create-caches";
    private static final String STATISTICS = PREFIX + "statistics";

    private static final String SNAPSHOT_AGE = PREFIX + "snapshot-age-millis";

    private static final String ON_UNAVAILABLE = PREFIX + "on-unavailable";

    /** Without any property. */
    public static final AnnotationSettings DEFAULTS = new AnnotationSettings(CreateCaches.GENERATED, false);

    /** Which caches may be created by a call. */
    public enum CreateCaches {
        /** None: each must have been created before. */
        NONE,
        /** Those of methods that name none, so that their name is generated. A name that is written may be misspelt. */
        GENERATED,
        /** Any, as the reference implementation did. */
        ALL
    }

    /** What becomes of a {@code @CacheResult} call in an outage. Puts and removals fail in either case. */
    public enum OnUnavailable {
        /** The method runs, and its result is not cached. */
        RUN_METHOD,
        /** The call throws. */
        FAIL
    }

    /** Checks that each choice is made, and that the age is not negative. */
    public AnnotationSettings {
        Objects.requireNonNull(createCaches, "createCaches is null");
        Objects.requireNonNull(onUnavailable, "onUnavailable is null");
        if (snapshotAge.isNegative()) {
            throw new IllegalArgumentException("snapshotAge must not be negative: " + snapshotAge);
        }
    }

    /** Settings with which methods run in an outage. */
    public AnnotationSettings(CreateCaches createCaches, boolean statistics, Duration snapshotAge) {
        this(createCaches, statistics, snapshotAge, OnUnavailable.RUN_METHOD);
    }

    /** Settings for transactions that read committed data. */
    public AnnotationSettings(CreateCaches createCaches, boolean statistics) {
        this(createCaches, statistics, Duration.ZERO);
    }

    /**
     * From properties such as the system's.
     *
     * @throws IllegalArgumentException for a property with the prefix that is not known, or a value that is not; the message
     *     says what is
     */
    public static AnnotationSettings from(Properties properties) {
        List<String> known = List.of(CREATE_CACHES, STATISTICS, SNAPSHOT_AGE, ON_UNAVAILABLE);
        for (String name : properties.stringPropertyNames()) {
            if (name.startsWith(PREFIX) && !known.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown setting " + name + "; there are " + String.join(" and ", known));
            }
        }
        return new AnnotationSettings(
                createCaches(properties.getProperty(CREATE_CACHES, "generated")),
                statistics(properties.getProperty(STATISTICS, "false")),
                snapshotAge(properties.getProperty(SNAPSHOT_AGE, "0")),
                onUnavailable(properties.getProperty(ON_UNAVAILABLE, "run-method")));
    }

    private static OnUnavailable onUnavailable(String text) {
        return switch (text) {
            case "run-method" -> OnUnavailable.RUN_METHOD;
            case "fail" -> OnUnavailable.FAIL;
            default ->
                throw new IllegalArgumentException(ON_UNAVAILABLE + " is '" + text + "'; it can be run-method or fail");
        };
    }

    private static Duration snapshotAge(String text) {
        if (!text.matches("[0-9]{1,12}")) {
            throw new IllegalArgumentException(
                    SNAPSHOT_AGE + " is '" + text + "'; it must be a number of milliseconds, such as 30000");
        }
        return Duration.ofMillis(Long.parseLong(text));
    }

    private static CreateCaches createCaches(String text) {
        for (CreateCaches choice : CreateCaches.values()) {
            if (lower(choice).equals(text)) {
                return choice;
            }
        }
        throw new IllegalArgumentException(CREATE_CACHES + " is '" + text + "'; it can be "
                + Arrays.stream(CreateCaches.values())
                        .map(AnnotationSettings::lower)
                        .collect(Collectors.joining(", ")));
    }

    private static boolean statistics(String text) {
        return switch (text) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException(STATISTICS + " is '" + text + "'; it can be true or false");
        };
    }

    private static String lower(CreateCaches choice) {
        return choice.name().toLowerCase(Locale.ROOT);
    }
}
