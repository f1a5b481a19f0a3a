package io.concordcache.spring.cache;

import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.Durations;
import java.time.Duration;
import org.springframework.core.env.Environment;

/**
 * The property {@code concord.replica-lag}.
 *
 * @param lag how far a read replica can be behind; 0 to one day, by default a minute. If too short, stale results are cached. If too long, a
 *     changed key stays uncached for longer
 * @param isExplicit whether the application has set it, and so declares that it has replicas
 */
public record ReplicaSettings(Duration lag, boolean isExplicit) {
    private static final String PROPERTY = "concord.replica-lag";

    /** Reads the property, and throws a {@link ConfigurationException} if it is invalid. */
    public static ReplicaSettings of(Environment environment) {
        String text = environment.getProperty(PROPERTY);
        if (text == null) {
            return new ReplicaSettings(Duration.ofMinutes(1), false);
        }
        String problem = "is out of range";
        try {
            Duration lag = Durations.parseMillis(text.strip());
            if (!lag.isNegative() && lag.compareTo(Duration.ofDays(1)) <= 0) {
                return new ReplicaSettings(lag, true);
            }
        } catch (IllegalArgumentException e) {
            problem = e.getMessage();
        }
        throw new ConfigurationException(PROPERTY + " = '" + text + "' " + problem + "; use 0s to 1d");
    }
}
