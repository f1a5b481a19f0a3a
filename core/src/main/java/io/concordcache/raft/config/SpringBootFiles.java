package io.concordcache.raft.config;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Finds Concord's keys in the configuration files on the class path of a Spring Boot application, without Spring. */
final class SpringBootFiles {
    private static final String SPRING_BOOT = "org/springframework/boot/SpringApplication.class";

    /** No setting has more sections. This also ends a cycle of aliases. */
    private static final int MAX_DEPTH = 4;

    private SpringBootFiles() {}

    static boolean lacksStarter(ClassLoader application) {
        return application.getResource(SPRING_BOOT) != null && !MicroProfileConfig.isSpring(application);
    }

    /** Returns the keys under {@code concord.}, without that prefix, by the URL of their file. */
    static Map<String, Set<String>> keys(ClassLoader application) {
        Map<String, Set<String>> keys = new TreeMap<>();
        for (String name : fileNames()) {
            URL file = application.getResource(name);
            if (file != null) {
                keys.put(file.toString(), read(file));
            }
        }
        return keys;
    }

    /** Includes the files of the profiles that a system property or variable activates. */
    private static List<String> fileNames() {
        String profiles = System.getProperty(
                "spring.profiles.active", System.getenv().getOrDefault("SPRING_PROFILES_ACTIVE", ""));
        return Stream.concat(Stream.of(""), Stream.of(profiles.split(",", -1)).map(each -> "-" + each.strip()))
                .flatMap(profile -> Stream.of("application" + profile, "config/application" + profile))
                .flatMap(base -> Stream.of(base + ".properties", base + ".yaml", base + ".yml"))
                .toList();
    }

    private static Set<String> read(URL file) {
        List<String> names = new ArrayList<>();
        try {
            URLConnection connection = file.openConnection();
            connection.setUseCaches(false);
            try (InputStream in = connection.getInputStream()) {
                if (file.getPath().endsWith(".properties")) {
                    Properties properties = new Properties();
                    properties.load(in);
                    names.addAll(properties.stringPropertyNames());
                } else {
                    YamlNames.addAll(in, names);
                }
            }
        } catch (IOException | RuntimeException | NoClassDefFoundError e) {
            return Set.of(); // Spring Boot reports an invalid file, and only a warning is lost without the YAML library
        }
        Set<String> keys = new TreeSet<>();
        for (String name : names) {
            if (name.startsWith(SettingTable.PROPERTY_PREFIX)) {
                keys.add(name.substring(SettingTable.PROPERTY_PREFIX.length()).replaceFirst("\\[\\d+]$", ""));
            }
        }
        return keys;
    }

    /** A class of its own, so that the library is loaded only for a YAML file. */
    private static final class YamlNames {
        private YamlNames() {}

        static void addAll(InputStream in, List<String> names) {
            new Load(LoadSettings.builder().build())
                    .loadAllFromInputStream(in)
                    .forEach(document -> add("", document, 0, names));
        }

        private static void add(String section, @Nullable Object node, int depth, List<String> names) {
            if (!(node instanceof Map<?, ?> mapping)) {
                names.add(section);
            } else if (depth <= MAX_DEPTH) {
                mapping.forEach((key, value) -> {
                    if (key instanceof String name) {
                        add(section.isEmpty() ? name : section + "." + name, value, depth + 1, names);
                    }
                });
            }
        }
    }
}
