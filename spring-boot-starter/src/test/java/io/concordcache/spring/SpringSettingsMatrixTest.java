package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import ch.qos.logback.classic.Logger;
import io.concordcache.raft.config.ConsumedSettings;
import io.concordcache.raft.config.KnownSetting;
import io.concordcache.raft.config.SettingsMatrix;
import io.concordcache.raft.config.SettingsMatrix.Cell;
import io.concordcache.spring.contract.StarterWarnings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Spring's columns of the {@link SettingsMatrix}: each setting, in each spelling, has an effect or is named by a message. */
@Tag("slow")
class SpringSettingsMatrixTest {
    private static final Pattern DASH = Pattern.compile("-(.)");

    private final Logger logger = (Logger) LoggerFactory.getLogger(KnownSetting.class.getPackageName());
    private final StarterWarnings log = new StarterWarnings(logger.getName());

    @TempDir
    Path directory;

    @BeforeEach
    void keepWarningsOffTheConsole() {
        logger.setAdditive(false);
    }

    @AfterEach
    void restoreLog() {
        logger.setAdditive(true);
        log.close();
    }

    @TestFactory
    Stream<DynamicTest> noCellIsSilent() throws IOException {
        List<Cell> cells = new SettingsMatrix(directory).applicationCells();
        return Stream.of(
                column("kebab-case", cells, cell -> load(cell, yaml(cell.key(), cell))),
                column("camelCase", cells, cell -> load(cell, yaml(camelCase(cell.key()), cell))),
                column("snake_case", cells, cell -> load(cell, yaml(cell.key().replace('-', '_'), cell))),
                column("variable", cells, cell -> load(cell, variables(Map.of(cell.variable(), cell.value())))),
                column(
                        "variable without dashes",
                        cells,
                        cell -> load(cell, variables(Map.of(dashless(cell), cell.value())))),
                column(
                        "system property",
                        cells,
                        cell -> load(cell, map(Map.of("concord." + cell.key(), cell.value())))),
                column("profile", cells, this::loadFromProfile));
    }

    @Test
    void eachMistypedVariableIsNamed() {
        Stream.concat(
                        KnownSetting.ofNode().stream().map(KnownSetting::key),
                        KnownSetting.ofCaches().stream()
                                .flatMap(each -> Stream.of("caches.default." + each.key(), "caches.a." + each.key())))
                .map(key -> "CONCORD_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_") + "X")
                .forEach(mistyped -> {
                    log.messages().clear();
                    load(environment(variables(Map.of(mistyped, "1"))));
                    assertThat(log.messages())
                            .as(mistyped)
                            .singleElement()
                            .asString()
                            .contains(mistyped);
                });
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Caching {}

    @Test
    void aVariableThatCannotSpellItsCacheIsNamed() {
        Map<String, Object> variables = Map.of(
                "CONCORD_CACHES_USERPROFILES_MAX_ENTRIES", "7",
                "CONCORD_CACHES_OPENCARTS_MAX_ENTRIES", "7",
                "CONCORD_CACHES_QUOTES_MAX_ENTRIES", "7");
        try (StarterWarnings warnings = new StarterWarnings()) {
            Boot.with()
                    .withUserConfiguration(Caching.class)
                    .withPropertyValues("concord.caches.openCarts.time-to-live=1h")
                    .withInitializer(context -> context.getEnvironment()
                            .getPropertySources()
                            .replace(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables(variables)))
                    .run(context -> List.of("userProfiles", "openCarts", "quotes", "userProfiles")
                            .forEach(context.getBean(CacheManager.class)::getCache));
            assertThat(warnings.messages())
                    .singleElement()
                    .asString()
                    .contains("CONCORD_CACHES_USERPROFILES_MAX_ENTRIES", "concord.caches.userProfiles.max-entries");
        }
    }

    private DynamicTest column(String name, List<Cell> cells, SettingsMatrix.Source source) {
        return dynamicTest(
                name,
                () -> assertThat(SettingsMatrix.problems(cells, source, log.messages()))
                        .isEmpty());
    }

    /** The base file has another value, under another spelling. */
    private ConsumedSettings loadFromProfile(Cell cell) throws IOException {
        Path base = Files.writeString(
                directory.resolve("application.yml"), "concord." + cell.key() + ": '" + cell.overridden() + "'");
        Files.writeString(
                directory.resolve("application-prod.yml"), "concord." + camelCase(cell.key()) + ": " + cell.value());
        ConfigurableEnvironment environment = environment(
                others(cell),
                map(Map.of("spring.config.location", base.toUri().toString(), "spring.profiles.active", "prod")));
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return load(environment);
    }

    private static ConsumedSettings load(Cell cell, PropertySource<?> source) {
        return load(environment(source, others(cell)));
    }

    private static ConsumedSettings load(ConfigurableEnvironment environment) {
        return ConsumedSettings.of(new ConcordProperties(environment)
                .settings(SpringSettingsMatrixTest.class.getClassLoader(), unchanged -> {}));
    }

    private static ConfigurableEnvironment environment(PropertySource<?>... sources) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        Stream.of(sources).forEach(environment.getPropertySources()::addLast);
        return environment;
    }

    private static PropertySource<?> others(Cell cell) {
        Map<String, Object> properties = new HashMap<>();
        cell.others().forEach((key, value) -> properties.put("concord." + key, value));
        return new MapPropertySource("others", properties);
    }

    /** Nested sections and an unquoted value, so that YAML's own types take part. */
    private static PropertySource<?> yaml(String key, Cell cell) throws IOException {
        StringBuilder text = new StringBuilder("concord:");
        int depth = 0;
        for (String section : key.split("\\.", -1)) {
            depth++;
            text.append('\n').append("  ".repeat(depth)).append(section).append(':');
        }
        byte[] bytes = (text + " " + cell.value()).getBytes(StandardCharsets.UTF_8);
        return new YamlPropertySourceLoader()
                .load("application.yml", new ByteArrayResource(bytes))
                .get(0);
    }

    private static PropertySource<?> variables(Map<String, Object> variables) {
        return new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables);
    }

    private static PropertySource<?> map(Map<String, Object> properties) {
        return new MapPropertySource(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, properties);
    }

    private static String camelCase(String key) {
        return DASH.matcher(key).replaceAll(dash -> dash.group(1).toUpperCase(Locale.ROOT));
    }

    /** The form that Spring's manual recommends. */
    private static String dashless(Cell cell) {
        return "CONCORD_" + cell.key().replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT);
    }
}
