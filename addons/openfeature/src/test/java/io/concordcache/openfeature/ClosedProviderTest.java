package io.concordcache.openfeature;

import static org.assertj.core.api.Assertions.assertThat;

import dev.openfeature.sdk.ImmutableContext;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.Garbage;
import io.concordcache.raft.member.StoreRole;
import java.net.URI;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cache manager that stays open does not keep a provider in the heap after its shutdown. */
@Timeout(120)
class ClosedProviderTest {
    private static final String SETTINGS = "cluster.name=closed-provider";

    private final CachingProvider caching = new ConcordCachingProvider();
    private final Garbage garbage = new Garbage();

    @AfterEach
    void close() {
        caching.close();
    }

    @Test
    void aProviderIsCollectedOnASingleNode() {
        useAndShutDown(caching.getCacheManager(URI.create("concord:local?" + SETTINGS), null));
        garbage.assertCollected();
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    @Tag("slow")
    void aProviderIsCollectedInACluster(StoreRole role) {
        useAndShutDown(role.openInCluster(SETTINGS, uri -> caching.getCacheManager(uri, null)));
        garbage.assertCollected();
    }

    private void useAndShutDown(CacheManager manager) {
        var flags = manager.createCache(
                "flags", new MutableConfiguration<String, Object>().setTypes(String.class, Object.class));
        ConcordFeatureProvider provider = garbage.watch("the provider", new ConcordFeatureProvider(manager));
        provider.initialize(null);
        flags.put("sale", "{\"variants\": {\"on\": true}, \"defaultVariant\": \"on\"}");
        assertThat(provider.getBooleanEvaluation("sale", false, new ImmutableContext())
                        .getValue())
                .isTrue();
        provider.shutdown();
    }
}
