package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.definition.OwnerAttribute;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications with and without names use the JCache API on one store. */
class CacheOwnershipTest {
    private static final String REFUSAL = "belongs to the application 'shop'";

    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    /** The provider refers to the manager of a class loader only weakly. */
    private final List<CacheManager> managers = new ArrayList<>();

    @AfterEach
    void close() {
        managers.forEach(CacheManager::close);
    }

    private ConcordCacheManager open(String settings) {
        Properties properties = new Properties();
        Stream.of(settings.split("&")).map(each -> each.split("=")).forEach(pair -> properties.put(pair[0], pair[1]));
        managers.add(provider.getCacheManager(
                URI.create("concord:local?cluster.name=owners"),
                new ClassLoader(getClass().getClassLoader()) {},
                properties));
        return managers.getLast().unwrap(ConcordCacheManager.class);
    }

    private ConcordCacheManager named(String application) {
        return open("caches.default.application=" + application);
    }

    private ConcordCacheManager unnamed() {
        return open("caches.default.statistics=true");
    }

    private static Cache<Object, Object> create(ConcordCacheManager manager, String name) {
        return manager.createCache(name, new MutableConfiguration<>());
    }

    @Test
    void anotherApplicationCanNeitherOpenNorChangeNorDestroyACache() {
        ConcordCacheManager shop = named("shop");
        Cache<Object, Object> names = create(shop, "names");
        names.put(7, "anna");
        CacheInfo before = shop.store().cache("names");

        for (ConcordCacheManager other :
                List.of(open("caches.default.application=office&caches.names.max-entries=1"), unnamed())) {
            assertThatThrownBy(() -> create(other, "names"))
                    .isInstanceOf(CacheException.class)
                    .hasMessageContaining(REFUSAL);
            assertThatThrownBy(() -> other.getCache("names")).hasMessageContaining(REFUSAL);
            assertThatThrownBy(() -> other.getCacheAsDefined("names")).hasMessageContaining(REFUSAL);
            assertThatThrownBy(() -> other.destroyCache("names")).hasMessageContaining(REFUSAL);
            other.unwrap(DeferredInvalidations.class).clear("names");
            other.close();
        }

        assertThat(shop.store().cache("names")).isEqualTo(before);
        assertThat(open("caches.default.application=office&caches.names.application=shop")
                        .getCache("names")
                        .get(7))
                .isEqualTo("anna");
    }

    @Test
    void theFirstNameClaimsAnExistingCacheAndLaterChangesKeepIt() {
        Cache<Object, Object> old = create(unnamed(), "names");
        old.put(7, "anna");
        assertThat(named("shop").getCache("names").get(7)).isEqualTo("anna");
        assertThat(old.get(7)).isEqualTo("anna");

        // A node that does not know owners applies its settings in this way.
        ConcordCacheManager earlier = open("caches.names.time-to-live=1h&caches.names.max-entries=5");
        CacheStore store = earlier.store();
        new DefinitionRequest(
                        DefinitionTranslator.request("names", earlier.settings())
                                .definition(),
                        true)
                .applyTo(store, store.cache("names"));

        assertThat(store.cache("names").definition().maxEntries()).isEqualTo(5);
        assertThatThrownBy(() -> named("office").getCache("names")).hasMessageContaining(REFUSAL);
    }

    @Test
    void anInstanceThatKeepsAClaimedCacheOpenStillClearsItAfterAnOutage() {
        ConcordCacheManager earlier = unnamed();
        Cache<Object, Object> old = create(earlier, "names");
        old.put(7, "anna");
        assertThat(named("shop").getCache("names").get(7)).isEqualTo("anna");

        earlier.unwrap(DeferredInvalidations.class).clear("names");

        assertThat(old.get(7)).isNull();
    }

    @Test
    void aBackupWithoutOwnersLeavesTheOwner(@TempDir Path backups) {
        create(unnamed(), "names").put(7, "anna");
        ConcordCacheManager shop = named("shop");
        Backup.take(shop.store(), backups.resolve("backup"), entries -> {});
        Cache<Object, Object> names = shop.getCache("names");
        names.clear();

        Backup.replace(shop.store(), backups.resolve("backup"), entries -> {});

        assertThat(names.get(7)).isEqualTo("anna");
        assertThatThrownBy(() -> named("office").getCache("names")).hasMessageContaining(REFUSAL);
    }

    @Test
    void ofConcurrentClaimsOneSucceeds() {
        ConcordCacheManager old = unnamed();
        List<ConcordCacheManager> rivals =
                Stream.of("a", "b", "c").map(this::named).toList();
        for (int round = 0; round < 30; round++) {
            String name = "cache-" + round;
            if (round % 3 > 0) {
                create(old, name);
            }
            CountDownLatch ready = new CountDownLatch(rivals.size());
            List<CompletableFuture<String>> claims = rivals.stream()
                    .map(rival -> CompletableFuture.supplyAsync(
                            () -> claim(rival, name, ready), task -> new Thread(task).start()))
                    .toList();
            assertThat(claims.stream()
                            .map(CompletableFuture::join)
                            .filter(winner -> !winner.isEmpty())
                            .toList())
                    .containsExactly(OwnerAttribute.of(old.store().cache(name).definition()));
        }
    }

    /** Returns the application's name if it may use the cache. */
    private static String claim(ConcordCacheManager manager, String name, CountDownLatch ready) {
        try {
            ready.countDown();
            ready.await();
            create(manager, name);
            return manager.settings().applicationOf(name);
        } catch (CacheException e) {
            assertThat(e).hasMessageContaining("belongs to the application");
            return "";
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void flagsAndLocksAreForAllApplicationsAndAreNotListed() {
        ConcordCacheManager shop = named("shop");
        for (ConcordCacheManager manager : List.of(shop, named("office"))) {
            manager.keepOnHomeShard("toggles");
            Stream.of("flags", "toggles", "names.locks-30000").forEach(name -> create(manager, name));
            create(manager, "of " + manager.settings().applicationOf("any"));
        }
        create(unnamed(), "notes");

        assertThat(shop.getCacheNames()).containsExactly("flags", "of shop");
        assertThat(named("shop").getCacheNames()).containsExactly("of shop");
        assertThat(open("caches.default.discoverable=true").getCacheNames())
                .contains("notes")
                .doesNotContain("of shop");
    }
}
