package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.config.SettingNames;
import io.concordcache.raft.config.KnownSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The configuration metadata for IDEs is generated from the setting table. */
class MetadataTest {
    private static final Path FILE = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
    private static final String COMMAND = "mvn -pl spring-boot-starter -am test -Dtest=MetadataTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dmetadata.write=true";

    private final List<String> properties = new ArrayList<>();
    private final List<String> hints = new ArrayList<>();

    private static String json(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private void add(String name, String type, String about, @Nullable String defaultValue) {
        properties.add("    {\n      \"name\": " + json(name) + ",\n      \"type\": " + json(type)
                + ",\n      \"description\": " + json(about)
                + (defaultValue == null ? "" : ",\n      \"defaultValue\": " + defaultValue)
                + "\n    }");
    }

    private void add(String section, KnownSetting setting) {
        String name = "concord." + section + setting.key();
        String type = type(setting);
        String value = setting.defaultValue();
        boolean isPlain = type.endsWith("Boolean") || type.endsWith("Long");
        String written = value == null || value.isEmpty() ? null : isPlain ? value : json(value);
        String about = setting.description().replace("`", "");
        add(name, type, about + " Allowed: " + setting.allowed().replace("`", "") + ".", written);
        if (setting.unit().equals("word")) {
            hints.add(Stream.of(setting.allowed().split(",? or |, "))
                    .map(word -> "        {\"value\": " + json(word) + "}")
                    .collect(Collectors.joining(
                            ",\n",
                            "    {\n      \"name\": " + json(name) + ",\n      \"values\": [\n",
                            "\n      ]\n    }")));
        }
    }

    /** A type that an IDE can validate; String if a keyword is valid too. */
    private static String type(KnownSetting setting) {
        if (setting.isList()) {
            return "java.util.List<java.lang.String>";
        }
        if (setting.unit().equals("switch")) {
            return "java.lang.Boolean";
        }
        if (setting.allowed().contains(", or ")) {
            return "java.lang.String";
        }
        return setting.unit().startsWith("duration")
                ? "java.time.Duration"
                : setting.unit().startsWith("size")
                        ? "org.springframework.util.unit.DataSize"
                        : setting.unit().startsWith("number") ? "java.lang.Long" : "java.lang.String";
    }

    /** A store is an object, so no property can give it. */
    private void addHibernateSettings() {
        Stream.concat(SettingNames.GLOBAL.stream(), SettingNames.PER_REGION.stream())
                .filter(key -> !key.equals("store") && !key.equals("automatic"))
                .forEach(key -> add(
                        "concord.hibernate." + key,
                        "java.lang.String",
                        "The setting " + key + " of the second-level cache; see docs/hibernate-reference.md.",
                        null));
    }

    private String metadata() {
        add(
                "concord.enabled",
                "java.lang.Boolean",
                "Whether the application gets a store and a JCache manager of Concord.",
                "true");
        add(
                "concord.hibernate.enabled",
                "java.lang.Boolean",
                "Whether Hibernate's second-level cache is in the store of the application. If unset, it is there"
                        + " only if Hibernate names Concord's region factory and that store is shared.",
                null);
        add(
                "concord.hibernate.automatic",
                "java.lang.Boolean",
                "Whether Hibernate caches entities, collections and recurring queries without annotations or hints. It"
                        + " implies concord.hibernate.enabled and the query cache.",
                "false");
        add(
                "concord.hibernate",
                "java.util.Map<java.lang.String,java.lang.String>",
                "Settings of the second-level cache, such as verify. The properties hibernate.cache.concord.* override them.",
                null);
        addHibernateSettings();
        add(
                "concord.annotations.on-unavailable",
                "java.lang.String",
                "What a cached method does while the store is unavailable. Allowed: run-method or fail.",
                json("run-method"));
        add(
                "concord.annotations.read-timeout",
                "java.lang.String",
                "How long the lookup of a cached method waits for a cluster. Allowed: off, auto or 1ms to 1m.",
                json("off"));
        add(
                "concord.annotations.direct-puts",
                "java.lang.String",
                "What a direct Cache.put does in a transaction. Allowed: spring or guarded.",
                json("spring"));
        add(
                "concord.annotations.normalized-keys",
                "java.util.List<java.lang.String>",
                "The caches whose callers pass equal keys in only one form, so that a key whose equals converts a field"
                        + " need not clear them; * for all.",
                null);
        add(
                "concord.replica-lag",
                "java.time.Duration",
                "How far a read replica can be behind, for cached methods and Hibernate. Allowed: 0s to 1d.",
                json("1m"));
        add(
                "concord.session.namespace",
                "java.lang.String",
                "Keeps the HTTP sessions of this application apart from those of others in the same cluster.",
                null);
        add(
                "management.health.concord.enabled",
                "java.lang.Boolean",
                "Whether to enable the health check of the Concord store.",
                "true");
        KnownSetting.ofNode().forEach(setting -> add("", setting));
        add(
                "concord.caches",
                "java.util.Map<java.lang.String,java.util.Map<java.lang.String,java.lang.String>>",
                "Settings of caches by name. A name with * counts for all that match, default for all. Each takes what"
                        + " concord.caches.default takes.",
                null);
        KnownSetting.ofCaches().forEach(setting -> add("caches.default.", setting));
        return "{\n  \"groups\": [],\n  \"properties\": [\n" + String.join(",\n", properties)
                + "\n  ],\n  \"hints\": [\n" + String.join(",\n", hints) + "\n  ]\n}\n";
    }

    @Test
    void theMetadataFileMatchesTheSettingTable() throws IOException {
        String expected = metadata();
        if (Boolean.getBoolean("metadata.write")) {
            Files.writeString(FILE, expected);
        }
        assertThat(FILE).as("it is generated; regenerate it with: " + COMMAND).exists();
        assertThat(Files.readString(FILE))
                .as("it is generated; regenerate it with: " + COMMAND)
                .isEqualTo(expected);
        assertThat(ConcordProperties.STARTER_KEYS)
                .allSatisfy(own -> assertThat(expected).contains("\"name\": \"concord." + own + "\""));
    }
}
