package io.concordcache.raft.config;

import io.concordcache.raft.settings.ClientSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Loads the client settings of the {@code concord} commands from the same sources as {@link ServerSettings}. Member
 * settings are ignored, because commands often run in a server's environment.
 */
public final class CliSettings {
    private static final List<Setting<?>> OWN = List.of(
            ClusterSettingTable.CLUSTER_NAME,
            ClusterSettingTable.SERVERS,
            SecuritySettingTable.TLS,
            SecuritySettingTable.TLS_CERTIFICATE,
            SecuritySettingTable.TLS_KEY,
            SecuritySettingTable.TLS_KEYSTORE,
            SecuritySettingTable.TLS_KEYSTORE_PASSWORD_FILE,
            SecuritySettingTable.TLS_KEYSTORE_PASSWORD,
            SecuritySettingTable.TLS_TRUST,
            SecuritySettingTable.TOKEN_FILE,
            SecuritySettingTable.TOKEN,
            StorageSettingTable.KEY_LIMIT,
            StorageSettingTable.VALUE_LIMIT,
            StorageSettingTable.LOG_ENTRY_LIMIT);

    private CliSettings() {}

    /**
     * Reads, validates and merges the sources, in increasing precedence: the file, the environment, the system
     * properties, the options. Blocks while it reads the file.
     *
     * @param sources provides the environment and the system properties
     * @param file the path of a configuration file, or null
     * @param options the values by setting key
     * @throws ConfigurationException if anything is malformed, out of range or contradictory, or the file cannot be
     *     read
     */
    public static ClientSettings load(SettingsLoader sources, @Nullable String file, Map<String, String> options) {
        List<RawValue> all = new ArrayList<>();
        all.add(new RawValue(ClusterSettingTable.SERVERS.key(), "127.0.0.1:7800", Origin.DEFAULT));
        all.addAll(file == null ? List.of() : ConfigFile.read(file));
        sources.warnOfMistypedVariables();
        SettingsLoader own = sources.restrictedTo(OWN);
        all.addAll(own.fromEnvironment());
        all.addAll(own.fromSystemProperties());
        options.forEach((key, text) -> all.add(CliOption.raw(key, text)));
        Map<String, RawValue> byKey = new LinkedHashMap<>();
        for (RawValue value : all) {
            SettingsLoader.check(value);
            byKey.put(value.key(), value);
        }
        byKey.keySet().retainAll(OWN.stream().map(Setting::key).toList());
        sources.expandPaths(byKey);
        RawValue tokenFile = byKey.get(SecuritySettingTable.TOKEN_FILE.key());
        if (tokenFile != null && SecuritySettingTable.TOKEN_FILE.parse(tokenFile) != null) {
            byKey.remove(SecuritySettingTable.TOKEN.key()); // the file takes precedence, as in earlier releases
        }
        return (ClientSettings) new SettingsAssembler(byKey).settings().node();
    }
}
