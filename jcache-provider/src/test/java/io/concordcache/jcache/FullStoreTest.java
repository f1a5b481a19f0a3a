package io.concordcache.jcache;

import static io.concordcache.raft.member.Ballast.LARGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.RolesFixture.Call;
import io.concordcache.jcache.RolesFixture.Gate;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.Ballast;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CompletionListenerFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;

/** Loads and writes while the store has reached its budget and can evict nothing. */
@Tag("slow")
@Timeout(60)
class FullStoreTest {
    private static final Map<StoreRole, CacheManager> MANAGERS = new EnumMap<>(StoreRole.class);

    private static ConcordCachingProvider provider;
    private static LogLines log;

    private final Rows rows = new Rows();

    private ConcordCache<String, String> cache;
    private CacheStore store;
    private Ballast ballast;

    /** Every row is large until it is written. */
    private static final class Rows implements CacheLoader<String, String>, CacheWriter<String, String> {
        final Map<String, String> written = new ConcurrentHashMap<>();

        @Override
        public String load(String key) {
            return written.getOrDefault(key, LARGE);
        }

        @Override
        public Map<String, String> loadAll(Iterable<? extends String> keys) {
            Map<String, String> found = new HashMap<>();
            keys.forEach(key -> found.put(key, load(key)));
            return found;
        }

        @Override
        public void write(Cache.Entry<? extends String, ? extends String> entry) {
            written.put(entry.getKey(), entry.getValue());
        }

        @Override
        public void writeAll(Collection<Cache.Entry<? extends String, ? extends String>> entries) {
            entries.forEach(this::write);
            entries.clear();
        }

        @Override
        public void delete(Object key) {
            written.remove(key);
        }

        @Override
        public void deleteAll(Collection<?> keys) {
            keys.forEach(this::delete);
            keys.clear();
        }
    }

    @BeforeAll
    static void startNodes() throws IOException {
        provider = new ConcordCachingProvider();
        List<String> addresses = FreePorts.addresses(3);
        MANAGERS.put(
                StoreRole.MEMBER,
                RolesFixture.startMembers(provider, addresses, "&memory.max=4MB")
                        .get(0));
        MANAGERS.put(
                StoreRole.CLIENT,
                provider.getCacheManager(URI.create("concord://" + String.join(",", addresses)), null));
        MANAGERS.put(
                StoreRole.SINGLE_NODE,
                provider.getCacheManager(URI.create("concord:local?cluster.name=full&memory.max=4MB"), null));
        log = new LogLines("io.concordcache.jcache");
    }

    @AfterAll
    static void stopNodes() {
        log.close();
        provider.close();
    }

    @AfterEach
    void makeRoom() {
        assertThat(store.outage()).isNull();
        ballast.close();
        cache.getCacheManager().destroyCache(cache.getName());
    }

    private static ConcordConfiguration.Builder<String, String> unlimited() {
        return ConcordConfiguration.builder(String.class, String.class).unbounded();
    }

    private ConcordConfiguration.Builder<String, String> readThrough() {
        return unlimited().readThrough(new SingletonFactory<>(rows));
    }

    /** Opens a cache in which these keys have the value "old", and fills the store. */
    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private void fill(StoreRole role, ConcordConfiguration.Builder<String, String> configuration, String... keys) {
        CacheManager manager = MANAGERS.get(role);
        cache = manager.createCache("cache-" + UUID.randomUUID(), configuration.build())
                .unwrap(ConcordCache.class);
        List.of(keys).forEach(key -> cache.put(key, "old"));
        store = manager.unwrap(StoreHolder.class).store();
        ballast = new Ballast(store);
    }

    private void assertAbsent(String... keys) {
        assertThat(keys).noneMatch(cache::containsKey);
    }

    @ParameterizedTest
    @BasicRoles
    void aPlainWriteIsRejectedAndLeavesTheOldValue(StoreRole role) {
        fill(role, unlimited(), "a", "b");

        List.<Runnable>of(
                        () -> cache.put("a", LARGE),
                        () -> cache.putIfAbsent("new", LARGE),
                        () -> cache.putAll(Map.of("a", "new", "b", LARGE)),
                        () -> cache.replace("a", "old", LARGE),
                        () -> cache.invoke("a", (entry, arguments) -> {
                            entry.setValue(LARGE);
                            return true;
                        }))
                .forEach(write -> assertThatThrownBy(write::run)
                        .isInstanceOf(CacheRejectedException.class)
                        .hasMessageContaining("memory.max"));

        assertThat(cache.getAll(Set.of("a", "b", "new"))).isEqualTo(Map.of("a", "old", "b", "old"));
        assertThat(cache.replace("a", "old", "new")).isTrue();
        assertThat(cache.touch("a", Duration.ofHours(1))).isTrue();
        assertThat(cache.remove("b")).isTrue();
        ballast.close();
        cache.put("a", LARGE);
        assertThat(cache.get("a")).isEqualTo(LARGE);
    }

