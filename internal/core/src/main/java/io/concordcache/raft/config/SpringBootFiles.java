package io.concordcache.raft.config;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Finds Concord's keys in the configuration files and the command line of a Spring Boot application, without Spring. */
final class SpringBootFiles {
    private static final String SPRING_BOOT = "org/springframework/boot/SpringApplication.class";

    private static final String PROFILES = "spring.profiles.active";
    private static final Pattern PROFILE = Pattern.compile("[\\w.-]+");
    private static final Pattern ARGUMENT = Pattern.compile(" --([^ =]+)=([^ ]*)");

    /** No setting has more sections. This also ends a cycle of aliases. */
    private static final int MAX_DEPTH = 4;

    private SpringBootFiles() {}

    static boolean lacksStarter(ClassLoader application) {
        return application.getResource(SPRING_BOOT) != null && !MicroProfileConfig.isSpring(application);
    }

    /** Returns the keys under {@code concord.}, without that prefix, by the name of their source. */
    static Map<String, Set<String>> keys(ClassLoader application) {
        Map<String, Map<String, String>> sources = new LinkedHashMap<>();
        sources.put("The command line", arguments());
        addFiles(application, "application", sources);
        String profiles = Stream.concat(
                        Stream.of(
                                arguments().get(PROFILES),
                                System.getProperty(PROFILES),
                                System.getenv("SPRING_PROFILES_ACTIVE")),
                        sources.values().stream().map(source -> source.get(PROFILES)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
        for (String profile : profiles.split(",", -1)) {
            if (PROFILE.matcher(profile.strip()).matches()) {
                addFiles(application, "application-" + profile.strip(), sources);
            }
        }
        Map<String, Set<String>> keys = new TreeMap<>();
        sources.forEach((name, properties) -> keys.put(
                name,
                properties.keySet().stream()
                        .filter(key -> key.startsWith(SettingTable.PROPERTY_PREFIX))
                        .map(key -> key.substring(SettingTable.PROPERTY_PREFIX.length())
                                .replaceFirst("\\[\\d+]$", ""))
                        .collect(Collectors.toCollection(TreeSet::new))));
        return keys;
    }

    /** Returns the program's arguments of the form {@code --name=value}, which the launcher records. */
    private static Map<String, String> arguments() {
        Map<String, String> arguments = new HashMap<>();
        ARGUMENT.matcher(System.getProperty("sun.java.command", ""))
                .results()
                .forEach(argument -> arguments.put(argument.group(1), argument.group(2)));
        return arguments;
    }

    /** Looks where Spring Boot does by default: on the class path and in the working directory. */
    private static void addFiles(ClassLoader application, String base, Map<String, Map<String, String>> sources) {
        for (String directory : List.of("", "config/")) {
            for (String extension : List.of(".properties", ".yaml", ".yml")) {
                String name = directory + base + extension;
                URL resource = application.getResource(name);
                if (resource != null) {
                    sources.put(resource.toString(), read(name, () -> open(resource)));
                }
                File file = new File(name);
                if (file.isFile()) {
                    sources.put(file.toURI().toString(), read(name, () -> new FileInputStream(file)));
                }
            }
        }
    }

    private interface Content {
        InputStream open() throws IOException;
    }

    private static InputStream open(URL resource) throws IOException {
        URLConnection connection = resource.openConnection();
        connection.setUseCaches(false);
        return connection.getInputStream();
    }

    private static Map<String, String> read(String name, Content content) {
        Map<String, String> found = new HashMap<>();
        try (InputStream in = content.open()) {
            if (name.endsWith(".properties")) {
                Properties properties = new Properties();
                properties.load(in);
                properties.stringPropertyNames().forEach(key -> found.put(key, properties.getProperty(key)));
            } else {
                YamlProperties.addAll(in, found);
            }
        } catch (IOException | RuntimeException | NoClassDefFoundError e) {
            return Map.of(); // Spring Boot reports an invalid file, and only a warning is lost without the YAML library
        }
        return found;
    }

    /** A class of its own, so that the library is loaded only for a YAML file. */
    private static final class YamlProperties {
        private YamlProperties() {}

        static void addAll(InputStream in, Map<String, String> names) {
            new Load(LoadSettings.builder().build())
                    .loadAllFromInputStream(in)
                    .forEach(document -> add("", document, 0, names));
        }

        private static void add(String section, @Nullable Object node, int depth, Map<String, String> names) {
            if (!(node instanceof Map<?, ?> mapping)) {
                names.put(section, node instanceof String text ? text : "");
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
