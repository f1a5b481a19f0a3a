package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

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
                "concord.hibernate.verify", "1%"));

        assertThat(warnings).hasSize(1);
        List<String> lines = warnings.get(0).lines().toList();
        assertThat(lines.get(1)).isEqualTo("hibernate.cache.concord.verify=1%");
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
    void ownPropertiesAndANamedStoreAreDeliberate() {
        assertThat(warnings(Map.of("concord.own", "1"))).isEmpty();
        assertThat(warnings(
                        Map.of("concord.servers", "127.0.0.1:7800", "hibernate.cache.concord.uri", "concord:local")))
                .isEmpty();
    }
}
