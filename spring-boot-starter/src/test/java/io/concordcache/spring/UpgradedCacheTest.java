package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.store.CacheStore;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.springframework.cache.CacheManager;

/** Properties do not evict the entries of a cache that release 0.2.0 created. That release ignored some of them. */
class UpgradedCacheTest {
    private static void createAsRelease020(CacheStore store, String name) {
        Map<String, String> attributes =
                Map.of("key-type", "java.lang.Object", "value-type", "java.lang.Object", "expiry", "by rule");
        store.execute(new ControlCommand.CreateCache(
                new CacheDefinition(name, ExpiryRule.ETERNAL, 10_000, 64 << 20, new TreeMap<>(attributes))));
    }

    @Test
    void noPropertyLowersABoundWithoutAnOrigin() {
        Boot.with()
                .withUserConfiguration(Quotes.Application.class)
                .withPropertyValues(
                        "concord.caches.orders.*.max-entries=5",
                        "concord.caches.orders.*.time-to-live=1h",
                        "concord.caches[carts.*].max-entries=6")
                .run(context -> {
                    CacheStore store =
                            context.getBean(ConcordCacheManager.class).store();
                    createAsRelease020(store, "orders.old");
                    createAsRelease020(store, "carts.old");
                    for (String name : new String[] {"orders.old", "orders.new", "carts.old"}) {
                        context.getBean(CacheManager.class).getCache(name).put("k", "v");
                    }

                    CacheDefinition upgraded = store.cache("orders.old").definition();
                    assertThat(upgraded.maxEntries()).isEqualTo(10_000);
                    assertThat(upgraded.expiry().onCreation().millis()).isEqualTo(3_600_000);
                    assertThat(store.cache("orders.new").definition().maxEntries())
                            .isEqualTo(5);
                    assertThat(store.cache("carts.old").definition().maxEntries())
                            .isEqualTo(10_000);
                });
    }
}
