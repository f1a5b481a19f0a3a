package io.concordcache.raft.config;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one setting.
 *
 * @param key its name; for a cache setting, only the last segment
 * @param defaultValue the value if nothing is configured; null for "no value"
 * @param secret whether its value is masked in messages and in the printed configuration
 * @param description the description in Markdown; its first sentence is the option's help text
 * @param tooSmall the consequence of a value that is too low; may be empty
 * @param tooLarge the consequence of a value that is too high; may be empty
 * @param roles the roles in which it has an effect; in others it is rejected or causes a warning
 */
record Setting<T>(
        String key,
        SettingType<T> type,
        @Nullable T defaultValue,
        boolean secret,
        String description,
        String tooSmall,
        String tooLarge,
        Set<NodeRole> roles) {
    static final Set<NodeRole> STORES = Set.of(NodeRole.SINGLE_NODE, NodeRole.MEMBER, NodeRole.SERVER);
    static final Set<NodeRole> CLUSTER_MEMBERS = Set.of(NodeRole.MEMBER, NodeRole.SERVER);
    static final Set<NodeRole> NETWORKED = Set.of(NodeRole.MEMBER, NodeRole.SERVER, NodeRole.CLIENT);
    static final Set<NodeRole> APPLICATIONS = Set.of(NodeRole.SINGLE_NODE, NodeRole.MEMBER, NodeRole.CLIENT);

    private static final String MASK = "********";

    static <T> Setting<T> of(String key, SettingType<T> type, @Nullable T defaultValue, String about) {
        return new Setting<>(key, type, defaultValue, false, about, "", "", Set.of(NodeRole.values()));
    }

    Setting<T> withTradeOffs(String whenTooSmall, String whenTooLarge) {
        return new Setting<>(key, type, defaultValue, secret, description, whenTooSmall, whenTooLarge, roles);
    }

    Setting<T> onlyFor(Set<NodeRole> some) {
        return new Setting<>(key, type, defaultValue, secret, description, tooSmall, tooLarge, some);
    }

    boolean appliesTo(NodeRole role) {
        return roles.contains(role);
    }

    /** Returns a copy whose value is masked. */
    Setting<T> asSecret() {
        return new Setting<>(key, type, defaultValue, true, description, tooSmall, tooLarge, roles);
    }

    /** @throws ConfigurationException if the value is malformed or out of range */
    @Nullable
    T parse(RawValue raw) {
        try {
            return type.parse(raw.text());
        } catch (IllegalArgumentException e) {
            String shown = secret ? MASK : MessageText.quote(raw.text());
            String message = MessageText.shorten(raw.key()) + " = " + shown + " (" + raw.origin() + ") " + problem(e);
            throw secret ? new ConfigurationException(message) : new ConfigurationException(message, e);
        }
    }

    /** Returns the text that follows an invalid value in an error message. */
    String problem(IllegalArgumentException reason) {
        // The reason may quote the value.
        String what = secret ? "is invalid" : MessageText.line(String.valueOf(reason.getMessage()));
        return what + "; allowed: " + type.allowed() + "; write " + type.forms();
    }

    /** Returns the value in canonical form, or the mask for a secret. */
    String shown(RawValue raw) {
        T value = parse(raw);
        return secret ? MASK : type.print(value);
    }

    String shownDefault() {
        return type.print(defaultValue);
    }

    /**
     * Returns a programmatically set value if it is within the range.
     *
     * @throws IllegalArgumentException if it is not
     */
    T check(T value) {
        String text = type.print(value);
        try {
            type.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    key + " = " + text + " " + e.getMessage() + "; allowed: " + type.allowed(), e);
        }
        return value;
    }

    /** Returns the environment variable for a full key. */
    static String variable(String key) {
        return SettingTable.ENVIRONMENT_PREFIX
                + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }
}
