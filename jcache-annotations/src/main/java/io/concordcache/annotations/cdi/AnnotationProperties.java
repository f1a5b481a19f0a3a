package io.concordcache.annotations.cdi;

import io.concordcache.annotations.AnnotationSettings;
import java.util.HashSet;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** Reads the properties of {@link AnnotationSettings} from MicroProfile Config, or without it from the system properties. */
final class AnnotationProperties {
    private AnnotationProperties() {}

    static Properties read() {
        Config config;
        try {
            config = ConfigProvider.getConfig();
        } catch (NoClassDefFoundError | IllegalStateException noApiOrNoImplementation) {
            return System.getProperties();
        }
        Set<String> names = new HashSet<>();
        config.getPropertyNames().forEach(names::add);
        for (String known : AnnotationSettings.PROPERTY_NAMES) {
            // An environment variable is also listed with dots in place of hyphens.
            if (names.contains(known.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT))) {
                names.remove(known.replace('-', '.'));
            }
            names.add(known);
        }
        Properties properties = new Properties(System.getProperties());
        for (String name : names) {
            if (name.startsWith(AnnotationSettings.PREFIX)) {
                config.getOptionalValue(name, String.class)
                        .ifPresent(value -> properties.setProperty(name, value.strip()));
            }
        }
        return properties;
    }
}
