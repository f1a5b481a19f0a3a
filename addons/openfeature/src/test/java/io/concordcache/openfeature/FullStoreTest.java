package io.concordcache.openfeature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.ProviderState;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.jcache.ConcordConfiguration;
import io.concordcache.raft.member.StoreRole;
import java.io.IOException;
import java.net.URI;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Flags while the store has reached its budget. */
@Timeout(120)
class FullStoreTest {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final OpenFeatureAPI api = OpenFeatureAPI.createIsolated();
    private final Client client = api.getClient();

    @AfterEach
    void stop() {
        api.shutdown();
        provider.close();
    }

    private CacheManager manager(String uri) {
        return provider.getCacheManager(URI.create(uri), null);
    }

    @Test
    void onASingleNode() {
        flagsWithDefaultBoundsStayAndCanBeSwitchedOff(manager("concord:local?cluster.name=full&memory.max=4MB"));
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    void inACluster(StoreRole role) throws IOException {
        flagsWithDefaultBoundsStayAndCanBeSwitchedOff(
                role.openInCluster("memory.max=4MB", uri -> provider.getCacheManager(uri, null)));
    }

    private void flagsWithDefaultBoundsStayAndCanBeSwitchedOff(CacheManager manager) {
        Cache<Object, Object> flags = manager.createCache("flags", new MutableConfiguration<>());
        flags.put("dark", "true");
        flags.put("text", "t".repeat(50_000));
        api.setProviderAndWait(new ConcordFeatureProvider(manager));

        fill(manager);

        assertThat(client.getStringValue("text", "")).hasSize(50_000);
        assertThat(client.getBooleanValue("dark", false)).isTrue();
        flags.put("dark", "{\"state\": \"ENABLED\", \"variants\": {\"off\": false}, \"defaultVariant\": \"off\"}");
        assertThat(client.getBooleanValue("dark", true)).isFalse();
    }

    @Test
    void theProviderStartsWithoutRoomForItsCache() {
        CacheManager manager = manager("concord:local?cluster.name=full&memory.max=4MB");
        fill(manager);
        untilFull(i -> manager.createCache("ballast-" + i, new MutableConfiguration<>()));

        api.setProviderAndWait(new ConcordFeatureProvider(manager));

        assertThat(client.getBooleanValue("dark", true)).isTrue();
        manager.destroyCache("ballast");
        await().until(() -> manager.getCache("flags"), cache -> cache != null).put("dark", "false");
        await().until(() -> client.getProviderState() == ProviderState.READY);
        assertThat(client.getBooleanValue("dark", true)).isFalse();
    }

    private static void fill(CacheManager manager) {
        Cache<String, byte[]> ballast = manager.createCache(
                "ballast",
                ConcordConfiguration.builder(String.class, byte[].class)
                        .unbounded()
                        .build());
        for (int size : new int[] {256 << 10, 32 << 10, 4 << 10, 512, 0}) {
            untilFull(i -> ballast.put(size + "-" + i, new byte[size]));
        }
    }

    private static void untilFull(IntConsumer write) {
        assertThatThrownBy(() -> IntStream.range(0, 2_000).forEach(write))
                .isInstanceOf(CacheRejectedException.class)
                .hasMessageContaining("memory.max");
    }
}
