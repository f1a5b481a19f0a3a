package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.Definitions;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Applications with different settings, and an operator, share a cache on a server. */
@Timeout(60)
@Tag("slow")
class SharedCacheSettingsTest {
    private static final String CACHE = "quotes";

    private static Server server;

    @BeforeAll
    static void startServer(@TempDir Path directory) throws IOException {
        server = new Server(directory);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void destroyCache() {
        Definitions.destroy(server.store(), server.store().cache(CACHE));
    }

    private static void run(String application, String layer, int maxEntries) {
        Boot.with()
                .withUserConfiguration(Quotes.Application.class)
                .withPropertyValues(
                        "spring.application.name=" + application,
                        "concord.caches.quotes.application=shop",
                        "concord.servers=" + server.address(),
                        "concord.caches[" + layer + "].max-entries=" + maxEntries)
                .run(context -> context.getBean(Quotes.class).quote("tea"));
    }

    private static long maxEntries() {
        return server.store().cache(CACHE).definition().maxEntries();
    }

    @ParameterizedTest
    @CsvSource({
        "'', quotes, '', default, 5000",
        "'', quotes, '', quo*, 5000",
        "shop, default, reports, default, 5000",
        "shop, default, '', default, 5000",
        "shop, default, reports, quotes, 500",
        "shop, quotes, shop, default, 500",
        "'', default, shop, default, 500",
        "'', quo*, '', quo*, 500"
    })
    void aGeneralSettingReplacesOnlyTheApplicationsOwn(
            String first, String firstLayer, String second, String secondLayer, long expected) {
        run(first, firstLayer, 5000);
        run(second, secondLayer, 500);
        assertThat(maxEntries()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', default, 500, 1000000",
        "shop, reports, quo*, 500, 1000000",
        "shop, shop, default, 5000, 1000000",
        "shop, shop, default, 500, 500"
    })
    void anOperatorsBoundLastsUntilTheApplicationChangesItsOwn(
            String first, String second, String layer, int bound, long expected) {
        run(first, "default", 5000);
        Definitions.change(
                server.store(),
                CACHE,
                now -> CacheProperty.MAX_ENTRIES.withOrigin(
                        new CacheDefinition(CACHE, now.expiry(), 1_000_000, now.maxBytes(), now.attributes()),
                        CacheResolver.ALTERED),
                () -> "an operator");
        run(second, layer, bound);
        assertThat(maxEntries()).isEqualTo(expected);
    }
}
