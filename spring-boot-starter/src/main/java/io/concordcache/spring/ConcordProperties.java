package io.concordcache.spring;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.KnownSetting;
import io.concordcache.raft.config.SettingsLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.Resource;

/**
 * The properties {@code concord.*} of an application as settings. The table of settings says which there are; Spring says where they
 * come from, and in which forms a name may be written.
 */
final class ConcordProperties {
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("concord");
    private static final ConfigurationPropertyName CACHES = ROOT.append("caches");

    /** What is for this starter, and no setting. */
    static final List<String> OF_STARTER =
            List.of("enabled", "hibernate.enabled", "annotations.on-unavailable", "session.namespace");

    private static final Map<ConfigurationPropertyName, KnownSetting> OF_NODE =
            KnownSetting.ofNode().stream().collect(Collectors.toMap(each -> ROOT.append(each.key()), each -> each));

    /** By the form in which all ways to write a name are the same. */
    private static final Map<String, KnownSetting> OF_CACHES = KnownSetting.ofCaches().stream()
            .collect(Collectors.toMap(each -> each.key().replace("-", ""), Function.identity()));

    private final Binder binder;
    private final List<ConfigurationPropertySource> sources;
    private final Properties found = new Properties();

    ConcordProperties(ConfigurableEnvironment environment) {
        binder = Binder.get(environment);
        sources = new ArrayList<>();
        ConfigurationPropertySources.from(environment.getPropertySources()).forEach(sources::add);
    }

    /**
     * Reads them all, and the file that {@code spring.cache.jcache.config} names, below them.
     *
     * @param customizer may change them before they are checked together
     * @throws ConfigurationException if one is unknown or wrong, or if they contradict each other; the message says what to do
     */
    ConcordSettings settings(ClassLoader loader, Consumer<Properties> customizer) {
        OF_NODE.forEach((name, setting) -> take(name, setting, setting.key()));
        for (ConfigurationPropertySource source : sources) {
            if (source instanceof IterableConfigurationPropertySource known) {
                boolean isEnvironment = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
                known.stream().filter(ROOT::isAncestorOf).forEach(name -> take(name, isEnvironment));
            }
        }
        customizer.accept(found);
        return new SettingsLoader(Map.of(), Map.of()).load(file(), loader, found);
    }

    private @Nullable URI file() {
        Resource file =
                binder.bind("spring.cache.jcache.config", Resource.class).orElse(null);
        try {
            return file == null ? null : file.getURI();
        } catch (IOException e) {
            throw new UncheckedIOException("spring.cache.jcache.config names " + file + ", which cannot be found", e);
        }
    }

    /** Takes a setting of a cache; reports what is no setting at all. */
    private void take(ConfigurationPropertyName name, boolean isEnvironment) {
        if (CACHES.isAncestorOf(name)) {
            int elements = name.getNumberOfElements();
            // Variables have a new element where a key has a dash.
            for (int first = CACHES.getNumberOfElements() + 1; first < elements; first++) {
                KnownSetting setting = OF_CACHES.get(text(name, first, elements, Form.UNIFORM, ""));
                if (setting != null) {
                    String cache = text(name, CACHES.getNumberOfElements(), first, Form.ORIGINAL, ".");
                    take(name, setting, "caches." + cache + "." + setting.key());
                    return;
                }
            }
        }
        // Others have variables that begin so, too: Kubernetes, for each service.
        if (!isEnvironment && !isKnown(name)) {
            found.setProperty(name.toString(), "");
        } else if (name.isLastElementIndexed() && OF_NODE.containsKey(name.getParent())) {
            var unused = list(name.getParent()); // the binder reports one that has no first element
        }
    }

    private static boolean isKnown(ConfigurationPropertyName name) {
        ConfigurationPropertyName whole = name.isLastElementIndexed() ? name.getParent() : name;
        return OF_NODE.containsKey(whole)
                || OF_STARTER.stream().anyMatch(each -> ROOT.append(each).equals(whole));
    }

    private static String text(ConfigurationPropertyName name, int from, int to, Form form, String between) {
        return IntStream.range(from, to).mapToObj(i -> name.getElement(i, form)).collect(Collectors.joining(between));
    }

    private void take(ConfigurationPropertyName name, KnownSetting setting, String key) {
        if (properties(name).findAny().isEmpty()) {
            return; // most are not set, and the binder takes long to find that out
        }
        String text = binder.bind(name, Bindable.of(String.class)).orElseGet(() -> list(name));
        if (text == null) {
            return;
        }
        String problem = setting.problem(text);
        String word = problem == null ? null : word(text);
        if (word != null && setting.problem(word) == null) {
            text = word;
        } else if (problem != null) {
            throw new ConfigurationException("concord." + key + " = "
                    + (setting.isSecret() ? "********" : "'" + text + "'") + " (" + origin(name) + ") " + problem);
        }
        found.setProperty("concord." + key, text);
    }

    private @Nullable String list(ConfigurationPropertyName name) {
        return binder.bind(name, Bindable.listOf(String.class))
                .map(parts -> String.join(",", parts))
                .orElse(null);
    }

    /** What YAML has made a switch of; null if it has not. */
    private static @Nullable String word(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> "on";
            case "false" -> "off";
            default -> null;
        };
    }

    /** What the sources have under a name, be it the first of a list. */
    private Stream<ConfigurationProperty> properties(ConfigurationPropertyName name) {
        ConfigurationPropertyName first = name.append("[0]");
        return sources.stream()
                .flatMap(source -> Stream.of(name, first).map(source::getConfigurationProperty))
                .filter(Objects::nonNull);
    }

    /** Where a value comes from: a file and a line, if Spring knows. */
    private String origin(ConfigurationPropertyName name) {
        return properties(name)
                .map(ConfigurationProperty::getOrigin)
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .findFirst()
                .orElse("property");
    }
}
