package io.concordcache.raft.config;

import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What {@code concord server} runs with: the settings of any member, from a file, the environment, the system properties and
 * the command line, and those of its admin port.
 *
 * @param member the member
 * @param admin where the admin port listens, null for no such port
 * @param adminDemandsCertificate whether its callers must show a certificate
 * @param all with the settings of caches
 */
public record ServerSettings(
        MemberSettings member, @Nullable HostPort admin, boolean adminDemandsCertificate, ConcordSettings all) {
    private static final String ALONE_AT = "127.0.0.1:7800";
    private static final Pattern NO_TIME = Pattern.compile("0+\\s*(ms|s|m|h|d)");

    /** The settings that can be given as options; passwords, which others would see, cannot. */
    public static List<CommandOption> options() {
        return SettingTable.NODE.stream()
                .filter(ServerSettings::isOption)
                .map(CommandOption::of)
                .toList();
    }

    private static boolean isOption(Setting<?> setting) {
        return SettingTable.NODE.contains(setting)
                && !SettingTable.CLIENTS_ONLY.contains(setting)
                && !setting.secret()
                && !setting.equals(SettingTable.ALLOWED_CLASSES);
    }

    /** For the reference; empty if there is none. */
    static String option(Setting<?> setting) {
        return isOption(setting)
                ? "`" + String.join("`, `", CommandOption.of(setting).names()) + "`"
                : "";
    }

    /**
     * Reads, checks and combines all sources, a later one over an earlier one: the file, the environment, the system
     * properties, the options. Blocks while it reads the file, and while it looks up {@code members.dns}.
     *
     * @param sources with environment and system properties
     * @param file path of a file of settings, null for none
     * @param options by the keys of their settings
     * @throws ConfigurationException if anything is unknown, malformed, out of range or contradictory, or the file cannot be
     *     read
     */
    public static ServerSettings load(SettingsLoader sources, @Nullable String file, Map<String, String> options) {
        List<RawValue> all = new ArrayList<>(file == null ? List.of() : ConfigFile.read(file));
        // The same shell may have variables for the commands.
        Map<String, RawValue> ofClients = new LinkedHashMap<>();
        for (RawValue value : sources.fromEnvironment()) {
            if (SettingTable.CLIENTS_ONLY.contains(SettingTable.find(value.key()))) {
                ofClients.put(value.key(), value);
            } else {
                all.add(value);
            }
        }
        all.addAll(sources.fromSystemProperties());
        options.forEach((key, text) -> all.add(CommandOption.raw(key, text)));

        String aloneAt = ALONE_AT;
        Map<String, RawValue> byKey = new LinkedHashMap<>();
        for (RawValue given : all) {
            RawValue value = asBefore(given);
            SettingsLoader.check(value);
            byKey.put(value.key(), value);
            if (value.key().equals(SettingTable.LISTEN.key())) {
                aloneAt = SettingTable.LISTEN.parse(value) == null ? ALONE_AT : given.text();
            }
        }
        refuseClient(byKey);
        sources.expandPaths(byKey);
        IgnoredSettings ignored = new IgnoredSettings(NodeRole.SERVER, byKey);
        if (value(byKey, SettingTable.MEMBERS) == null
                && value(byKey, SettingTable.MEMBERS_DNS) == null
                && value(byKey, SettingTable.MEMBERS_FILE) == null) {
            Member alone = Member.parse(aloneAt);
            RawValue named = byKey.get(SettingTable.MEMBER.key());
            if (named != null
                    && !named.text().equals(alone.id())
                    && !named.text().equals(alone.address())) {
                ignored.add(named, "members");
            }
            set(byKey, SettingTable.MEMBERS, alone.toString());
            set(byKey, SettingTable.MEMBER, alone.id());
        }
        if (!byKey.containsKey(SettingTable.DURABILITY.key()) && value(byKey, SettingTable.DIRECTORY) != null) {
            set(byKey, SettingTable.DURABILITY, "disk");
        }
        ConcordSettings settings = new SettingsAssembler(byKey).settings();
        MemberSettings member = (MemberSettings) settings.node();
        if (!namesThisServer(ofClients.get(SettingTable.SERVERS.key()), member)) {
            ofClients.values().forEach(ignored::add);
        }
        ignored.warn();
        return new ServerSettings(
                member,
                value(byKey, SettingTable.ADMIN),
                Objects.equals(value(byKey, SettingTable.ADMIN_CLIENT_CERTIFICATE), "required"),
                settings);
    }

    /** What these settings give a cache that a client or a command creates or opens. */
    public CacheDefinition definition(String cacheName) {
        return CacheResolver.specifiedBy(CacheResolver.Source.SERVER, all, cacheName);
    }

    /** If so, the client variables are meant for commands that run beside this server, and need no warning. */
    private static boolean namesThisServer(@Nullable RawValue servers, MemberSettings member) {
        String own = Objects.requireNonNull(member.cluster()).self().address();
        return servers != null
                && Arrays.asList(servers.text().split("[,=\\s]+", -1)).contains(own);
    }

    private static void refuseClient(Map<String, RawValue> byKey) {
        RawValue servers = byKey.get(SettingTable.SERVERS.key());
        if (servers != null && SettingTable.SERVERS.parse(servers) != null) {
            throw new ConfigurationException(
                    "servers is for clients, but this is a server; remove it, or say by members"
                            + " who the members are (servers: " + servers.origin() + ")");
        }
    }

    /** Forms that options and variables of the server have always had, and no other source. */
    static RawValue asBefore(RawValue value) {
        Origin.Source source = value.origin().source();
        if (source != Origin.Source.OPTION && source != Origin.Source.ENVIRONMENT) {
            return value;
        }
        String text = value.text();
        if (value.key().equals(SettingTable.READ_LEASE.key())
                && NO_TIME.matcher(text).matches()) {
            text = "off";
        } else if (value.key().equals(SettingTable.LISTEN.key())) {
            text = text.substring(text.indexOf('=') + 1); // with the id of the member that is alone there
        }
        return new RawValue(value.key(), text, value.origin());
    }

    private static void set(Map<String, RawValue> byKey, Setting<?> setting, String text) {
        byKey.put(setting.key(), new RawValue(setting.key(), text, Origin.DEFAULT));
    }

    private static <T> @Nullable T value(Map<String, RawValue> byKey, Setting<T> setting) {
        RawValue raw = byKey.get(setting.key());
        return raw == null ? setting.defaultValue() : setting.parse(raw);
    }
}
