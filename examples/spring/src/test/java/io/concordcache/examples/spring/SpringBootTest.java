package io.concordcache.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.cache.CacheManager;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Spring Boot with exactly the properties that the manual shows. */
@Tag("slow")
class SpringBootTest {
    /** Shared by two applications in one JVM; without a common directory, each would have its own store. */
    private static Map<String, String> shared(Path directory) {
        return Map.of(
                "concord.durability",
                "disk",
                "concord.directory",
                directory.resolve("store").toString(),
                "spring.datasource.url",
                "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    @Test
    void oneApplicationReadsFromTheCacheWhatTheOtherHasSaved(@TempDir Path directory) throws IOException {
        Map<String, String> both = shared(directory);
        try (ConfigurableApplicationContext a = ManualApplication.start(both);
                ConfigurableApplicationContext b = ManualApplication.start(both)) {
            a.getBean(Countries.class).save(new Country("de", "Germany"));
            Statistics statistics = b.getBean(EntityManagerFactory.class)
                    .unwrap(SessionFactory.class)
                    .getStatistics();
            long statements = statistics.getPrepareStatementCount();
            long hits = statistics.getSecondLevelCacheHitCount();
            assertThat(b.getBean(Countries.class).findById("de"))
                    .hasValueSatisfying(country -> assertThat(country.name).isEqualTo("Germany"));
            assertThat(statistics.getSecondLevelCacheHitCount()).isEqualTo(hits + 1);
            assertThat(statistics.getPrepareStatementCount()).isEqualTo(statements);
            a.getBean(Countries.class).save(new Country("de", "Deutschland"));
            assertThat(b.getBean(Countries.class).findById("de"))
                    .hasValueSatisfying(country -> assertThat(country.name).isEqualTo("Deutschland"));
        }
    }

    @Test
    @Tag("long")
    void springsAnnotationsUseTheSameCacheInBothApplications(@TempDir Path directory) throws IOException {
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        Map<String, String> database = Map.of("spring.datasource.url", url);
        try (Members members = new Members(directory);
                ConfigurableApplicationContext a = ManualApplication.startClient(members.servers(), database);
                ConfigurableApplicationContext b = ManualApplication.startClient(members.servers(), database)) {
            Quotes here = a.getBean(Quotes.class);
            Quotes there = b.getBean(Quotes.class);
            here.forget("tea");
            there.forget("tea");
            int asked = there.asked();
            Quote quote = here.quote("tea");
            assertThat(there.quote("tea")).isEqualTo(quote);
            assertThat(there.asked()).isEqualTo(asked);
            here.forget("tea");
            assertThat(there.quote("tea")).isEqualTo(quote);
            assertThat(there.asked()).isEqualTo(asked + 1);
        }
    }

    @Test
    void actuatorShowsTheHealthAndTheMetersOfTheStore() throws Exception {
        try (ConfigurableApplicationContext application = ManualApplication.start(Map.of())) {
            application.getBean(Quotes.class).quote("tea");
            HttpResponse<String> health = get(application, "/actuator/health");
            assertThat(health.statusCode()).isEqualTo(200);
            assertThat(health.body())
                    .containsPattern("\"concord\":\\{\"details\":\\{[^}]*\"lag\":0[^}]*},\"status\":\"UP\"}");
            assertThat(get(application, "/visits").body()).isEqualTo("1");
            assertThat(get(application, "/actuator/prometheus").body())
                    .contains("cache=\"spring-sessions-shop\"")
                    .containsPattern("concord_member_serving\\{.*} 1.0")
                    .containsPattern("concord_cache_puts_total\\{cache=\"quotes\".*} [1-9]");

            application.getBean(CacheManager.class).close();
            HttpResponse<String> closed = get(application, "/actuator/health");
            assertThat(closed.statusCode()).isEqualTo(503);
            assertThat(closed.body()).contains("\"concord\":{").contains("\"status\":\"DOWN\"");
        }
    }

    static HttpResponse<String> get(ConfigurableApplicationContext application, String path) throws Exception {
        URI uri = URI.create(
                "http://127.0.0.1:" + application.getEnvironment().getRequiredProperty("local.server.port") + path);
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(uri)
                                .timeout(Duration.ofSeconds(60))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    @Test
    @Tag("long")
    void theExampleShowsSpringAndHibernateCacheHits(@TempDir Path directory) throws Exception {
        Process example = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("out").toFile())
                .start();
        assertThat(example.waitFor(180, TimeUnit.SECONDS)).isTrue();
        assertThat(Files.readAllLines(directory.resolve("out")))
                .contains(
                        "tea costs 3, and the service was asked 1 time",
                        "forgotten, tea costs 3, and the service was asked 2 times",
                        "found France with 0 queries; second-level cache hits: 1");
        assertThat(example.exitValue()).isZero();
    }
}
