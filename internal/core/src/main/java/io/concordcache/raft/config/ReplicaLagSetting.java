package io.concordcache.raft.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The property {@code concord.replica-lag}: how far a read replica of the database can be behind, from 0 to one day. If it is too short, stale
 * data is cached. If it is too long, a changed key stays uncached for longer. The adapters read it, not the store.
 */
public final class ReplicaLagSetting {
    public static final String PROPERTY = "concord.replica-lag";
    public static final Duration DEFAULT = Duration.ofMinutes(1);

    private ReplicaLagSetting() {}

    /**
     * Reads the property from MicroProfile Config, the system properties or the environment.
     *
     * @return null if it is not set, and with the Spring Boot starter, which has its own sources
     * @throws ConfigurationException if it is invalid
     */
    public static @Nullable Duration read(ClassLoader application) {
        if (MicroProfileConfig.isSpring(application)) {
            return null;
        }
        return Optional.ofNullable(MicroProfileConfig.read(application, PROPERTY, List.of(""))
                        .get(""))
                .map(MicroProfileConfig.Property::value)
                .or(() -> Optional.ofNullable(System.getProperty(PROPERTY)))
                .or(() -> Optional.ofNullable(System.getenv(MicroProfileConfig.variable(PROPERTY))))
                .map(ReplicaLagSetting::parse)
                .orElse(null);
    }

    /** Parses a value, and throws a {@link ConfigurationException} if it is invalid. */
    public static Duration parse(String text) {
        String problem = "is out of range";
        try {
            Duration lag = Durations.parseMillis(text.strip());
            if (!lag.isNegative() && lag.compareTo(Duration.ofDays(1)) <= 0) {
                return lag;
            }
        } catch (IllegalArgumentException e) {
            problem = e.getMessage();
        }
        throw new ConfigurationException(PROPERTY + " = '" + text + "' " + problem + "; use 0s to 1d");
    }
}
