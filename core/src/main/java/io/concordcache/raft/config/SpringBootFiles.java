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
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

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
                    new Compose(LoadSettings.builder().build())
                            .composeAllFromInputStream(in)
                            .forEach(document -> addNames("", document, 0, names));
                }
            }
        } catch (IOException | IllegalArgumentException | YamlEngineException e) {
            return Set.of(); // Spring Boot reports an invalid file
        }
        Set<String> keys = new TreeSet<>();
        for (String name : names) {
            if (name.startsWith(SettingTable.PROPERTY_PREFIX)) {
                keys.add(name.substring(SettingTable.PROPERTY_PREFIX.length()).replaceFirst("\\[\\d+]$", ""));
            }
        }
        return keys;
    }

    private static void addNames(String section, Node node, int depth, List<String> names) {
        if (!(node instanceof MappingNode mapping)) {
            names.add(section);
        } else if (depth <= MAX_DEPTH) {
            for (NodeTuple entry : mapping.getValue()) {
                if (entry.getKeyNode() instanceof ScalarNode key) {
                    String name = section.isEmpty() ? key.getValue() : section + "." + key.getValue();
                    addNames(name, entry.getValueNode(), depth + 1, names);
                }
            }
        }
    }
}
