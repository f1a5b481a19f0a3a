package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.spring.contract.StarterWarnings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.context.aot.ContextAotProcessor;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

/** From the properties of an application to settings. */
@Timeout(120)
class PropertiesTest {
    private static ConcordSettings settings(String yaml, Map<String, Object> variables) throws IOException {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .replace(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                        new SystemEnvironmentPropertySource(
                                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
        new YamlPropertySourceLoader()
                .load("application.yml", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
                .forEach(environment.getPropertySources()::addLast);
        Properties[] seen = new Properties[1];
        ConcordSettings settings = new ConcordProperties(environment)
                .settings(PropertiesTest.class.getClassLoader(), all -> seen[0] = all);
        assertThat(Objects.requireNonNull(seen[0])).doesNotContainKey("concord.hibernate.enabled");
        return settings;
    }

    private static String described(String yaml) throws IOException {
        return settings(yaml, Map.of()).describe();
    }

    @Test
    void namesAndListsAreWrittenAsInSpring() throws IOException {
        assertThat(described("""
                        timeout: 9s
                        concord:
                          hibernate.enabled: true
                          operationTimeout: ${timeout}
                          servers:
                            - a:7800
                            - b:7800
                          read-lease: off
                          caches:
                            default:
                              near-cache: off
                              compression: off
                            quotesByDay:
                              maxEntries: 5
                            "[orders.*]":
                              time-to-live: 1m
                            carts.eu.max-entries: 6
                        """))
                .contains("operation-timeout = 9s ", "servers = a:7800,b:7800 ")
                .contains("read-lease = off ", "caches.default.near-cache = off ", "caches.default.compression = off ")
                .contains("caches.quotesByDay.max-entries = 5 ", "caches.orders.*.time-to-live = 1m ")
                .contains("caches.carts.eu.max-entries = 6 ");
    }

    @Test
    void variablesWinAndForeignOnesAreIgnored() throws IOException {
        Map<String, Object> variables = new HashMap<>(Map.of(
                "CONCORD_OPERATION_TIMEOUT", "7s",
                "CONCORD_CLUSTERNAME", "no setting: it would be CONCORD_CLUSTER_NAME",
                "CONCORD_SNAPSHOT_ENTRIES", "123",
                "CONCORD_CACHES_DEFAULT_MAX_ENTRIES", "8",
                "CONCORD_CACHES_QUOTES_MAXENTRIES", "9",
                "CONCORD_HIBERNATE_ENABLED", "true",
                "CONCORD_SERVICE_HOST", "10.0.0.1"));
        assertThat(settings("concord.operation-timeout: 9s", variables).describe())
                .contains("operation-timeout = 7s ", "snapshot.entries = 123 ")
                .contains("caches.default.max-entries = 8 ", "caches.quotes.max-entries = 9 ");
    }

    /** Hibernate and the JCache provider load the settings of their own stores from the same process. */
    @Test
    void anotherStoreAcceptsTheStartersNames() {
        Map<String, String> variables =
                new HashMap<>(Map.of("CONCORD_OPERATION_TIMEOUT", "7s", "CONCORD_CACHES_QUOTES_TIME_TO_LIVE", "1m"));
        Map<String, String> system = new HashMap<>(Map.of("concord.replicaLag", "x"));
        for (String key : ConcordProperties.STARTER_KEYS) {
            String variable = ("concord." + key).toUpperCase(Locale.ROOT).replace('.', '_');
            variables.put(variable.replace('-', '_'), "x");
            variables.put(variable.replace("-", ""), "x");
            system.put("concord." + key, "x");
        }
        assertThat(ofAnotherStore(variables, system).describe()).contains("operation-timeout = 7s ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONCORD_SERVER", "CONCORD_ENABLED_X", "CONCORD_CACHES_DEFAULT_MAX_ENTRY"})
    void anotherStoreRejectsOtherNames(String variable) {
        assertThat(catchThrowable(() -> ofAnotherStore(Map.of(variable, "1"), Map.of())))
                .hasMessageContainingAll("unknown setting", variable);
    }

    private static ConcordSettings ofAnotherStore(Map<String, String> variables, Map<String, String> system) {
        ClassLoader loader = PropertiesTest.class.getClassLoader();
        return new SettingsLoader(variables, system)
                .withMicroProfileConfig(loader)
                .load(null, loader, null);
    }

    @Test
    void namesOfCachesKeepTheirPunctuationAndCase() throws IOException {
        ConcordSettings settings = settings("""
                ten: 10
                concord.caches:
                  "orders.*": {max-entries: 1}
                  "report-*": {max-entries: 2}
                  "shop:prices": {max-entries: 3}
                  größen: {max-entries: 4}
                  userProfiles: {max-entries: 5}
                  user-profiles: {max-entries: 6}
                  "[a.max-entries]": {"[MAX_ENTRIES]": "${ten}"}
                """, Map.of());
        assertThat(List.of(
                        "orders.eu",
                        "report-1",
                        "shop:prices",
                        "größen",
                        "userProfiles",
                        "user-profiles",
                        "a.max-entries",
                        "orders"))
                .map(cache -> settings.cacheSettings(cache).maxEntries())
                .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 10L, 10_000L);
    }

    @Test
    void aVariableAppliesToEachConfiguredSpellingOfACacheName() throws IOException {
        ConcordSettings settings = settings("""
                spring.cache.cache-names: user-profiles
                concord.caches.userProfiles.max-entries: 5
                """, Map.of("CONCORD_CACHES_USERPROFILES_MAX_ENTRIES", "7"));
        assertThat(List.of("userProfiles", "user-profiles", "userprofiles"))
                .map(cache -> settings.cacheSettings(cache).maxEntries())
                .containsOnly(7L);
    }

    @Test
    void aListOverridesATextOfALowerSource() throws IOException {
        assertThat(settings(
                                "concord.servers: base:7800",
                                Map.of("CONCORD_SERVERS_0", "a:7800", "CONCORD_SERVERS_1_", "b:7800"))
                        .describe())
                .contains("servers = a:7800,b:7800 ");
    }

    @Test
    void warnsAboutAMistypedVariable() throws IOException {
        try (StarterWarnings log = new StarterWarnings("io.concordcache.raft.config")) {
            settings(
                    "",
                    Map.of(
                            "CONCORD_SERVER", "a:7800",
                            "CONCORD_SERVICE_HOST", "10.0.0.1",
                            "CONCORD_PORT", "tcp://10.0.0.1:7800",
                            "CONCORD_FEATURE_LEVEL", "4",
                            "CONCORD_OPERATIONTIMEOUT", "7s",
                            "CONCORD_ANNOTATIONS_ON_UNAVAILABLE", "fail"));
            assertThat(log.messages()).singleElement().asString().contains("CONCORD_SERVER ", "CONCORD_SERVERS");
        }
    }

    @Test
    void anInvalidValueIsReportedWithItsOriginAndRemedy() {
        assertThat(catchThrowable(() -> described("concord:\n  operation-timeout: soon")))
                .hasMessageContainingAll(
                        "concord.operation-timeout = 'soon'", " - 2:22) is not a duration", "allowed: 100ms to 1d");
        assertThat(catchThrowable(() -> described("concord:\n  servers:\n  - a")))
                .hasMessageContainingAll("concord.servers = 'a'", "write a:7800");
        assertThat(catchThrowable(() -> described("concord.caches:\n  \"a*\":\n    max-entries: many")))
                .hasMessageContainingAll("concord.caches.a*.max-entries = 'many'", " - 3:18)");
        assertThat(catchThrowable(() -> described("concord.servers[1]: a:7800")))
                .hasMessageContaining("concord.servers");
        assertThat(catchThrowable(() -> described("concord.memebrs: a:7800")))
                .hasMessageContaining("did you mean 'concord.members'?");
        assertThat(catchThrowable(() -> described("concord.caches.quotes.max-entires: 3")))
                .hasMessageContaining("did you mean 'concord.caches.quotes.max-entries'?");
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(ConcordAutoConfiguration.class)
    static class Application {}

    @Test
    void aFailedStartReportsItsCauseInsteadOfAStackTrace(@TempDir Path directory) throws IOException {
        assertThat(logOfFailure(directory.resolve("value"), "--concord.operation-timeout=soon"))
                .contains("APPLICATION FAILED TO START")
                .contains("Concord cannot start: concord.operation-timeout = 'soon' (", ") is not a duration\n")
                .contains("Action:\n\nAllowed: 100ms to 1d; write 250ms")
                .doesNotContain("\tat ");
        assertThat(logOfFailure(directory.resolve("contradiction"), "--concord.durability=disk"))
                .contains("Concord cannot start: durability")
                .doesNotContain("\tat ");
    }

    /** It has none of the variables of where the application runs. */
    @Test
    void anAotBuildNeedsNoSettingsAndOpensNoStore(@TempDir Path directory) {
        AbstractAotProcessor.Settings build = AbstractAotProcessor.Settings.builder()
                .sourceOutput(directory.resolve("sources"))
                .resourceOutput(directory.resolve("resources"))
                .classOutput(directory.resolve("classes"))
                .groupId("example")
                .artifactId("example")
                .build();
        new ContextAotProcessor(Application.class, build) {
            @Override
            protected GenericApplicationContext prepareApplicationContext(Class<?> application) {
                AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
                TestPropertyValues.of("concord.members=${MEMBERS}").applyTo(context);
                context.register(application);
                return context;
            }
        }.process();
        assertThat(directory.resolve("sources"))
                .isDirectoryRecursivelyContaining("glob:**/ConcordAutoConfiguration__BeanDefinitions.java");
    }

    private static String logOfFailure(Path log, String property) throws IOException {
        SpringApplication application = new SpringApplication(Application.class);
        assertThat(catchThrowable(() -> application.run(property, "--logging.file.name=" + log)))
                .isNotNull();
        return Files.readString(log);
    }

    @Test
    void suggestionsIncludeTheKeysOfTheStarterAndOfHibernate() {
        assertThat(catchThrowable(() -> described("concord.read-timeout: 1s")))
                .hasMessageEndingWith(
                        "did you mean 'concord.annotations.read-timeout' or 'concord.hibernate.read-timeout'?");
        assertThat(catchThrowable(() -> described("concord.hibernate.read-timout: 1s")))
                .hasMessageEndingWith("did you mean 'concord.hibernate.read-timeout'?");
        assertThat(catchThrowable(() -> described("concord.hibernate.enable: true")))
                .hasMessageEndingWith("did you mean 'concord.hibernate.enabled'?");
    }

    @Test
    void anUnknownVariableForHibernateIsReported() throws IOException {
        try (StarterWarnings warnings = new StarterWarnings()) {
            settings("", Map.of("CONCORD_HIBERNATE_VERFY", "1%", "CONCORD_HIBERNATE_ONWRONGHIT", "log"));
            assertThat(warnings.messages()).singleElement().asString().contains("CONCORD_HIBERNATE_VERFY");
        }
    }

    @Test
    void theStartersSwitchHasTheSyntaxOfAllSwitches() {
        Boot.with()
                .withPropertyValues("concord.enabled=On")
                .run(context -> assertThat(context).hasBean("concordCacheManager"));
        for (String off : List.of("No", "0", "")) {
            Boot.with()
                    .withPropertyValues("concord.enabled=" + off)
                    .run(context -> assertThat(context).doesNotHaveBean("concordCacheManager"));
        }
        Boot.with()
                .withPropertyValues("concord.enabled=ture")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("concord.enabled = 'ture'"));
    }
}
