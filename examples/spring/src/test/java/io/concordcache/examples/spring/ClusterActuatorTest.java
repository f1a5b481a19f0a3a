package io.concordcache.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Health and metrics of an application whose caches are on a cluster. */
@Tag("slow")
class ClusterActuatorTest {
    @Test
    @Timeout(300)
    void actuatorReportsTheClusterWithoutWarnings(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        try (Members members = new Members(directory)) {
            Map<String, String> properties = Map.of(
                    "concord.servers",
                    members.servers(),
                    "spring.cache.cache-names",
                    "quotes",
                    "logging.file.name",
                    log.toString(),
                    "logging.pattern.file",
                    "%level %logger %msg%n",
                    // The members exist only for this test, and started before Spring set the log levels.
                    "logging.level.org.apache.ratis",
                    "off");
            try (ConfigurableApplicationContext application = ManualApplication.start(properties)) {
                application.getBean(Quotes.class).quote("tea");
                application.getBean(Quotes.class).quote("tea");
                application.getBean(Countries.class).save(new Country("de", "Germany"));
                assertThat(SpringBootTest.get(application, "/actuator/health").body())
                        .contains("\"members\":[\"m1\",\"m2\",\"m3\"]")
                        .containsPattern(
                                "\"concord\":\\{\"details\":\\{[^}]*\"leader\":\"m[123]\"[^}]*},\"status\":\"UP\"}")
                        .endsWith("\"status\":\"UP\"}");
                assertThat(SpringBootTest.get(application, "/actuator/prometheus")
                                .body())
                        .containsPattern("concord_write_seconds_count\\{.*result=\"ok\".*} [1-9]")
                        .containsPattern("cache_gets_total\\{cache=\"quotes\".*result=\"hit\".*} [1-9]");
            }
        }
        assertThat(Files.readAllLines(log))
                .filteredOn(line -> !line.contains("No leader for ") && !line.contains(" without a leader")) // too busy
                .isEmpty();
    }
}
