package io.concordcache.spring;

import io.concordcache.hibernate.config.SettingNames;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.KnownSetting;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.text.Switches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.Resource;

/**
 * Translates an application's {@code concord.*} properties into settings. The setting table defines the keys; Spring
 * defines their sources and relaxed spellings.
 */
final class ConcordProperties {
    private static final String PREFIX = "concord.";
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("concord");

    /** Properties of the starter itself, which are not in the setting table. */
    static final List<String> STARTER_KEYS = List.of(
            "enabled",
            "hibernate.enabled",
            "annotations.on-unavailable",
            "annotations.read-timeout",
            "annotations.direct-puts",
            "annotations.normalized-keys",
            "replica-lag",
            "session.namespace");

    private static final ConfigurationPropertyName HIBERNATE = ROOT.append("hibernate");

    /** The keys under {@code concord.hibernate.} that name no region. A store is an object, so no property can give it. */
    private static final List<String> HIBERNATE_KEYS = Stream.concat(
                    SettingNames.GLOBAL.stream(), SettingNames.PER_REGION.stream())
            .filter(key -> !key.equals("store"))
            .toList();

    private static final List<String> FRAMEWORK_KEYS = Stream.concat(
                    STARTER_KEYS.stream(), HIBERNATE_KEYS.stream().map("hibernate."::concat))
            .toList();

    private static final Map<ConfigurationPropertyName, KnownSetting> NODE_SETTINGS =
            KnownSetting.ofNode().stream().collect(Collectors.toMap(each -> ROOT.append(each.key()), each -> each));

    private final ConfigurableEnvironment environment;
    private final Binder binder;
    private final List<ConfigurationPropertySource> sources;
    private final Properties found = new Properties();

    ConcordProperties(ConfigurableEnvironment environment) {
        this.environment = environment;
        binder = Binder.get(environment);
        sources = new ArrayList<>();
        ConfigurationPropertySources.from(environment.getPropertySources()).forEach(sources::add);
    }

