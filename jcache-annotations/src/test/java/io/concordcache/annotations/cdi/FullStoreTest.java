package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.concordcache.annotations.AnnotationSettings;
import io.concordcache.annotations.ComputeOnce;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.StoreRole;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.transaction.TransactionManager;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Annotated methods while the store has reached its budget, with the strictest policy for outages. */
@Timeout(120)
class FullStoreTest {
    private static final String LARGE = "large".repeat(4_000);
    private static final String SETTINGS =
            "memory.max=4MB&caches.default.max-entries=unlimited&caches.default.max-bytes=unlimited";

    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    /** Each method returns the row that it is given. */
    @ApplicationScoped
    @CacheDefaults(cacheName = "texts")
    public static class Texts {
        @CacheResult(exceptionCacheName = "failures")
        public String plain(@CacheKey String key, String row) {
            return row;
        }

        @CacheResult
        @ComputeOnce(scope = ComputeOnce.Scope.CLUSTER)
        public String once(@CacheKey String key, String row) {
            return row;
        }

        @CacheResult
        public CompletionStage<String> later(@CacheKey String key, String row) {
            return CompletableFuture.completedFuture(row);
        }

        @CacheResult(skipGet = true)
        public String reload(@CacheKey String key, String row) {
            return row;
        }

        @CachePut
        public void put(String key, @CacheValue String row) {}

        @CacheRemove
        public void remove(String key) {}

        @CacheRemoveAll
        public void removeAll() {}
    }

    @ApplicationScoped
    public static class Strict {
        @Produces
        AnnotationSettings settings() {
            return new AnnotationSettings(
                    AnnotationSettings.CreateCaches.ALL, false, AnnotationSettings.OnUnavailable.FAIL);
        }
    }

    @AfterEach
    void stop() {
        provider.close();
    }

    @Test
    void onASingleNode() throws Exception {
        check(provider.getCacheManager(URI.create("concord:local?cluster.name=full&" + SETTINGS), null));
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    void inACluster(StoreRole role) throws Exception {
        check(role.openInCluster(SETTINGS, uri -> provider.getCacheManager(uri, null)));
    }

    private static void check(CacheManager manager) throws Exception {
        for (String store : new String[] {null, "communicationStore", "stateStore"}) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
                    .setObjectStoreType(VolatileStore.class.getName());
        }
        TransactionManager transactions = com.arjuna.ats.jta.TransactionManager.transactionManager();
        Managers.use(manager);
        try (SeContainer container =
                Container.WELD.start(Texts.class, Managers.class, Strict.class, StaleResultsTest.Registry.class)) {
            Texts texts = container.select(Texts.class).get();
            methodsRunWithoutACacheThatCannotBeCreated(manager, texts, transactions);
            refusedValuesAreReturnedAndLeaveNothingStale(manager, texts, transactions);
        }
    }

    private static void methodsRunWithoutACacheThatCannotBeCreated(
            CacheManager manager, Texts texts, TransactionManager transactions) throws Exception {
        fill(manager);
        untilFull(i -> manager.createCache("ballast-" + i, new MutableConfiguration<>()));

        assertResultsAreReturned(texts);
        texts.put("k", "new");
        texts.remove("k");
        texts.removeAll();
        assertThat(manager.getCache("texts")).isNull();

        transactions.begin();
        texts.put("k", "new");
        makeRoom(manager);
        assertThat(CompletableFuture.supplyAsync(() -> texts.plain("k", "old"), task -> new Thread(task).start())
                        .join())
                .isEqualTo("old");
        transactions.commit();
        assertThat(texts.plain("k", "new")).isEqualTo("new");
    }

    private static void refusedValuesAreReturnedAndLeaveNothingStale(
            CacheManager manager, Texts texts, TransactionManager transactions) throws Exception {
        List<String> keys = List.of("put", "reload", "put at commit", "reload at commit");
        keys.forEach(key -> texts.once(key, "old"));
        fill(manager);

        assertResultsAreReturned(texts);
        texts.put("put", LARGE);
        assertThat(texts.reload("reload", LARGE)).isEqualTo(LARGE);
        transactions.begin();
        texts.put("put at commit", LARGE);
        assertThat(texts.reload("reload at commit", LARGE)).isEqualTo(LARGE);
        transactions.commit();

        assertThat(keys).allMatch(key -> texts.plain(key, LARGE).equals(LARGE));
        makeRoom(manager);
        assertThat(texts.once("miss", LARGE)).isEqualTo(LARGE);
        assertThat(texts.plain("miss", "not cached")).isEqualTo(LARGE);
    }

    private static void assertResultsAreReturned(Texts texts) {
        assertThat(texts.plain("miss", LARGE + 1)).isEqualTo(LARGE + 1);
        assertThat(texts.once("miss", LARGE + 2)).isEqualTo(LARGE + 2);
        assertThat(texts.later("miss", LARGE + 3).toCompletableFuture().join()).isEqualTo(LARGE + 3);
        assertThat(texts.reload("miss", LARGE + 4)).isEqualTo(LARGE + 4);
    }

    private static void fill(CacheManager manager) {
        Cache<Object, Object> ballast = manager.createCache("ballast", new MutableConfiguration<>());
        for (int size : new int[] {256 << 10, 32 << 10, 4 << 10, 512, 0}) {
            untilFull(i -> ballast.put(size + "-" + i, new byte[size]));
        }
    }

    private static void untilFull(IntConsumer write) {
        assertThatThrownBy(() -> IntStream.range(0, 2_000).forEach(write))
                .isInstanceOf(CacheRejectedException.class)
                .hasMessageContaining("memory.max");
    }

    private static void makeRoom(CacheManager manager) {
        manager.destroyCache("ballast");
    }
}