    @ParameterizedTest
    @BasicRoles
    void aReadReturnsWhatItLoads(StoreRole role) {
        fill(role, readThrough(), "old");

        assertThat(cache.get("a")).isEqualTo(LARGE);
        assertThat(cache.get("b", key -> LARGE)).isEqualTo(LARGE);
        assertThat(cache.getAll(Set.of("a", "c", "old"))).isEqualTo(Map.of("a", LARGE, "c", LARGE, "old", "old"));
        assertThat(cache.<String>invoke("d", (entry, arguments) -> entry.getValue()))
                .isEqualTo(LARGE);
        assertThat(cache.beginLoad("e").store(LARGE)).isFalse();

        assertAbsent("a", "b", "c", "d", "e");
        assertThat(log.all()).filteredOn(line -> line.contains("memory.max")).hasSizeBetween(1, 3); // one a minute
        ballast.close();
        assertThat(cache.get("a")).isEqualTo(LARGE);
        assertThat(cache.containsKey("a")).isTrue();
    }

    @ParameterizedTest
    @BasicRoles
    void waitersShareARefusedLoadUnlessItsKeyWasRemoved(StoreRole role) throws Exception {
        fill(role, unlimited());
        for (boolean isRemoved : new boolean[] {false, true}) {
            Gate gate = new Gate();
            AtomicInteger loads = new AtomicInteger();
            Call<String> first = new Call<>(() -> cache.get("k", key -> {
                gate.run();
                return LARGE;
            }));
            gate.awaitReached();
            if (isRemoved) {
                cache.remove("k");
            }
            Call<String> waiter = new Call<>(() -> cache.get("k", key -> LARGE + loads.incrementAndGet())).waiting();
            gate.release();

            assertThat(first.get()).isEqualTo(LARGE);
            assertThat(waiter.get()).isEqualTo(isRemoved ? LARGE + 1 : LARGE);
        }
    }

    @ParameterizedTest
    @BasicRoles
    void aRefusedReloadRemovesTheOldValueAndLoadAllReportsIt(StoreRole role) {
        fill(role, readThrough(), "a", "b");

        for (boolean replaces : new boolean[] {false, true}) {
            CompletionListenerFuture done = new CompletionListenerFuture();
            cache.loadAll(Set.of("a", "new"), replaces, done);
            assertThatThrownBy(done::get).rootCause().hasMessageContaining("memory.max");
            assertThat(cache.containsKey("a")).isEqualTo(!replaces);
        }
        assertThat(cache.beginReload("b", Duration.ZERO).store(LARGE)).isFalse();

        assertAbsent("b", "new");
    }

    @ParameterizedTest
    @BasicRoles
    void aRefusedRefreshRemovesTheOldValue(StoreRole role) {
        fill(role, readThrough().refreshAfter(Duration.ofMillis(1)), "a");

        await().until(() -> cache.get("a").equals(LARGE));

        assertAbsent("a");
    }

    @ParameterizedTest
    @BasicRoles
    void putIfAbsentIsRejectedBeforeItsWriterRuns(StoreRole role) {
        fill(role, unlimited().writeThrough(new SingletonFactory<>(rows)), "old");

        assertThatThrownBy(() -> cache.putIfAbsent("new", LARGE)).isInstanceOf(CacheRejectedException.class);
        assertThat(cache.putIfAbsent("old", LARGE)).isFalse();
        assertThat(rows.written).isEqualTo(Map.of("old", "old"));

        ballast.close();
        assertThat(cache.putIfAbsent("new", "first")).isTrue();
        assertThat(cache.putIfAbsent("new", "second")).isFalse();
        assertThat(cache.get("new")).isEqualTo(rows.written.get("new")).isEqualTo("first");
    }

    @ParameterizedTest
    @BasicRoles
    void aChangeThatTheWriterHasMadeSucceedsAndRemovesTheOldValue(StoreRole role) {
        fill(role, readThrough().writeThrough(new SingletonFactory<>(rows)), "a", "b", "c", "d", "e");
        String changed = LARGE + "changed";

        assertThat(cache.getAndPut("a", changed)).isEqualTo("old");
        cache.putAll(Map.of("b", changed, "c", "small"));
        assertThat(cache.<String>invoke("d", (entry, arguments) -> {
                    String before = entry.getValue();
                    entry.setValue(changed);
                    return before;
                }))
                .isEqualTo("old");
        assertThat(cache.replace("e", "old", changed)).isTrue();
        assertThat(cache.<String>invoke("f", (entry, arguments) -> entry.getValue()))
                .isEqualTo(LARGE);

        assertAbsent("a", "b", "c", "d", "e", "f");
        assertThat(cache.getAll(Set.of("a", "b", "d", "e")).values()).containsOnly(changed);
        assertThat(cache.get("c")).isEqualTo("small");
        ballast.close();
        // A lock that was not released would outlast the operation timeout.
        List.of("a", "b", "c", "d", "e", "f").forEach(key -> cache.put(key, "new"));
        assertThat(cache.containsKey("a")).isTrue();
    }
}
