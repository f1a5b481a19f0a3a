package io.concordcache.raft.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A setting as a command-line option.
 *
 * @param key the setting's key, such as {@code snapshot.entries}
 * @param names the option's equivalent names, such as {@code --snapshot-entries}
 * @param label the placeholder for its value in the help
 * @param description the description, with the default and the environment variable
 * @param isSwitch whether the value may be omitted, which means true
 * @param isList whether it may be repeated
 */
public record CliOption(
        String key, List<String> names, String label, String description, boolean isSwitch, boolean isList) {
    private static final Pattern NO_TIME = Pattern.compile("0+\\s*(ms|s|m|h|d)");
    private static final String LIMITS = "limits.";

    public CliOption {
        names = List.copyOf(names);
    }

    static CliOption of(Setting<?> setting) {
        String key = setting.key();
        List<String> names = new ArrayList<>(List.of(name(key)));
        if (key.startsWith(LIMITS)) {
            names.add("--limit-" + key.substring(LIMITS.length()).replace('.', '-'));
        } else if (key.equals(SecuritySettingTable.TLS.key())) {
            names.add("--tls");
        } else if (key.equals(ClusterSettingTable.SHARD_NAME.key())) {
            names.add("--shard");
        } else if (key.equals(ClusterSettingTable.SHARD_HOME.key())) {
            names.add("--home");
        }
        String unit = setting.type().unit();
        String about = setting.description().split("[.:;]( |$)", 2)[0].replace("`", "");
        String allowed = unit.equals("word") ? setting.type().allowed() + "; " : "";
        String shownDefault = key.equals(StorageSettingTable.DURABILITY.key())
                ? "memory, or with --directory fsync for one voter and disk for more"
                : setting.shownDefault();
        return new CliOption(
                key,
                names,
                label(unit),
                about + " (" + allowed + "default " + shownDefault + "; " + Setting.variable(key) + ")",
                unit.equals("switch"),
                setting.type().list());
    }

    static String name(String key) {
        return "--" + key.replace('.', '-');
    }

    private static String label(String unit) {
        return unit.startsWith("address") || unit.startsWith("list of members")
                ? "HOST:PORT"
                : unit.startsWith("path")
                        ? "PATH"
                        : unit.startsWith("duration") ? "TIME" : unit.startsWith("number") ? "NUMBER" : "VALUE";
    }

    /** Returns a raw value whose origin is the option for this key. */
    static RawValue raw(String key, String text) {
        return new RawValue(key, text, Origin.option(name(key)));
    }

    /**
     * Validates each value in isolation.
     *
     * @param options the values by setting key
     * @throws ConfigurationException if one is malformed or out of range
     */
    public static void check(Map<String, String> options) {
        options.forEach((key, text) -> SettingsLoader.check(normalizeLegacyForms(raw(key, text))));
    }

    /** Normalizes the legacy forms that only the server's options and environment variables accept. */
    static RawValue normalizeLegacyForms(RawValue value) {
        Origin.Source source = value.origin().source();
        if (source != Origin.Source.OPTION && source != Origin.Source.ENVIRONMENT) {
            return value;
        }
        String text = value.text();
        if (value.key().equals(ClusterSettingTable.READ_LEASE.key())
                && NO_TIME.matcher(text).matches()) {
            text = "off";
        } else if (value.key().equals(ClusterSettingTable.LISTEN.key())) {
            text = text.substring(text.indexOf('=') + 1); // strips the id of a one-member cluster
        }
        return new RawValue(value.key(), text, value.origin());
    }
}
