package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import java.util.UUID;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Test;

class LeftoverSettingsTest {
    @Test
    void theFileOfAFormerProviderIsNotIgnoredInSilence() {
        Configuration configuration = new Configuration()
                .setProperty("hibernate.connection.url", "jdbc:h2:mem:" + UUID.randomUUID())
                .setProperty("hibernate.cache.region.factory_class", "concord")
                .setProperty("hibernate.javax.cache.uri", "ehcache.xml");
        try (LogLines log = new LogLines(ConcordRegionFactory.class.getName())) {
            configuration.buildSessionFactory().close();
            assertThat(log.all()).anyMatch(line -> line.contains("hibernate.javax.cache.uri is ignored"));
        }
    }
}
