package io.concordcache.spring.cache;

import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.ReplicaLagSetting;
import java.time.Duration;
import org.springframework.core.env.Environment;

/**
 * The property {@code concord.replica-lag}.
 *
 * @param lag how far a read replica can be behind
 * @param isExplicit whether the application has set it, and so declares that it has replicas
 */
public record ReplicaSettings(Duration lag, boolean isExplicit) {
    /** Reads the property, and throws a {@link ConfigurationException} if it is invalid. */
    public static ReplicaSettings of(Environment environment) {
        String text = environment.getProperty(ReplicaLagSetting.PROPERTY);
        return new ReplicaSettings(
                text == null ? ReplicaLagSetting.DEFAULT : ReplicaLagSetting.parse(text), text != null);
    }
}
