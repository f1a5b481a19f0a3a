package io.concordcache.spring;

import io.concordcache.raft.config.Durations;
import io.concordcache.raft.config.KnownSetting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * A setting of another of Spring Boot's cache providers, with its equivalent. Holds only names and validated values, so it is safe to log.
 *
 * @param key the equivalent under {@code concord.caches.default.}; null if there is none
 */
record ReplacedSetting(String name, @Nullable String key, String value) {
    private static final String TTL = "time-to-live";
    private static final String SPEC = "spring.cache.caffeine.spec";

    static ReplacedSetting withoutEquivalent(String name) {
        return new ReplacedSetting(name, null, "");
    }

    private static ReplacedSetting of(String name, String key, String value) {
        boolean isValid = KnownSetting.ofCaches().stream()
                .anyMatch(setting -> setting.key().equals(key) && setting.problem(value) == null);
        return isValid ? new ReplacedSetting(name, key, value) : withoutEquivalent(name);
    }

    static List<ReplacedSetting> ofRedis(Binder binder) {
        String prefix = "spring.cache.redis.";
        List<ReplacedSetting> settings = new ArrayList<>(timeToLive(binder, prefix + TTL));
        String statistics = prefix + "enable-statistics";
        binder.bind(statistics, Boolean.class)
                .ifBound(isOn -> settings.add(of(statistics, "statistics", isOn.toString())));
        settings.addAll(
                present(binder, prefix + "cache-null-values", prefix + "key-prefix", prefix + "use-key-prefix"));
        return settings;
    }

    static List<ReplacedSetting> ofCouchbase(Binder binder) {
        return timeToLive(binder, "spring.cache.couchbase.expiration");
    }

    static List<ReplacedSetting> ofInfinispan(Binder binder) {
        return present(binder, "spring.cache.infinispan.config");
    }

    static List<ReplacedSetting> ofCaffeine(Binder binder) {
        List<ReplacedSetting> settings = new ArrayList<>(ofCaffeineSpec(binder));
        settings.addAll(present(binder, "spring.cache.caffeine.cache-mode"));
        return settings;
    }

    /** An idle timeout becomes a TTL, which expires no later. Of two expiries the shorter comes first. */
    private static List<ReplacedSetting> ofCaffeineSpec(Binder binder) {
        return Stream.of(binder.bind(SPEC, String.class).orElse("").split(","))
                .filter(option -> !option.isBlank())
                .map(option -> option.split("=", 2))
                .map(parts -> ofCaffeineOption(parts[0].strip(), parts.length == 1 ? "" : parts[1].strip()))
                .sorted(Comparator.comparing(
                        setting -> TTL.equals(setting.key) ? Durations.parse(setting.value) : Duration.ZERO))
                .toList();
    }

    private static ReplacedSetting ofCaffeineOption(String option, String value) {
        String name = option + " in " + SPEC;
        return switch (option) {
            case "maximumSize" -> of(name, "max-entries", value.replace("_", ""));
            case "expireAfterWrite", "expireAfterAccess" -> ofDuration(name, TTL, value);
            case "refreshAfterWrite" -> ofDuration(name, "refresh-after", value);
            case "recordStats" -> of(name, "statistics", "true");
            case "initialCapacity", "maximumWeight", "weakKeys", "weakValues", "softValues" -> withoutEquivalent(name);
            default -> withoutEquivalent(SPEC);
        };
    }

    private static ReplacedSetting ofDuration(String name, String key, String text) {
        try {
            return of(
                    name,
                    key,
                    Durations.print(Durations.parse(text.replace("_", "").toLowerCase(Locale.ROOT))));
        } catch (IllegalArgumentException e) {
            return withoutEquivalent(name);
        }
    }

    private static List<ReplacedSetting> timeToLive(Binder binder, String name) {
        return binder.bind(name, Duration.class)
                .map(time ->
                        List.of(of(name, TTL, time.isZero() || time.isNegative() ? "none" : Durations.print(time))))
                .orElse(List.of());
    }

    private static List<ReplacedSetting> present(Binder binder, String... names) {
        return Stream.of(names)
                .filter(name -> binder.bind(name, String.class).isBound())
                .map(ReplacedSetting::withoutEquivalent)
                .toList();
    }
}
