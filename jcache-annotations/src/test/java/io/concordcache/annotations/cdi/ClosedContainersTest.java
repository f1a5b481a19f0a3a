package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.annotations.ComputeOnce;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.Garbage;
import io.concordcache.raft.member.StoreRole;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cache manager that stays open keeps nothing of a closed CDI container in the heap. */
@Timeout(120)
class ClosedContainersTest {
    private static final String SETTINGS = "cluster.name=closed-containers";

    @ApplicationScoped
    public static class Quotes {
        private int calls;

        @CacheResult(cacheName = "quotes")
        @ComputeOnce
        public String quote(String item) {
            return item + ++calls;
        }

        @CacheResult(cacheName = "later")
        public CompletionStage<String> later(String item) {
            return CompletableFuture.completedFuture(item);
        }

        @CacheRemove(cacheName = "quotes")
        public void remove(String item) {}

        public Object instance() {
            return this;
        }
    }

    private final CachingProvider provider = new ConcordCachingProvider();
    private final Garbage garbage = new Garbage();

    @AfterEach
    void close() {
        provider.close();
    }

    @Test
    void aContainerIsCollectedOnASingleNode() {
        Managers.use(provider.getCacheManager(URI.create("concord:local?" + SETTINGS), null));
        useAndClose(Container.WELD);
        garbage.assertCollected();
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    @Tag("slow")
    void containersAreCollectedInACluster(StoreRole role) {
        Managers.use(role.openInCluster(SETTINGS, uri -> provider.getCacheManager(uri, null)));
        useAndClose(Container.WELD);
        useAndClose(Container.OPENWEBBEANS);
        garbage.assertCollected();
    }

    private void useAndClose(Container kind) {
        try (SeContainer container = kind.start(Quotes.class, Managers.class, Managers.CreatingAll.class)) {
            Quotes quotes = garbage.watch("the container " + kind, container)
                    .select(Quotes.class)
                    .get();
            garbage.watch("a bean in " + kind, quotes.instance());
            assertThat(quotes.quote("tea")).isEqualTo(quotes.quote("tea"));
            assertThat(quotes.later("tea").toCompletableFuture().join()).isEqualTo("tea");
            quotes.remove("tea");
            container.select(CacheMethodsBean.class).get().statistics().forEach(garbage::watch);
        }
    }
}
