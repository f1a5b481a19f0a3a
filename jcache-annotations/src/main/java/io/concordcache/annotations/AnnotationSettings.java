package io.concordcache.annotations;

import io.concordcache.raft.text.Switches;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Settings for the cache annotations, supplied as a CDI bean of this type or as system or MicroProfile Config properties with the prefix
 * {@code jcache.annotations.}. Immutable.
 *
 * @param createCaches which missing caches are created on first use: property {@code create-caches}, {@code generated},
 *     {@code all} or {@code none}; default {@code all}
 * @param statistics whether per-method statistics are published as MXBeans in the domain
 *     {@code io.concordcache.annotations}: property {@code statistics}, {@code true} or {@code false}; default
 *     {@code false}
 * @param onUnavailable how a {@code @CacheResult} method behaves while Concord's store is unavailable: property
 *     {@code on-unavailable}, {@code run-method} or {@code fail}; default {@code run-method}
 * @param readTimeout how long a {@code @CacheResult} lookup waits for Concord's cluster before {@code onUnavailable} applies: property
 *     {@code read-timeout-millis}, 1 to 60000, {@code auto} (zero: 100 ms, or more on a slow network) or {@code off} (null); default {@code off}
 */
public record AnnotationSettings(
        CreateCaches createCaches,
        boolean statistics,
        OnUnavailable onUnavailable,
        @Nullable Duration readTimeout) {
    /** The prefix of the system properties. */
    public static final String PREFIX = "jcache.annotations.";

    private static final String CREATE_CACHES = PREFIX + "create-caches";
    private static final String STATISTICS = PREFIX + "statistics";
    private static final String ON_UNAVAILABLE = PREFIX + "on-unavailable";
    private static final String READ_TIMEOUT = PREFIX + "read-timeout-millis";

    /** The names of all properties, with their prefix. */
    public static final List<String> PROPERTY_NAMES = List.of(CREATE_CACHES, STATISTICS, ON_UNAVAILABLE, READ_TIMEOUT);

    /** The settings that apply when no property is set. */
    public static final AnnotationSettings DEFAULTS = new AnnotationSettings(CreateCaches.ALL, false);

    /** Selects which missing caches a call may create. */
    public enum CreateCaches {
        /** None: every cache must already exist. */
        NONE,
        /** Only caches with a generated name, for methods that specify none. An explicit name may be misspelt. */
        GENERATED,
        /** Any cache, as in the reference implementation. */
        ALL
    }

    /** The behaviour of a {@code @CacheResult} call during an outage. Puts and removals always fail. */
    public enum OnUnavailable {
        /** The method runs, and its result is not cached. */
        RUN_METHOD,
        /** The call throws. So does any call whose value the cache rejects. */
        FAIL
    }

    /**
     * Validates the settings.
     *
     * @throws NullPointerException if an argument other than {@code readTimeout} is null
     * @throws IllegalArgumentException if {@code readTimeout} is negative or exceeds a minute
     */
    public AnnotationSettings {
        Objects.requireNonNull(createCaches, "createCaches is null");
        Objects.requireNonNull(onUnavailable, "onUnavailable is null");
        if (readTimeout != null && (readTimeout.isNegative() || readTimeout.compareTo(Duration.ofMinutes(1)) > 0)) {
            throw new IllegalArgumentException("readTimeout must be between zero and a minute: " + readTimeout);
        }
    }

    /** Creates settings without a read timeout. */
    public AnnotationSettings(CreateCaches createCaches, boolean statistics, OnUnavailable onUnavailable) {
        this(createCaches, statistics, onUnavailable, null);
    }

    /** Creates settings that also use {@link OnUnavailable#RUN_METHOD}. */
    public AnnotationSettings(CreateCaches createCaches, boolean statistics) {
        this(createCaches, statistics, OnUnavailable.RUN_METHOD);
    }

    /**
     * Parses settings from properties, such as the system properties.
     *
     * @throws IllegalArgumentException if a property with the prefix is unknown or has an invalid value; the message
     *     lists the valid ones
     */
    public static AnnotationSettings from(Properties properties) {
        for (String name : properties.stringPropertyNames()) {
            if (name.startsWith(PREFIX) && !PROPERTY_NAMES.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown setting " + name + "; valid settings are " + String.join(", ", PROPERTY_NAMES));
            }
        }
        return new AnnotationSettings(
                createCaches(properties.getProperty(CREATE_CACHES, "all")),
                statistics(properties.getProperty(STATISTICS, "false")),
                onUnavailable(properties.getProperty(ON_UNAVAILABLE, "run-method")),
                readTimeout(properties.getProperty(READ_TIMEOUT, "off")));
    }

    private static @Nullable Duration readTimeout(String text) {
        if (text.matches("[1-9][0-9]{0,4}") && Integer.parseInt(text) <= 60_000) {
            return Duration.ofMillis(Integer.parseInt(text));
        }
        if (Switches.isOff(text)) {
            return null;
        }
        if (text.equals("auto")) {
            return Duration.ZERO;
        }
        throw new IllegalArgumentException(READ_TIMEOUT + " is '" + text + "'; it must be off, auto or 1 to 60000");
    }

    private static OnUnavailable onUnavailable(String text) {
        return switch (text) {
            case "run-method" -> OnUnavailable.RUN_METHOD;
            case "fail" -> OnUnavailable.FAIL;
            default ->
                throw new IllegalArgumentException(
                        ON_UNAVAILABLE + " is '" + text + "'; it must be run-method or fail");
        };
    }

    private static CreateCaches createCaches(String text) {
        for (CreateCaches choice : CreateCaches.values()) {
            if (lower(choice).equals(text)) {
                return choice;
            }
        }
        throw new IllegalArgumentException(CREATE_CACHES + " is '" + text + "'; it must be "
                + Arrays.stream(CreateCaches.values())
                        .map(AnnotationSettings::lower)
                        .collect(Collectors.joining(", ")));
    }

    private static boolean statistics(String text) {
        Boolean isOn = Switches.tryParse(text);
        if (isOn == null) {
            throw new IllegalArgumentException(STATISTICS + " is '" + text + "'; it must be true or false");
        }
        return isOn;
    }

    private static String lower(CreateCaches choice) {
        return choice.name().toLowerCase(Locale.ROOT);
    }
}