    /**
     * Reads all properties. They override the file that {@code spring.cache.jcache.config} names.
     *
     * @param customizer may change the properties before they are validated together
     * @throws ConfigurationException if a property is unknown or invalid, or if properties contradict each other
     */
    ConcordSettings settings(ClassLoader loader, Consumer<Properties> customizer) {
        NODE_SETTINGS.forEach(this::readNodeSetting);
        for (ConfigurationPropertySource source : sources) {
            if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource) {
                variableNames(source).forEach(name -> readVariable(source, name));
            } else {
                writtenNames(source).forEach(name -> readProperty(source, name));
            }
        }
        customizer.accept(found);
        for (String name : new TreeSet<>(found.stringPropertyNames())) {
            if (name.startsWith(PREFIX)) {
                SettingsLoader.checkKey(name.substring(PREFIX.length()), FRAMEWORK_KEYS);
            }
        }
        return new SettingsLoader(Map.of(), Map.of())
                .load(file(), loader, found)
                .withApplication(
                        binder.bind("spring.application.name", String.class).orElse(""));
    }

    /** Returns the second-level cache's settings by their keys under {@code concord.hibernate.}. The region factory validates them. */
    Map<String, String> hibernateSettings() {
        Map<String, String> settings = new TreeMap<>();
        for (String key : HIBERNATE_KEYS) {
            ConfigurationPropertyName name = HIBERNATE.append(key);
            properties(name).findFirst().map(first -> text(name, first)).ifPresent(text -> settings.put(key, text));
        }
        for (ConfigurationPropertySource source : sources) {
            regionSettings(source)
                    .forEach((key, value) ->
                            settings.putIfAbsent(key, environment.resolvePlaceholders(value.toString())));
        }
        settings.replaceAll((key, text) -> text.strip());
        settings.values().removeIf(String::isEmpty);
        return settings;
    }

    private Map<String, Object> regionSettings(ConfigurationPropertySource source) {
        Map<String, Object> values = new TreeMap<>();
        variableNames(source).forEach(name -> {
            ConfigurationProperty variable = source.getConfigurationProperty(name);
            if (variable != null) {
                regionKeyOf(name).ifPresent(key -> values.put(key, variable.getValue()));
            }
        });
        writtenNames(source).forEach(name -> {
            RegionPropertyName property = RegionPropertyName.parse(name);
            if (property != null && source.getUnderlyingSource() instanceof PropertySource<?> written) {
                values.computeIfAbsent(property.key(), key -> written.getProperty(name));
            }
        });
        return values;
    }

    /** A variable cannot spell the name of a region, but it overrides a property that does. */
    private Optional<String> regionKeyOf(ConfigurationPropertyName variable) {
        String uniform = CachePropertyName.uniform(variable.toString());
        return sources.stream()
                .flatMap(ConcordProperties::writtenNames)
                .filter(name -> CachePropertyName.uniform(name).equals(uniform))
                .map(RegionPropertyName::parse)
                .filter(Objects::nonNull)
                .map(RegionPropertyName::key)
                .findFirst();
    }

    /** Returns whether a property names servers or members. Validates nothing, and resolves no address. */
    boolean namesCluster() {
        return Stream.of("servers", "members", "members.dns", "members.file")
                .flatMap(key -> properties(ROOT.append(key)).limit(1))
                .anyMatch(property -> !property.getValue().toString().matches("(?i)(none)?"));
    }

    /** The cache settings among the environment variables, by the names of the variables. */
    Map<String, CachePropertyName> cacheVariables() {
        Map<String, CachePropertyName> variables = new TreeMap<>();
        for (ConfigurationPropertySource source : sources) {
            variableNames(source).forEach(name -> {
                CachePropertyName property = CachePropertyName.parse(joined(name, "."));
                if (property != null) {
                    variables.put(joined(name, "_").toUpperCase(Locale.ROOT), property);
                }
            });
        }
        return variables;
    }

    /** The names under {@code concord}, if the source is the environment. */
    private static Stream<ConfigurationPropertyName> variableNames(ConfigurationPropertySource source) {
        return source instanceof IterableConfigurationPropertySource listed
                        && source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
                ? listed.stream().filter(ROOT::isAncestorOf)
                : Stream.empty();
    }

    /** Returns the file that {@code spring.cache.jcache.config} names, or null. */
    @Nullable
    URI file() {
        Resource file =
                binder.bind("spring.cache.jcache.config", Resource.class).orElse(null);
        try {
            return file == null ? null : file.getURI();
        } catch (IOException e) {
            throw new UncheckedIOException("spring.cache.jcache.config names " + file + ", which cannot be found", e);
        }
    }

    /** Returns the names under {@code concord.}, as they are written in the source. */
    private static Stream<String> writtenNames(ConfigurationPropertySource source) {
        return source instanceof IterableConfigurationPropertySource
                        && source.getUnderlyingSource() instanceof EnumerablePropertySource<?> listed
                ? Arrays.stream(listed.getPropertyNames())
                        .filter(name -> name.regionMatches(true, 0, PREFIX, 0, PREFIX.length()))
                : Stream.empty();
    }

    private void readProperty(ConfigurationPropertySource source, String name) {
        CachePropertyName property = CachePropertyName.parse(name);
        ConfigurationPropertyName parsed = ConfigurationPropertyName.adapt(name, '.');
        if (property != null && source.getUnderlyingSource() instanceof PropertySource<?> written) {
            readCacheSetting(property, written.getProperty(name), PropertySourceOrigin.get(written, name));
        } else if (isKnown(parsed)) {
            checkList(parsed);
        } else if (RegionPropertyName.parse(name) == null) {
            found.setProperty(parsed.toString(), ""); // the loader rejects it, and suggests the closest key
        }
    }

    /**
     * A variable has neither case nor punctuation, so it applies to every spelling of its cache's name that a property
     * uses.
     */
    private void readVariable(ConfigurationPropertySource source, ConfigurationPropertyName name) {
        ConfigurationProperty variable = source.getConfigurationProperty(name);
        if (variable == null) {
            return;
        }
        CachePropertyName property = CachePropertyName.parse(joined(name, "."));
        if (property != null) {
            Stream.concat(Stream.of(property.cache()), cacheNames())
                    .filter(cache ->
                            CachePropertyName.uniform(cache).equals(CachePropertyName.uniform(property.cache())))
                    .forEach(cache -> readCacheSetting(
                            new CachePropertyName(cache, property.setting()),
                            variable.getValue(),
                            variable.getOrigin()));
        } else if (isKnown(name)) {
            checkList(name);
        } else if (HIBERNATE.isAncestorOf(name)) {
            if (!isKnownVariable(name) && regionKeyOf(name).isEmpty()) {
                LoggerFactory.getLogger(ConcordProperties.class)
                        .warn(
                                "The environment variable {} is ignored. It must name a setting of the second-level cache, or override a region's"
                                        + " property under concord.hibernate",
                                joined(name, "_").toUpperCase(Locale.ROOT));
            }
        } else if (!isKnownVariable(name)) {
            // No error, because other programs may own the variable.
            new SettingsLoader(
                            Map.of(
                                    joined(name, "_").toUpperCase(Locale.ROOT),
                                    variable.getValue().toString()),
                            Map.of())
                    .warnOfMistypedVariables();
        }
    }

    private Stream<String> cacheNames() {
        return Stream.concat(
                binder.bind("spring.cache.cache-names", Bindable.listOf(String.class)).orElse(List.of()).stream(),
                sources.stream()
                        .flatMap(ConcordProperties::writtenNames)
                        .map(CachePropertyName::parse)
                        .filter(Objects::nonNull)
                        .map(CachePropertyName::cache));
    }

    /** The first source that has the property wins. */
    private void readCacheSetting(CachePropertyName property, @Nullable Object value, @Nullable Origin origin) {
        if (value != null && !found.containsKey(PREFIX + property.key())) {
            put(property.key(), property.setting(), environment.resolvePlaceholders(value.toString()), origin);
        }
    }

    /** The binder reports a list that has no first element. */
    private void checkList(ConfigurationPropertyName name) {
        if (name.isLastElementIndexed() && NODE_SETTINGS.containsKey(name.getParent())) {
            var _ = list(name.getParent());
        }
    }

    private static String joined(ConfigurationPropertyName name, String separator) {
        return IntStream.range(0, name.getNumberOfElements())
                .mapToObj(i -> name.getElement(i, Form.ORIGINAL))
                .collect(Collectors.joining(separator));
    }

    /** Spring also reads an underscore for a dash. */
    private static boolean isKnownVariable(ConfigurationPropertyName name) {
        String whole = joined(name.isLastElementIndexed() ? name.getParent() : name, ".");
        return Stream.concat(NODE_SETTINGS.values().stream().map(KnownSetting::key), FRAMEWORK_KEYS.stream())
                .anyMatch(key -> whole.equals(PREFIX + key.replace('-', '.')));
    }

    private static boolean isKnown(ConfigurationPropertyName name) {
        ConfigurationPropertyName whole = name.isLastElementIndexed() ? name.getParent() : name;
        return NODE_SETTINGS.containsKey(whole)
                || FRAMEWORK_KEYS.stream().anyMatch(each -> ROOT.append(each).equals(whole));
    }

    private void readNodeSetting(ConfigurationPropertyName name, KnownSetting setting) {
        // Most keys are unset, and the binder is slow to find that out. The first source decides between a string and a
        // list.
        ConfigurationProperty first = properties(name).findFirst().orElse(null);
        if (first == null) {
            return;
        }
        String text = text(name, first);
        if (text != null) {
            put(setting.key(), setting, text, first.getOrigin());
        }
    }

    private @Nullable String text(ConfigurationPropertyName name, ConfigurationProperty first) {
        return first.getName().isLastElementIndexed()
                ? list(name)
                : binder.bind(name, Bindable.of(String.class)).orElse(null);
    }

    /** @param origin the file and line, if Spring knows them */
    private void put(String key, KnownSetting setting, String text, @Nullable Origin origin) {
        String problem = setting.problem(text);
        String word = problem == null ? null : word(text);
        boolean isWord = word != null && setting.problem(word) == null;
        if (problem != null && !isWord) {
            throw new ConfigurationException(PREFIX + key + " = " + (setting.isSecret() ? "********" : "'" + text + "'")
                    + " (" + Objects.toString(origin, "property") + ") " + problem);
        }
        found.setProperty(PREFIX + key, isWord ? word : text);
    }

    private @Nullable String list(ConfigurationPropertyName name) {
        return binder.bind(name, Bindable.listOf(String.class))
                .map(parts -> String.join(",", parts))
                .orElse(null);
    }

    /** Restores {@code on} or {@code off} from the boolean that YAML parsed; null for any other text. */
    private static @Nullable String word(String text) {
        Boolean isOn = Switches.tryParse(text);
        return isOn == null ? null : isOn ? "on" : "off";
    }

    /** Returns the properties with this name in all sources, including the first element of a list. */
    private Stream<ConfigurationProperty> properties(ConfigurationPropertyName name) {
        ConfigurationPropertyName first = name.append("[0]");
        return sources.stream()
                .flatMap(source -> Stream.of(name, first).map(source::getConfigurationProperty))
                .filter(Objects::nonNull);
    }
}
