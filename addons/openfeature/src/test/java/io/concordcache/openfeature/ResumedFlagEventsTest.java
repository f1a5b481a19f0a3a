package io.concordcache.openfeature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.openfeature.sdk.OpenFeatureAPI;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.InterruptibleServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ResumedFlagEventsTest {
    @Test
    void eachChangeDuringADisconnectIsReported() throws IOException {
        List<List<String>> heard = new CopyOnWriteArrayList<>();
        OpenFeatureAPI api = OpenFeatureAPI.createIsolated();
        try (InterruptibleServer network = new InterruptibleServer();
                ConcordCachingProvider provider = new ConcordCachingProvider()) {
            CacheManager server = provider.getCacheManager(network.memberUri(), null);
            api.setProviderAndWait(new ConcordFeatureProvider(provider.getCacheManager(network.clientUri(), null)));
            api.onProviderConfigurationChanged(event -> heard.add(event.getFlagsChanged()));
            Cache<String, Object> flags = server.getCache("flags");

            network.withoutClients(() -> {
                flags.put("dark", "true");
                flags.put("trial", "true");
                flags.remove("trial");
            });

            await().atMost(Duration.ofSeconds(20)).until(() -> Collections.frequency(heard, List.of("trial")) == 2);
            assertThat(api.getClient().getBooleanValue("dark", false)).isTrue();
        } finally {
            api.shutdown();
        }
    }
}
