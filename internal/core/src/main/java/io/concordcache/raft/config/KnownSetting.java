package io.concordcache.raft.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable view of one setting, for frameworks and tools that read or describe settings. */
public final class KnownSetting {
    private final Setting<?> setting;

    private KnownSetting(Setting<?> setting) {
        this.setting = setting;
    }

    /** Returns the node settings, in the order in which they are printed. */
    public static List<KnownSetting> ofNode() {
        return SettingTable.NODE.stream().map(KnownSetting::new).toList();
    }

    /** Returns the cache settings, in the order in which they are printed. */
    public static List<KnownSetting> ofCaches() {
        return SettingTable.CACHE.stream().map(KnownSetting::new).toList();
    }

    /** Returns the key, such as {@code snapshot.entries}; for a cache setting, the part after the cache name. */
    public String key() {
        return setting.key();
    }

    /** Returns the description in Markdown. */
    public String description() {
        return setting.description();
    }

    /** Returns the kind of value with its unit, such as {@code size in bytes}. */
    public String unit() {
        return setting.type().unit();
    }

    /** Describes the legal values. */
    public String allowed() {
        return setting.type().allowed();
    }

    /** Returns whether a value is a comma-separated list. */
    public boolean isList() {
        return setting.type().list();
    }

    /** Returns whether the value must be masked. */
    public boolean isSecret() {
        return setting.secret();
    }

    /** Returns the default in configuration syntax, or null if there is none. */
    public @Nullable String defaultValue() {
        return setting.defaultValue() == null && setting.type().word() == null ? null : setting.shownDefault();
    }

    /**
     * Returns why a value is invalid, or null if it is valid. The text continues a sentence that starts with the value,
     * names the allowed values and their syntax, and never contains a secret.
     */
    public @Nullable String problem(String text) {
        try {
            var _ = setting.type().parse(text.strip());
            return null;
        } catch (IllegalArgumentException e) {
            return setting.problem(e);
        }
    }
}
