package io.concordcache.raft.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generates the settings reference from the resource {@code settings.template} and the table that the parser uses. In
 * the template, a key in double braces stands for that setting's section, or after "default" for its default value.
 */
final class SettingsReference {
    static final String COMMAND = "mvn -pl internal/core test -Dtest=SettingsReferenceTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dsettings.reference.write=true";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(default )?([\\w.-]+)}}");
    private static final Pattern LINE = Pattern.compile("(.{1,140})(?: |$)");

    private SettingsReference() {}

    /** Returns the text of {@code docs/settings.md}. */
    static String markdown() throws IOException {
        String page = PLACEHOLDER.matcher(template()).replaceAll(match -> Matcher.quoteReplacement(expand(match)));
        return page + "\n<!-- Generated from settings.template and the SettingTable classes. Do not edit it by hand."
                + " Regenerate it with:\n" + COMMAND + " -->\n";
    }

    /** Returns the keys of the settings for which the template has a section. */
    static List<String> describedKeys() throws IOException {
        Matcher placeholders = PLACEHOLDER.matcher(template());
        return placeholders
                .results()
                .filter(match -> match.group(1) == null)
                .map(match -> match.group(2))
                .toList();
    }

    private static String template() throws IOException {
        try (InputStream in = SettingsReference.class.getResourceAsStream("settings.template")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String expand(MatchResult placeholder) {
        String key = placeholder.group(2);
        Setting<?> setting = Objects.requireNonNull(SettingTable.find(key), key);
        return placeholder.group(1) == null ? section(key, setting) : defaultValue(setting);
    }

    private static String section(String key, Setting<?> setting) {
        List<String> paragraphs = new ArrayList<>();
        paragraphs.add("### `" + key + "`");
        paragraphs.add(wrap(setting.description()));
        if (!setting.tooSmall().isEmpty()) {
            paragraphs.add(wrap(tradeOffs(setting)));
        }
        paragraphs.add(wrap(summary(setting)));
        return String.join("\n\n", paragraphs);
    }

    private static String tradeOffs(Setting<?> setting) {
        if (setting.type().unit().equals("word") || setting.type().list()) {
            return setting.tooSmall() + " " + setting.tooLarge();
        }
        return "*Too low:* " + setting.tooSmall() + " *Too high:* " + setting.tooLarge();
    }

    private static String summary(Setting<?> setting) {
        String allowed = setting.type().allowed().replace("*", "\\*");
        String options = ServerSettings.option(setting);
        StringBuilder out = new StringBuilder();
        out.append("**Default:** ").append(defaultValue(setting));
        out.append(setting.type().list() ? ". **Allowed:** a list of " : ". **Allowed:** ");
        out.append(allowed).append(". **For:** ").append(roles(setting)).append('.');
        if (options.contains(",")) { // a single name follows from the key
            out.append(" **Server options:** ").append(options).append('.');
        }
        if (setting.secret()) {
            out.append(" Concord never shows the value.");
        }
        return out.toString();
    }

    private static String defaultValue(Setting<?> setting) {
        if (setting.defaultValue() == null && setting.type().word() == null) {
            return "not set";
        }
        return setting.shownDefault().isEmpty() ? "empty" : "`" + setting.shownDefault() + "`";
    }

    private static String roles(Setting<?> setting) {
        if (setting.roles().size() == NodeRole.values().length) {
            return "all nodes";
        }
        return setting.roles().stream().sorted().map(NodeRole::label).collect(Collectors.joining(", "));
    }

    private static String wrap(String paragraph) {
        return LINE.matcher(paragraph).replaceAll("$1\n").strip();
    }
}
