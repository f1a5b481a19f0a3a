package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.log.LogLines;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Settings with the prefix {@code concord.} stand among Hibernate's properties. */
class MisplacedSettingsTest {
    private static final String STORE_URI = "hibernate.cache.concord.uri";

    @Entity(name = "Note")
    static class Note {
        @Id
        long id;
    }

    private static List<String> warnings(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.cache.region.factory_class", "concord");
        try (LogLines log = new LogLines(ConcordIntegrator.class.getName())) {
            new Databases().open(settings, Note.class).close();
            return log.all();
        }
    }

    @Test
    void theWarningGivesTheLinesThatReplaceThem() {
        List<String> warnings = warnings(Map.of(
                "concord.servers", "127.0.0.1:7800, 127.0.0.1:7801",
                "concord.caches.a&b.max-entries", "5",
                "concord.hibernate.lock-timeout", "90s"));

        assertThat(warnings).hasSize(1);
        List<String> lines = warnings.get(0).lines().toList();
        assertThat(lines.get(1)).isEqualTo("hibernate.cache.concord.lock-timeout=90s");
        URI uri = URI.create(lines.get(2).substring("hibernate.cache.concord.uri=".length()));
        assertThat(new SettingsLoader(Map.of(), Map.of())
                        .load(uri, getClass().getClassLoader(), null)
                        .describe())
                .contains("127.0.0.1:7801", "caches.a&b.max-entries = 5");
    }

    @Test
    void aSecretIsNotLogged() {
        assertThat(warnings(Map.of("concord.tls.keystore-password", "hidden")))
                .singleElement()
                .asString()
                .doesNotContain("hidden");
    }

    @Test
    void ownPropertiesAndThoseThatTheUriRepeatsAreDeliberate() {
        assertThat(warnings(Map.of("concord.own", "1", "concord.number", "2", "concord.mail.servers", "a")))
                .isEmpty();
        assertThat(warnings(Map.of("concord.operation-timeout", "9s", STORE_URI, "concord:local?operation-timeout=9s")))
                .isEmpty();
    }

    @Test
    void aNamedStoreDoesNotHideThem() {
        assertThat(warnings(Map.of(
                        "concord.hibernate.lock-timeout",
                        "90s",
                        "concord.caches.default.time-to-live",
                        "7m",
                        STORE_URI,
                        "concord:local?operation-timeout=9s")))
                .singleElement()
                .asString()
                .contains("hibernate.cache.concord.lock-timeout=90s", "<your URI>&caches.default.time-to-live=7m");
    }

    @Test
    void aMisspelledServerListGetsTheUsualUri() {
        assertThat(warnings(Map.of("concord.server", "a:7800, b:7800")))
                .singleElement()
                .asString()
                .endsWith(STORE_URI + "=concord://a:7800,b:7800");
        assertThatThrownBy(() -> warnings(Map.of("hibernate.cache.concord.servers", "a:7800")))
                .hasStackTraceContaining(STORE_URI + "=concord://");
    }
}
