package io.concordcache.raft.config;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.jspecify.annotations.Nullable;

/** Reads properties from an application's MicroProfile Config, which is an optional dependency. Thread-safe. */
public final class MicroProfileConfig {
    private static final String FILE = "META-INF/microprofile-config.properties";

    /** With the starter the properties are Spring's, even if a library or the server brings MicroProfile Config. */
    private static final String SPRING_STARTER = "io/concordcache/spring/ConcordAutoConfiguration.class";

    private MicroProfileConfig() {}

    /**
     * The effective value of a property.
     *
     * @param raw the value before expressions are expanded
     * @param expanded null if an expression names an undefined property
     * @param source the name of the config source
     */
    public record Property(
            String name, String raw, @Nullable String expanded, String source) {
        /**
         * Returns the expanded value.
         *
         * @throws ConfigurationException if an expression cannot be expanded
         */
        public String value() {
            if (expanded == null) {
                throw new ConfigurationException(MessageText.quote(name) + " (" + origin()
                        + ") refers to an undefined property; define it, or give a default as in ${name:default}");
            }
            return expanded;
        }

        Origin origin() {
            return new Origin(Origin.Source.MICROPROFILE, source);
        }
    }

    /**
     * Returns the non-empty properties under a prefix, by their names without the prefix and without quotes. Returns none if the application has no MicroProfile Config.
     *
     * @param known names, without the prefix, to look up also in sources that cannot list them, such as the environment
     * @throws ConfigurationException if an element of a list cannot be expanded
     */
    public static Map<String, Property> read(ClassLoader application, String prefix, Collection<String> known) {
        if (isSpring(application) || !isAvailable()) {
            return Map.of();
        }
        Config config = ConfigProviderResolver.instance().getConfig(application);
        Map<String, Property> properties = new TreeMap<>();
        for (String name : names(config, prefix, known)) {
            Property property = lookUp(config, name);
            if (property != null && !"".equals(property.expanded())) {
                properties.put(name.substring(prefix.length()).replace("\"", ""), property);
            }
        }
        return properties;
    }

    /** Returns the name of a Quarkus application; empty for any other, because MicroProfile defines no such property. */
    static String applicationName(ClassLoader application) {
        if (isSpring(application) || !isAvailable()) {
            return "";
        }
        Config config = ConfigProviderResolver.instance().getConfig(application);
        String name = config.getConfigValue("quarkus.application.name").getValue();
        return name == null || name.equals("<<unset>>") ? "" : name;
    }

    static boolean isSpring(ClassLoader application) {
        return application.getResource(SPRING_STARTER) != null;
    }

    private static boolean isAvailable() {
        try {
            return ConfigProviderResolver.instance() != null;
        } catch (NoClassDefFoundError | IllegalStateException noApiOrNoImplementation) {
            return false;
        }
    }

    private static Set<String> names(Config config, String prefix, Collection<String> known) {
        Set<String> listed = new HashSet<>();
        config.getPropertyNames().forEach(listed::add);
        Set<String> names = listed.stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.replaceFirst("\\[\\d+]$", ""))
                .collect(Collectors.toCollection(TreeSet::new));
        known.forEach(key -> names.add(prefix + key));
        // A variable is also listed in lower case with dots, which is a misspelling of the property that it sets.
        for (String name : Set.copyOf(names)) {
            String alias = variable(name).toLowerCase(Locale.ROOT).replace('_', '.');
            if (!alias.equals(name) && listed.contains(variable(name))) {
                names.remove(alias);
            }
        }
        return names;
    }

    /** Returns the environment variable that sets a property. */
    static String variable(String name) {
        return name.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT);
    }

    /** Joins the elements of an indexed list with commas, unless a source of at least their ordinal has the plain name. */
    private static @Nullable Property lookUp(Config config, String name) {
        ConfigValue plain = config.getConfigValue(name);
        ConfigValue first = config.getConfigValue(name + "[0]");
        if (isSet(plain) && (!isSet(first) || plain.getSourceOrdinal() >= first.getSourceOrdinal())) {
            return property(name, plain);
        }
        if (!isSet(first)) {
            return null;
        }
        StringBuilder list = new StringBuilder(property(name, first).value());
        for (int i = 1; isSet(config.getConfigValue(name + "[" + i + "]")); i++) {
            list.append(',')
                    .append(property(name, config.getConfigValue(name + "[" + i + "]"))
                            .value());
        }
        return new Property(name, list.toString(), list.toString(), String.valueOf(first.getSourceName()));
    }

    private static boolean isSet(ConfigValue value) {
        return value.getValue() != null || value.getRawValue() != null;
    }

    private static Property property(String name, ConfigValue value) {
        return new Property(
                name,
                Objects.toString(value.getRawValue(), ""),
                value.getValue(),
                String.valueOf(value.getSourceName()));
    }

    /**
     * Checks that no needed property is lost, without which each instance of an application might cache alone.
     *
     * @param isNeeded tests a name without the prefix
     * @throws ConfigurationException if the standard file has such a property, but no implementation reads it
     */
    public static void rejectUnreadFile(ClassLoader application, String prefix, Predicate<String> isNeeded) {
        if (application.getResource(FILE) == null || isSpring(application) || isAvailable()) {
            return;
        }
        try {
            for (URL file : Collections.list(application.getResources(FILE))) {
                Properties properties = new Properties();
                URLConnection connection = file.openConnection();
                connection.setUseCaches(false);
                try (InputStream in = connection.getInputStream()) {
                    properties.load(in);
                }
                if (properties.stringPropertyNames().stream()
                        .anyMatch(name -> name.startsWith(prefix) && isNeeded.test(name.substring(prefix.length())))) {
                    throw new ConfigurationException(
                            file + " sets " + prefix + "*, but Concord finds no MicroProfile Config implementation;"
                                    + " enable it in the server (Open Liberty: the feature mpConfig), or remove the properties");
                }
            }
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + FILE + ": " + e.getMessage(), e);
        }
    }
}
