package io.concordcache.raft.text;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The syntax of a switch in all of Concord's settings: {@code true}, {@code on} or {@code yes}; {@code false}, {@code off} or {@code no}; in any case. */
public final class Switches {
    private Switches() {}

    /**
     * Parses a switch, ignoring the white space around it.
     *
     * @throws IllegalArgumentException if the text is not a switch; the message is a predicate that follows the value
     */
    public static boolean parse(String text) {
        Boolean value = tryParse(text);
        if (value == null) {
            throw new IllegalArgumentException("is not an allowed value");
        }
        return value;
    }

    /** As {@link #parse}, but returns null if the text is not a switch. */
    public static @Nullable Boolean tryParse(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "on", "yes" -> true;
            case "false", "off", "no" -> false;
            default -> null;
        };
    }

    /** For a setting that takes a value or {@code off}, which YAML 1.1 turns into {@code false}. */
    public static boolean isOff(String text) {
        return Boolean.FALSE.equals(tryParse(text));
    }
}
