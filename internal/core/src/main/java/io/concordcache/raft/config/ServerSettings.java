package io.concordcache.raft.config;

import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of {@code concord server}, from a file, the environment, the system properties and the command line.
 *
 * @param member the member's settings
 * @param admin the address of the admin port, or null for none
 * @param adminRequiresCertificate whether callers of the admin port must present a certificate
 * @param all all settings, including those of caches
 * @param shardName the name under which the members register as a shard, or null
 * @param shardHome servers of the home shard; may be empty
 */
public record ServerSettings(
        MemberSettings member,
        @Nullable HostPort admin,
        boolean adminRequiresCertificate,
        ConcordSettings all,
        @Nullable String shardName,
        List<Member> shardHome) {
    private static final String DEFAULT_ADDRESS = "127.0.0.1:7800";
    /**
     * Returns the settings that can be given as options. Secrets cannot, because other users can see a command line.
     */
    public static List<CliOption> options() {
        return SettingTable.NODE.stream()
                .filter(ServerSettings::isOption)
                .map(CliOption::of)
                .toList();
    }

    private static boolean isOption(Setting<?> setting) {
        return SettingTable.NODE.contains(setting)
                && !SettingTable.CLIENTS_ONLY.contains(setting)
                && !setting.secret()
                && !setting.equals(SecuritySettingTable.ALLOWED_CLASSES);
    }

    /** Returns the setting's option names for the reference; empty if it has none. */
    static String option(Setting<?> setting) {
        return isOption(setting)
                ? "`" + String.join("`, `", CliOption.of(setting).names()) + "`"
                : "";
    }

    /**
     * Reads, validates and merges the sources, in increasing precedence: the file, the environment, the system
     * properties, the options. Blocks while it reads the file and while it resolves {@code members.dns}.
     *
     * @param sources provides the environment and the system properties
     * @param file the path of a configuration file, or null
     * @param options the values by setting key
     * @throws ConfigurationException if anything is unknown, malformed, out of range or contradictory, or the file
     *     cannot be read
     */
    public static ServerSettings load(SettingsLoader sources, @Nullable String file, Map<String, String> options) {
        List<RawValue> all = new ArrayList<>(file == null ? List.of() : ConfigFile.read(file));
        // The same shell may have variables for the commands.
        Map<String, RawValue> clientValues = new LinkedHashMap<>();
        for (RawValue value : sources.fromEnvironment()) {
            if (SettingTable.CLIENTS_ONLY.contains(SettingTable.find(value.key()))) {
                clientValues.put(value.key(), value);
            } else {
                all.add(value);
            }
        }
        all.addAll(sources.fromSystemProperties());
        options.forEach((key, text) -> all.add(CliOption.raw(key, text)));

        String singleAddress = DEFAULT_ADDRESS;
        Map<String, RawValue> byKey = new LinkedHashMap<>();
        for (RawValue given : all) {
            RawValue value = CliOption.normalizeLegacyForms(given);
            SettingsLoader.check(value);
            byKey.put(value.key(), value);
            if (value.key().equals(ClusterSettingTable.LISTEN.key())) {
                singleAddress = ClusterSettingTable.LISTEN.parse(value) == null ? DEFAULT_ADDRESS : given.text();
            }
        }
        refuseClient(byKey);
        sources.expandPaths(byKey);
        IgnoredSettings ignored = new IgnoredSettings(NodeRole.SERVER, byKey);
        if (value(byKey, ClusterSettingTable.MEMBERS) == null
                && value(byKey, ClusterSettingTable.MEMBERS_DNS) == null
                && value(byKey, ClusterSettingTable.MEMBERS_FILE) == null) {
            Member alone = Member.parse(singleAddress);
            RawValue named = byKey.get(ClusterSettingTable.MEMBER.key());
            if (named != null
                    && !named.text().equals(alone.id())
                    && !named.text().equals(alone.address())) {
                ignored.add(named, "members");
            }
            set(byKey, ClusterSettingTable.MEMBERS, alone.toString());
            set(byKey, ClusterSettingTable.MEMBER, alone.id());
        }
        if (!byKey.containsKey(StorageSettingTable.DURABILITY.key())
                && value(byKey, StorageSettingTable.DIRECTORY) != null) {
            set(byKey, StorageSettingTable.DURABILITY, "disk"); // as a default, this means Durability.BY_VOTERS
        }
        ConcordSettings settings = new SettingsAssembler(byKey).settings();
        MemberSettings member = (MemberSettings) settings.node();
        if (!namesThisServer(clientValues.get(ClusterSettingTable.SERVERS.key()), member)) {
            clientValues.values().forEach(ignored::add);
        }
        String shard = value(byKey, ClusterSettingTable.SHARD_NAME);
        List<Member> home = value(byKey, ClusterSettingTable.SHARD_HOME);
        if (shard != null && home == null) {
            throw new ConfigurationException(
                    "shard.name needs shard.home, the servers of the home shard to register with");
        }
        if (shard != null && (!Topology.isShardName(shard) || Topology.INITIAL.shard(shard) != null)) {
            throw new ConfigurationException(
                    "shard.name is invalid: " + Topology.NAME_RULE + ". Servers of the home shard have none");
        }
        ignored.warn();
        return new ServerSettings(
                member,
                value(byKey, ClusterSettingTable.ADMIN),
                Objects.equals(value(byKey, SecuritySettingTable.ADMIN_CLIENT_CERTIFICATE), "required"),
                settings,
                shard,
                home == null ? List.of() : home);
    }

    /** Returns the definition that these settings give a cache that a client or a command creates or opens. */
    public CacheDefinition definition(String cacheName) {
        return CacheResolver.specifiedBy(DefinitionSource.SERVER, all, cacheName);
    }

    /** If so, the client variables are meant for commands that run beside this server, and need no warning. */
    private static boolean namesThisServer(@Nullable RawValue servers, MemberSettings member) {
        String own = Objects.requireNonNull(member.cluster()).self().address();
        return servers != null
                && Arrays.asList(servers.text().split("[,=\\s]+", -1)).contains(own);
    }

    private static void refuseClient(Map<String, RawValue> byKey) {
        RawValue servers = byKey.get(ClusterSettingTable.SERVERS.key());
        if (servers != null && ClusterSettingTable.SERVERS.parse(servers) != null) {
            throw new ConfigurationException(
                    "servers is for clients, but this is a server; remove it, or set members instead (servers: "
                            + servers.origin() + ")");
        }
    }

    private static void set(Map<String, RawValue> byKey, Setting<?> setting, String text) {
        byKey.put(setting.key(), new RawValue(setting.key(), text, Origin.DEFAULT));
    }

    private static <T> @Nullable T value(Map<String, RawValue> byKey, Setting<T> setting) {
        RawValue raw = byKey.get(setting.key());
        return raw == null ? setting.defaultValue() : setting.parse(raw);
    }
}
