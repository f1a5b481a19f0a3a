package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.spring.contract.StarterWarnings;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import net.bytebuddy.ByteBuddy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;

/** The starter is added to an application that has configured another of Spring Boot's cache providers. */
@Timeout(120)
@Tag("each-version")
class ReplacedProviderTest {
    private static final String SPEC = "spring.cache.caffeine.spec=";
    private static final String REDIS_TTL = "spring.cache.redis.time-to-live=600000";
    private static final String PRIVATE = "A private node replaces the shared cache of ";

    private final ApplicationContextRunner application = Boot.with().withUserConfiguration(Quotes.Application.class);

    private static List<String> warnings(ApplicationContextRunner application) {
        try (StarterWarnings warnings = new StarterWarnings()) {
            application.run(context -> assertThat(context).hasNotFailed());
            return warnings.messages();
        }
    }

    private static String warning(ApplicationContextRunner application) {
        List<String> warnings = warnings(application);
        assertThat(warnings).hasSize(1);
        return warnings.get(0);
    }

    /** Reads all but the warning's first line as a properties file. */
    private static void assertPasted(
            ApplicationContextRunner application, String warning, long maxEntries, long ttlMillis) throws IOException {
        Properties pasted = new Properties();
        pasted.load(new StringReader(warning.substring(warning.indexOf('\n'))));
        try (StarterWarnings warnings = new StarterWarnings()) {
            application
                    .withPropertyValues(
                            pasted.entrySet().stream().map(Object::toString).toArray(String[]::new))
                    .run(context -> {
                        context.getBean(Quotes.class).quote("tea");
                        CacheDefinition cache = Objects.requireNonNull(context.getBean(ConcordCacheManager.class)
                                        .store()
                                        .cache("quotes"))
                                .definition();
                        assertThat(cache.maxEntries()).isEqualTo(maxEntries);
                        assertThat(cache.expiry().onCreation().millis()).isEqualTo(ttlMillis);
                    });
            assertThat(warnings.messages()).isEmpty();
        }
    }

    @Test
    void theDocumentedLinesRestoreCaffeinesLimits() throws IOException {
        String section = "From Spring Boot with Caffeine or Redis";
        ApplicationContextRunner caffeine = application.withPropertyValues(MigrationPage.properties(section, 0));
        String warning = warning(caffeine);
        assertThat(warning.lines().skip(1)).containsExactly(MigrationPage.properties(section, 1));
        assertThat(warning).doesNotContain(PRIVATE);
        assertPasted(caffeine, warning, 500, 600_000);
    }

    @Test
    void eachOptionIsNamedAndTheShorterExpiryWins() throws IOException {
        ApplicationContextRunner caffeine = application.withPropertyValues(
                SPEC
                        + "maximumSize=0, expireAfterWrite = 2H,expireAfterAccess=PT1M30S,refreshAfterWrite=1m,softValues,recordStats,");
        String warning = warning(caffeine);
        assertThat(warning)
                .contains(
                        "maximumSize",
                        "expireAfterWrite",
                        "expireAfterAccess",
                        "softValues",
                        "refresh-after=1m",
                        "statistics=true");
        assertPasted(caffeine, warning, 10_000, 90_000);
    }

    @Test
    void aClientKeepsTheSharingAndItsOwnSettings(@TempDir Path directory) throws IOException {
        try (Server server = new Server(directory)) {
            ApplicationContextRunner client = application.withPropertyValues("concord.servers=" + server.address());
            assertThat(warnings(withRedis(client))).isEmpty();

            client = withRedis(client)
                    .withPropertyValues(
                            REDIS_TTL,
                            SPEC + "maximumSize=5,expireAfterWrite=1s",
                            "concord.caches.default.max-entries=7");
            String warning = warning(client);
            assertThat(warning).contains("spring.cache.redis.time-to-live").doesNotContain(PRIVATE);
            assertPasted(client, warning, 7, 600_000);
        }
    }

    /** A stand-in, because Spring Data Redis on the class path would change what Spring Boot chooses in other tests. */
    private static ApplicationContextRunner withRedis(ApplicationContextRunner application) {
        Class<?> connections = new ByteBuddy()
                .subclass(Object.class)
                .name("org.springframework.data.redis.connection.RedisConnectionFactory")
                .make()
                .load(Boot.class.getClassLoader())
                .getLoaded();
        return application.withClassLoader(connections.getClassLoader()).withBean(connections);
    }

    @Test
    void aPrivateNodeInPlaceOfRedisIsReportedWithoutAnySetting() {
        assertThat(warning(withRedis(application))).contains(PRIVATE + "Redis", "concord.servers");
    }

    @Test
    void oneWarningNamesEverySettingAndQuotesNoText() {
        List<String> texts = List.of(
                "spring.cache.redis.key-prefix", "spring.cache.infinispan.config", "spring.cache.caffeine.spec");
        String warning = warning(application
                .withPropertyValues(texts.stream().map(name -> name + "=s3cret").toArray(String[]::new))
                .withPropertyValues(
                        "spring.data.redis.password=s3cret",
                        "spring.cache.caffeine.cache-mode=async",
                        "spring.cache.couchbase.expiration=0",
                        "spring.cache.redis.enableStatistics=true",
                        "spring.cache.redis.cache-null-values=false",
                        "spring.cache.redis.use-key-prefix=true")
                .withBean("limits", Caffeine.class, Caffeine::newBuilder));
        assertThat(warning)
                .contains(texts)
                .contains(
                        PRIVATE,
                        "couchbase.expiration",
                        "time-to-live=none",
                        "cache-mode",
                        "enable-statistics",
                        "cache-null-values",
                        "use-key-prefix",
                        "bean 'limits'")
                .doesNotContain("s3cret");
    }

    @Test
    void nothingIsLoggedIfNothingIsReplaced() {
        assertThat(warnings(application)).isEmpty();
        assertThat(warnings(Boot.with().withPropertyValues(REDIS_TTL))).isEmpty();
        assertThat(warnings(application.withPropertyValues(REDIS_TTL).withBean(ConcurrentMapCacheManager.class)))
                .isEmpty();
    }
}
