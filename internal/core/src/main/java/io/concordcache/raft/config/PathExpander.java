package io.concordcache.raft.config;

import java.io.File;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Expands {@code ${NAME}}, and a leading {@code ~} or {@code $NAME}, in the settings that are paths. */
final class PathExpander {
    private static final Logger LOG = LoggerFactory.getLogger(PathExpander.class);
    private static final Pattern PLACEHOLDER =
            Pattern.compile("^~(?=[/\\\\]|$)|^\\$(?<bare>[A-Za-z_]\\w*+)|\\$\\{(?<braced>[^{}]*+)}");

    private final Map<String, String> environment;
    private final Map<String, String> systemProperties;

    /** Both maps take precedence over those of the process, which a framework does not pass on. */
    PathExpander(Map<String, String> environment, Map<String, String> systemProperties) {
        this.environment = environment;
        this.systemProperties = systemProperties;
    }

    /**
     * Expands a path, unless data exists under its literal name: a member must not start empty beside its own log.
     *
     * @throws ConfigurationException if a variable is unset or empty
     */
    RawValue expand(RawValue value) {
        Setting<?> setting = SettingTable.find(value.key());
        Matcher placeholders = PLACEHOLDER.matcher(value.text());
        if (setting == null || !setting.type().isPath() || !placeholders.find()) {
            return value;
        }
        File literal = new File(value.text());
        if (hasData(literal)) {
            LOG.warn(
                    "{} is not expanded, because {} exists under this literal name; move it, or set that path",
                    describe(value),
                    MessageText.line(literal.getAbsolutePath()));
            return value;
        }
        StringBuilder path = new StringBuilder();
        do {
            placeholders.appendReplacement(path, Matcher.quoteReplacement(lookUp(variable(placeholders), value)));
        } while (placeholders.find());
        return new RawValue(value.key(), placeholders.appendTail(path).toString(), value.origin());
    }

    /** A directory that cannot be listed may have data. */
    private static boolean hasData(File file) {
        String[] children = file.list();
        return children == null ? file.exists() : children.length > 0;
    }

    private static String variable(Matcher placeholder) {
        String bare = placeholder.group("bare");
        String braced = placeholder.group("braced");
        return bare != null ? bare : braced != null ? braced : "user.home";
    }

    private String lookUp(String name, RawValue value) {
        String text = environment.containsKey(name) ? environment.get(name) : systemProperties.get(name);
        if (text == null && !name.isEmpty()) {
            text = System.getenv().containsKey(name) ? System.getenv(name) : System.getProperty(name);
        }
        if (text == null || text.isEmpty()) {
            throw new ConfigurationException(describe(value) + ": the variable " + MessageText.quote(name)
                    + " is not set or is empty; set it, or write the full path");
        }
        return text;
    }

    private static String describe(RawValue value) {
        return value.key() + " = " + MessageText.quote(value.text()) + " (" + value.origin() + ")";
    }
}
