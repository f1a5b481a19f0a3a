package io.concordcache.raft.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists all settings and finds them by key. To add one, define it in the table of its topic, and add it here, to
 * the record that carries it, and to the tests' {@code SettingSamples} and {@code settings.template}.
 */
final class SettingTable {
    static final String PROPERTY_PREFIX = "concord.";
    static final String ENVIRONMENT_PREFIX = "CONCORD_";
    static final String CACHES = "caches.";
    static final String DEFAULT_CACHE = "default";

    /** The settings of the node, in the order in which they are printed. */
    static final List<Setting<?>> NODE = List.of(
            ClusterSettingTable.CLUSTER_NAME,
            StorageSettingTable.DURABILITY,
            StorageSettingTable.DIRECTORY,
            ClusterSettingTable.LISTEN,
            SecuritySettingTable.PLAINTEXT,
            SecuritySettingTable.TLS,
            SecuritySettingTable.TLS_CERTIFICATE,
            SecuritySettingTable.TLS_KEY,
            SecuritySettingTable.TLS_KEYSTORE,
            SecuritySettingTable.TLS_KEYSTORE_PASSWORD_FILE,
            SecuritySettingTable.TLS_KEYSTORE_PASSWORD,
            SecuritySettingTable.TLS_TRUST,
            SecuritySettingTable.TLS_CLIENT_CERTIFICATE,
            SecuritySettingTable.ACCESS_FILE,
            SecuritySettingTable.TOKEN_FILE,
            SecuritySettingTable.TOKEN,
            ClusterSettingTable.MEMBERS,
            ClusterSettingTable.MEMBERS_DNS,
            ClusterSettingTable.MEMBERS_FILE,
            ClusterSettingTable.MEMBERS_COUNT,
            ClusterSettingTable.MEMBERS_VOTERS,
            ClusterSettingTable.MEMBERS_AWAY,
            ClusterSettingTable.LOST_MAJORITY,
            ClusterSettingTable.MEMBER,
            ClusterSettingTable.JOIN,
            ClusterSettingTable.SERVERS,
            ClusterSettingTable.START_WITHOUT_SERVERS,
            ClusterSettingTable.OPERATION_TIMEOUT,
            ClusterSettingTable.READ_LEASE,
            ClusterSettingTable.READ_LEASE_KEEP_ALIVE,
            ClusterSettingTable.FEATURE_LEVEL,
            ClusterSettingTable.LINK_COMPRESSION,
            StorageSettingTable.SNAPSHOT_ENTRIES,
            StorageSettingTable.SNAPSHOT_BYTES,
            StorageSettingTable.SNAPSHOT_INTERVAL,
            StorageSettingTable.MEMORY_MAX,
            StorageSettingTable.KEY_LIMIT,
            StorageSettingTable.VALUE_LIMIT,
            StorageSettingTable.LOG_ENTRY_LIMIT,
            SecuritySettingTable.CONNECTION_LIMIT,
            SecuritySettingTable.ADDRESS_LIMIT,
            SecuritySettingTable.CACHE_LIMIT,
            ClusterSettingTable.SHARD_NAME,
            ClusterSettingTable.SHARD_HOME,
            ClusterSettingTable.ADMIN,
            SecuritySettingTable.ADMIN_CLIENT_CERTIFICATE,
            SecuritySettingTable.ALLOWED_CLASSES,
            SecuritySettingTable.CLASS_FILTER,
            SecuritySettingTable.SINGLE_NODE_FILTER,
            SecuritySettingTable.MAX_DEPTH);

    /** The settings of each cache. */
    static final List<Setting<?>> CACHE = List.of(
            CacheSettingTable.MAX_ENTRIES,
            CacheSettingTable.MAX_BYTES,
            CacheSettingTable.TIME_TO_LIVE,
            CacheSettingTable.PARTITIONED,
            CacheSettingTable.APPLICATION,
            CacheSettingTable.DECLARED,
            CacheSettingTable.DISCOVERABLE,
            CacheSettingTable.REFRESH_AFTER,
            CacheSettingTable.STATISTICS,
            CacheSettingTable.MANAGEMENT,
            CacheSettingTable.READ_LEVEL,
            CacheSettingTable.NEAR_CACHE,
            CacheSettingTable.NEAR_CACHE_MAX_ENTRIES,
            CacheSettingTable.NEAR_CACHE_MAX_STALENESS,
            CacheSettingTable.MARSHALLER,
            CacheSettingTable.COMPRESSION,
            CacheSettingTable.COMPRESSION_THRESHOLD);

    /** The node settings that apply to clients only. */
    static final List<Setting<?>> CLIENTS_ONLY = NODE.stream()
            .filter(setting -> setting.roles().equals(Set.of(NodeRole.CLIENT)))
            .toList();

    private static final Map<String, Setting<?>> NODE_BY_KEY = byKey(NODE);
    private static final Map<String, Setting<?>> CACHE_BY_KEY = byKey(CACHE);

    private SettingTable() {}

    /** Returns the setting of a full key, or null if there is none. */
    static @Nullable Setting<?> find(String key) {
        if (!key.startsWith(CACHES)) {
            return NODE_BY_KEY.get(key);
        }
        int lastDot = key.lastIndexOf('.');
        return lastDot > CACHES.length() ? CACHE_BY_KEY.get(key.substring(lastDot + 1)) : null;
    }

    /** Returns the cache name or pattern in the full key of a cache setting. */
    static String cacheIn(String key) {
        return key.substring(CACHES.length(), Math.max(CACHES.length(), key.lastIndexOf('.')));
    }

    static String cacheKey(String cache, Setting<?> setting) {
        return CACHES + cache + "." + setting.key();
    }

    /** Returns whether the key is a prefix of other keys, such as {@code snapshot}. A cache name is not a section. */
    static boolean isSection(String key) {
        String start = key + ".";
        return start.equals(CACHES)
                || NODE.stream().anyMatch(setting -> setting.key().startsWith(start));
    }

    /** Returns the full keys of all settings, with the given name for the cache settings. */
    static List<String> keys(String cache) {
        List<String> keys = new ArrayList<>();
        NODE.forEach(setting -> keys.add(setting.key()));
        CACHE.forEach(setting -> keys.add(cacheKey(cache, setting)));
        return keys;
    }

    private static Map<String, Setting<?>> byKey(List<Setting<?>> settings) {
        return settings.stream().collect(Collectors.toUnmodifiableMap(Setting::key, Function.identity()));
    }
}
