package io.concordcache.hibernate.config;

import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.MicroProfileConfig;
import io.concordcache.raft.config.ReplicaLagSetting;
import io.concordcache.raft.text.Switches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.hibernate.cache.CacheException;

/**
 * What {@code concord.hibernate.*} in MicroProfile Config says about one persistence unit.
 *
 * @param unit the name of the persistence unit
 * @param isRequired whether Concord must be its second-level cache
 * @param defaults {@code hibernate.cache.concord.*} properties, which the unit's own override
 */
public record MicroProfileSettings(String unit, boolean isRequired, Map<String, String> defaults) {
    private static final String PREFIX = "concord.hibernate.";
    private static final String ENABLED = "enabled";
    private static final String EXCLUDED_UNITS = "excluded-units";

    /**
     * Reads the configuration of the current thread's application.
     *
     * @param properties the Hibernate properties of the unit
     * @throws CacheException if the configuration cannot be read, or {@code enabled} is not a boolean
     */
    public static MicroProfileSettings of(Map<String, Object> properties) {
        List<String> known = new ArrayList<>(List.of(ENABLED, EXCLUDED_UNITS));
        known.addAll(SettingNames.GLOBAL);
        known.addAll(SettingNames.PER_REGION);
        Map<String, String> values = new TreeMap<>();
        try {
            MicroProfileConfig.rejectUnreadFile(
                    ApplicationLoader.current(), PREFIX, Set.of(ENABLED, SettingNames.AUTOMATIC)::contains);
            MicroProfileConfig.read(ApplicationLoader.current(), PREFIX, known)
                    .forEach((key, property) -> values.put(key, property.value().strip()));
            Duration lag = ReplicaLagSetting.read(ApplicationLoader.current());
            if (lag != null) {
                values.putIfAbsent(SettingNames.REPLICA_LAG, lag.toMillis() + "ms");
            }
        } catch (ConfigurationException e) {
            throw new CacheException(e.getMessage(), e);
        }
        String unit = Objects.toString(properties.get("hibernate.persistenceUnitName"), "<default>");
        String enabled = values.remove(ENABLED);
        List<String> excluded = RegionSettings.list(Objects.toString(values.remove(EXCLUDED_UNITS), ""));
        if (excluded.contains(unit) || (enabled != null && !parseEnabled(enabled))) {
            return new MicroProfileSettings(unit, false, Map.of());
        }
        Map<String, String> defaults = new TreeMap<>();
        values.forEach((key, value) -> defaults.put(RegionSettings.PREFIX + key, value));
        boolean isAutomatic = RegionSettings.isAutomatic(Map.copyOf(defaults));
        return new MicroProfileSettings(unit, enabled != null || isAutomatic, defaults);
    }

    private static boolean parseEnabled(String text) {
        Boolean isEnabled = Switches.tryParse(text);
        if (isEnabled == null) {
            throw new CacheException(PREFIX + ENABLED + " is '" + text + "'; expected true or false");
        }
        return isEnabled;
    }

    /** Returns the error for a unit that cannot use Concord. */
    public CacheException notActive(String cause, String remedy) {
        return new CacheException("Concord was requested as the second-level cache, but persistence unit '" + unit
                + "' " + cause + ". " + remedy + ", or list the unit in " + PREFIX + EXCLUDED_UNITS);
    }
}
