package io.concordcache.raft.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the configured values that have no effect, and logs them in one warning. They are not errors, because nodes of different
 * roles often share a file or an environment.
 */
final class IgnoredSettings {
    private static final Logger LOG = LoggerFactory.getLogger(IgnoredSettings.class);

    private final NodeRole role;
    private final Map<String, RawValue> byKey;
    private final List<String> ignored = new ArrayList<>();

    /** Finds the values whose setting does not apply to the role, or lacks a prerequisite. */
    IgnoredSettings(NodeRole role, Map<String, RawValue> byKey) {
        this.role = role;
        this.byKey = byKey;
        for (RawValue value : byKey.values()) {
            Setting<?> setting = settingOf(value);
            if (!setting.appliesTo(role)) {
                add(value);
            } else {
                String missing = missingPrerequisite(setting);
                if (missing != null) {
                    add(value, missing);
                }
            }
        }
    }

    /** Adds a value that is for another role. */
    void add(RawValue value) {
        if (!isDefault(value)) {
            ignored.add(value.key() + " (" + value.origin() + ")");
        }
    }

    /** Adds a value that takes effect only together with other settings. */
    void add(RawValue value, String prerequisite) {
        if (!isDefault(value)) {
            ignored.add(value.key() + " (" + value.origin() + "; needs " + prerequisite + ")");
        }
    }

    /** Logs keys and origins, never values, which may be secrets. */
    void warn() {
        if (ignored.isEmpty()) {
            return;
        }
        String hint = role == NodeRole.SINGLE_NODE && isSet(ClusterSettingTable.LISTEN)
                ? ". A single node opens no port, though listen makes it filter classes as a cluster does; to accept"
                        + " clients, also set members to this node's address"
                : "";
        LOG.warn("These settings have no effect on this {}: {}{}", role.label(), String.join(", ", ignored), hint);
    }

    private @Nullable String missingPrerequisite(Setting<?> setting) {
        if (setting.equals(SecuritySettingTable.TLS_CLIENT_CERTIFICATE)) {
            return isSet(SecuritySettingTable.TLS) ? null : "tls.enabled";
        }
        if (setting.equals(SecuritySettingTable.ADMIN_CLIENT_CERTIFICATE)) {
            return isSet(ClusterSettingTable.ADMIN) && isSet(SecuritySettingTable.TLS) ? null : "admin and tls.enabled";
        }
        if (setting.equals(ClusterSettingTable.MEMBERS_COUNT)) {
            return isSet(ClusterSettingTable.MEMBERS_DNS) ? null : "members.dns";
        }
        if (setting.equals(ClusterSettingTable.MEMBERS_AWAY)) {
            return isSet(ClusterSettingTable.MEMBERS_VOTERS) || isSet(ClusterSettingTable.LOST_MAJORITY)
                    ? null
                    : "members.voters or lost-majority";
        }
        if (setting.equals(CacheSettingTable.COMPRESSION_THRESHOLD)) {
            return isSet(CacheSettingTable.COMPRESSION) ? null : "compression";
        }
        return null;
    }

    /** Returns whether the setting differs from its default; for a cache setting, in any cache. */
    private boolean isSet(Setting<?> setting) {
        return byKey.values().stream().anyMatch(value -> settingOf(value).equals(setting) && !isDefault(value));
    }

    private static boolean isDefault(RawValue value) {
        Setting<?> setting = settingOf(value);
        try {
            return Objects.equals(setting.parse(value), setting.defaultValue());
        } catch (ConfigurationException e) {
            return false; // a server does not check the variables of clients
        }
    }

    private static Setting<?> settingOf(RawValue value) {
        return Objects.requireNonNull(SettingTable.find(value.key()), value.key());
    }
}
