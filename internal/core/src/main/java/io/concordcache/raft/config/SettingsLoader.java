package io.concordcache.raft.config;

import io.concordcache.raft.text.Switches;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the configuration of a cache manager. The sources, in increasing precedence, are: defaults, the file, the URI's
 * query, {@code CONCORD_…} environment variables, {@code concord.…} system properties, MicroProfile Config, and the {@code Properties}
 * passed with the URI. Every value is validated, even if it is overridden. A file is read only if the URI names it.
 *
 * <p>Immutable and thread-safe.
 */
public final class SettingsLoader {
    /** The URI of a single node without settings. */
    public static final URI DEFAULT_URI = URI.create("concord:local");

    private static final Logger LOG = LoggerFactory.getLogger(SettingsLoader.class);

    /**
     * Variables that Kubernetes injects for a service whose name starts with "concord"; {@code …_PORT} is recognized by
     * its value too. Rejecting them would keep a pod from starting because of an unrelated service's name.
     */
    private static final Pattern SERVICE_VARIABLE =
            Pattern.compile("CONCORD_(.*_)?(SERVICE_(HOST|PORT(_.+)?)|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    /** Variables of the start script of {@code concord} and of its images. */
    private static final Set<String> OTHER_VARIABLES =
            Set.of("CONCORD_CONFIG", "CONCORD_HOME", "CONCORD_JAVA_OPTS", "CONCORD_VERSION");

    /** Shorter keys resemble too many unrelated property names to be checked for typos. */
    private static final int SHORTEST_MISTYPED = 8;

    private static final String HIBERNATE = "hibernate.";
    private static final String REGION_FACTORY = "io/concordcache/hibernate/ConcordRegionFactory.class";

    private static final Pattern SERVICE_PORT_VARIABLE = Pattern.compile("CONCORD_(.*_)?PORT");
    private static final Pattern SERVICE_PORT_VALUE = Pattern.compile("(tcp|udp|sctp)://.*");

    private final Map<String, String> environment;
    private final Map<String, String> systemProperties;
    private final FileSystem fileSystem;

    /** Null if it is not a source. */
    private final @Nullable Map<String, MicroProfileConfig.Property> microProfile;

    /** The name that the framework gives the application; empty if there is none. */
    private final String applicationName;

    /**
     * Reads the two given maps in place of the process's own.
     *
     * @param environment names that do not begin with {@code CONCORD_} only serve to expand paths
     * @param systemProperties names that do not begin with {@code concord.} only serve to expand paths
     */
    public SettingsLoader(Map<String, String> environment, Map<String, String> systemProperties) {
        this(environment, systemProperties, FileSystems.getDefault());
    }

    /** Reads the configuration file from the given file system. */
    SettingsLoader(Map<String, String> environment, Map<String, String> systemProperties, FileSystem fileSystem) {
        this(environment, systemProperties, fileSystem, null, "");
    }

    private SettingsLoader(
            Map<String, String> environment,
            Map<String, String> systemProperties,
            FileSystem fileSystem,
            @Nullable Map<String, MicroProfileConfig.Property> microProfile,
            String applicationName) {
        this.applicationName = applicationName;
        this.microProfile = microProfile;
        this.fileSystem = fileSystem;
        this.environment = Map.copyOf(environment);
        this.systemProperties = Map.copyOf(systemProperties);
    }

    /** Returns a loader with a copy of this process's current environment and system properties. */
    public static SettingsLoader ofThisProcess() {
        Properties properties = System.getProperties();
        Map<String, String> copy = new TreeMap<>();
        for (String name : properties.stringPropertyNames()) {
            // Another thread may remove one meanwhile.
            Optional.ofNullable(properties.getProperty(name)).ifPresent(value -> copy.put(name, value));
        }
        return new SettingsLoader(System.getenv(), copy);
    }

    /**
     * Returns a loader that also applies an application's MicroProfile Config, if it has one, to the default URI.
     *
     * @throws ConfigurationException as {@link MicroProfileConfig#read}
     */
    public SettingsLoader withMicroProfileConfig(ClassLoader application) {
        Map<String, String> variables = new TreeMap<>(environment);
        Map<String, String> system = new TreeMap<>(systemProperties);
        Map<String, MicroProfileConfig.Property> settings = new TreeMap<>();
        Map<String, String> keys = keysByVariable();
        variables.remove(MicroProfileConfig.variable(ReplicaLagSetting.PROPERTY));
        system.remove(ReplicaLagSetting.PROPERTY);
        if (MicroProfileConfig.isSpring(application)) {
            variables.keySet().removeIf(StarterPropertyNames::isVariable);
            system.keySet().removeIf(StarterPropertyNames::isProperty);
        }
        MicroProfileConfig.read(application, SettingTable.PROPERTY_PREFIX, keys.values())
                .forEach((key, property) -> {
                    String variable = MicroProfileConfig.variable(property.name());
                    if (key.startsWith(HIBERNATE)
                            || variable.equals(
                                    MicroProfileConfig.variable(ReplicaLagSetting.PROPERTY))) { // read by the adapters
                        if ((key.equals("hibernate.enabled") || key.equals("hibernate.automatic"))
                                && Boolean.TRUE.equals(Switches.tryParse(property.value()))
                                && application.getResource(REGION_FACTORY) == null) {
                            throw new ConfigurationException(property.name() + " (" + property.origin()
                                    + ") needs the dependency concord-hibernate-region");
                        }
                        variables.remove(variable);
                        system.remove(property.name());
                        return;
                    }
                    if (SettingTable.find(key) != null && !keys.containsKey(variable)) {
                        variables.remove(variable); // only MicroProfile Config can tell which cache it names
                    }
                    // Variables and system properties have their own rules for expansion, secrets and unknown names.
                    if (!property.raw().equals(variables.get(variable))
                            && !property.raw().equals(system.get(property.name()))) {
                        settings.put(key, property);
                    }
                });
        return new SettingsLoader(
                variables, system, fileSystem, settings, MicroProfileConfig.applicationName(application));
    }

    /**
     * Reads, validates and merges all sources. Blocks while it reads the file.
     *
     * @param uri {@code concord:local}, {@code concord:file:PATH} or {@code concord:classpath:NAME}, or
     *     {@code concord://HOST:PORT,HOST:PORT} for a client, each with an optional query of settings; null means
     *     {@link #DEFAULT_URI}
     * @param loader finds the resource of a {@code classpath} URI
     * @param properties settings with or without the prefix {@code concord.}; may be null. Other properties are
     *     ignored, unless they start with {@code concord.} or are one typo away from a setting
     * @throws ConfigurationException if anything in any source is unknown, malformed, out of range or contradictory, or
     *     the file cannot be read
     */
    public ConcordSettings load(@Nullable URI uri, ClassLoader loader, @Nullable Properties properties) {
        ConcordUri target = ConcordUri.parse(ManagerUri.decode(uri == null ? DEFAULT_URI : uri));
        List<RawValue> all = new ArrayList<>();
        switch (target.kind()) {
            case LOCAL -> {}
            case FILE -> all.addAll(ConfigFile.read(target.pathIn(fileSystem), fileSystem));
            case JAR -> all.addAll(ConfigFile.readJar(target.location()));
            case CLASSPATH -> all.addAll(ConfigFile.read(target.location(), loader));
            case SERVERS -> all.add(new RawValue(ClusterSettingTable.SERVERS.key(), target.location(), Origin.QUERY));
        }
        all.addAll(target.query());
        all.addAll(fromEnvironment());
        all.addAll(fromSystemProperties());
        all.addAll(fromMicroProfile(uri == null ? DEFAULT_URI : uri));
        all.addAll(fromProperties(properties == null ? new Properties() : properties));

        Map<String, RawValue> byKey = new LinkedHashMap<>();
        for (RawValue value : all) {
            check(value);
            byKey.put(value.key(), value);
        }
        if (microProfile != null && (uri == null || uri.equals(DEFAULT_URI))) {
            MicroProfileConfig.rejectUnreadFile(
                    loader,
                    SettingTable.PROPERTY_PREFIX,
                    key -> SettingTable.find(key) != null && !byKey.containsKey(key));
        }
        expandPaths(byKey);
        ConcordSettings settings = new SettingsAssembler(byKey).settings();
        new IgnoredSettings(NodeRole.ofApplication(settings.node()), byKey).warn();
        return settings.withApplication(applicationName);
    }

    /**
     * Warns once of each file on an application's class path whose settings its node lacks, although they seem to be meant for it. Call it for a
     * node that is about to open.
     *
     * @param uri the URI from which the settings were loaded; null means {@link #DEFAULT_URI}
     */
    public static void warnOfUnreadFiles(@Nullable URI uri, ClassLoader application, ConcordSettings settings) {
        if (uri == null || uri.equals(DEFAULT_URI)) {
            if (settings.effective().stream().allMatch(each -> each.origin().source() == Origin.Source.DEFAULT)) {
                UnreadFileCheck.warn(application);
            }
        } else if (uri.toString().contains("concord.y")) {
            UnreadFileCheck.onFileNamed(application);
        }
    }

    /** Expands the home directory and variables in the values that are paths. */
    void expandPaths(Map<String, RawValue> byKey) {
        PathExpander expander = new PathExpander(environment, systemProperties);
        byKey.replaceAll((key, value) -> expander.expand(value));
    }

    /**
     * Logs a warning for each environment variable that is not a setting but resembles one. For callers that do not {@link
     * #load} from the whole environment, which refuses such a variable.
     */
    public void warnOfMistypedVariables() {
        Set<String> known = new TreeSet<>(keysByVariable().keySet());
        new TreeMap<>(environment).forEach((name, text) -> {
            if (isSettingVariable(name, text) && !known.contains(name)) {
                SpellingSuggester.suggest(name, known)
                        .ifPresent(nearest -> LOG.warn(
                                "the environment variable {} is not a setting and is ignored; did you mean {}?",
                                MessageText.shorten(name),
                                MessageText.quote(nearest)));
            }
        });
    }

    /** Returns a copy that includes the defaults of these properties; empty for null. */
    public static Properties copyOf(@Nullable Properties properties) {
        Properties copy = new Properties();
        if (properties != null) {
            for (String name : properties.stringPropertyNames()) {
                // Another thread may remove one meanwhile.
                Optional.ofNullable(properties.getProperty(name)).ifPresent(text -> copy.setProperty(name, text));
            }
            copy.putAll(properties);
        }
        return copy;
    }

    /** Returns a loader that sees only the variables and system properties of these settings. */
    SettingsLoader restrictedTo(Collection<Setting<?>> some) {
        Map<String, String> variables = new TreeMap<>(environment);
        variables
                .keySet()
                .retainAll(
                        some.stream().map(each -> Setting.variable(each.key())).toList());
        Map<String, String> names = new TreeMap<>(systemProperties);
        names.keySet()
                .retainAll(some.stream()
                        .map(each -> SettingTable.PROPERTY_PREFIX + each.key())
                        .toList());
        return new SettingsLoader(variables, names, fileSystem);
    }

    /**
     * Checks the name of a property in a framework that has more keys under {@code concord.}, so that the error can suggest those too.
     *
     * @param key the name without that prefix
     * @throws ConfigurationException if it is not a setting
     */
    public static void checkKey(String key, Collection<String> frameworkKeys) {
        if (SettingTable.find(key) != null) {
            return;
        }
        String name = SettingTable.PROPERTY_PREFIX + key;
        List<String> known = Stream.concat(
                        UnknownSettings.candidates(key).stream(),
                        key.startsWith(SettingTable.CACHES) ? Stream.empty() : frameworkKeys.stream())
                .map(SettingTable.PROPERTY_PREFIX::concat)
                .toList();
        String inSections = known.stream()
                .filter(each -> each.endsWith("." + key))
                .map(MessageText::quote)
                .collect(Collectors.joining(" or "));
        Origin origin = Origin.properties(name);
        throw inSections.isEmpty()
                ? UnknownSettings.unknown(name, origin, known)
                : UnknownSettings.unknown(name, origin, "did you mean " + inSections + "?");
    }

    static void check(RawValue value) {
        Setting<?> setting = SettingTable.find(value.key());
        if (setting == null) {
            throw UnknownSettings.unknown(value.key(), value.origin());
        }
        if (value.key().startsWith(SettingTable.CACHES)) {
            try {
                CacheNames.check(SettingTable.cacheIn(value.key()));
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException(
                        MessageText.quote(value.key()) + " (" + value.origin() + "): " + e.getMessage(), e);
            }
        }
        setting.parse(value);
    }

    List<RawValue> fromEnvironment() {
        Map<String, String> keys = keysByVariable();
        List<RawValue> values = new ArrayList<>();
        new TreeMap<>(environment).forEach((name, text) -> {
            if (!isSettingVariable(name, text)) {
                return;
            }
            Origin origin = Origin.environment(name);
            String key = keys.get(name);
            if (key == null) {
                throw unknownVariable(name, origin, new TreeSet<>(keys.keySet()));
            }
            values.add(new RawValue(key, text, origin));
        });
        return values;
    }

    private static Map<String, String> keysByVariable() {
        return SettingTable.keys(SettingTable.DEFAULT_CACHE).stream()
                .collect(Collectors.toMap(Setting::variable, key -> key));
    }

    private static boolean isSettingVariable(String name, String text) {
        return name.startsWith(SettingTable.ENVIRONMENT_PREFIX)
                && !OTHER_VARIABLES.contains(name)
                && !isKubernetesVariable(name, text);
    }

    private static ConfigurationException unknownVariable(String name, Origin origin, Collection<String> known) {
        if (name.startsWith(Setting.variable(SettingTable.CACHES))
                && !name.startsWith(Setting.variable(SettingTable.CACHES + SettingTable.DEFAULT_CACHE))) {
            return new ConfigurationException("unknown setting " + MessageText.quote(name) + " (" + origin
                    + "); a variable cannot name a cache, only CONCORD_CACHES_DEFAULT_… exist: configure individual caches in"
                    + " the file, the URI, system properties or properties");
        }
        return UnknownSettings.unknown(name, origin, known);
    }

    private static boolean isKubernetesVariable(String name, String text) {
        return SERVICE_VARIABLE.matcher(name).matches()
                || (SERVICE_PORT_VARIABLE.matcher(name).matches()
                        && SERVICE_PORT_VALUE.matcher(text).matches());
    }

    List<RawValue> fromSystemProperties() {
        List<RawValue> values = new ArrayList<>();
        new TreeMap<>(systemProperties).forEach((name, text) -> {
            if (name.startsWith(SettingTable.PROPERTY_PREFIX)) {
                values.add(fromProperty(name, text, Origin.systemProperty(name)));
            }
        });
        return values;
    }

    /** An application may have properties of its own under the prefix, from which it builds a URI. */
    private List<RawValue> fromMicroProfile(URI uri) {
        if (microProfile == null) {
            return List.of();
        }
        if (!uri.equals(DEFAULT_URI)) {
            List<String> ignored = microProfile.keySet().stream()
                    .filter(key -> SettingTable.find(key) != null)
                    .toList();
            if (!ignored.isEmpty()) {
                LOG.warn(
                        "MicroProfile Config applies only to the default URI, so {} ignores {}",
                        MessageText.shorten(uri.toString()),
                        String.join(", ", ignored));
            }
            return List.of();
        }
        List<RawValue> values = new ArrayList<>();
        microProfile.forEach((key, property) -> {
            if (SettingTable.find(key) != null
                    || SpellingSuggester.suggest(key, UnknownSettings.candidates(key))
                            .isPresent()) {
                values.add(fromProperty(SettingTable.PROPERTY_PREFIX + key, property.value(), property.origin()));
            } else {
                LOG.warn(
                        "{} ({}) is not a setting and is ignored",
                        MessageText.quote(property.name()),
                        property.origin());
            }
        });
        return values;
    }

    private static List<RawValue> fromProperties(Properties properties) {
        properties.forEach((name, value) -> {
            if (name instanceof String text && isSettingProperty(text) && !(value instanceof String)) {
                throw new ConfigurationException("the properties contain " + MessageText.quote(text)
                        + ", whose value is not a String; pass it as a String");
            }
        });
        Map<String, RawValue> values = new LinkedHashMap<>();
        for (String name : new TreeSet<>(properties.stringPropertyNames())) {
            if (!isSettingProperty(name)) {
                continue;
            }
            String text = Objects.requireNonNull(properties.getProperty(name));
            RawValue value = fromProperty(name, text, Origin.properties(name));
            RawValue first = values.putIfAbsent(value.key(), value);
            if (first != null) {
                throw new ConfigurationException(
                        value.key() + " is given as " + first.origin() + " and as " + value.origin() + "; keep one");
            }
        }
        return new ArrayList<>(values.values());
    }

    /** Returns whether a property name is a setting or a likely misspelling of one. */
    private static boolean isSettingProperty(String name) {
        return name.startsWith(SettingTable.PROPERTY_PREFIX)
                || SettingTable.find(name) != null
                || UnknownSettings.candidates(name).stream()
                        .filter(key -> key.length() >= SHORTEST_MISTYPED && Math.abs(key.length() - name.length()) <= 1)
                        .anyMatch(key -> SpellingSuggester.distance(name, key) <= 1);
    }

    private static RawValue fromProperty(String name, String text, Origin origin) {
        String prefix = SettingTable.PROPERTY_PREFIX;
        if (!name.startsWith(prefix)) {
            return new RawValue(name, text, origin);
        }
        String key = name.substring(prefix.length());
        if (SettingTable.find(key) == null) {
            throw UnknownSettings.unknown(
                    name,
                    origin,
                    UnknownSettings.candidates(key).stream().map(prefix::concat).toList());
        }
        return new RawValue(key, text, origin);
    }

    /** Returns the built-in defaults, ignoring environment variables and system properties. */
    public static ConcordSettings defaults() {
        URI local = DEFAULT_URI;
        return new SettingsLoader(Map.of(), Map.of()).load(local, ConcordSettings.class.getClassLoader(), null);
    }
}
