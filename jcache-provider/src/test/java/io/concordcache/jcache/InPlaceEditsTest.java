package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.StoreRole;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.cache.Cache;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CompletionListenerFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Edits what was given to a cache or returned by it. No other caller may notice. */
class InPlaceEditsTest extends RolesFixture {
    private static List<String> list(String element) {
        return new ArrayList<>(List.of(element));
    }

    private static void edit(Object list) {
        ((List<?>) list).clear();
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private static ConcordCache<Object, Object> create(StoreRole role, UnaryOperator<Object> source) {
        CacheLoader<Object, Object> loader = new CacheLoader<>() {
            @Override
            public Object load(Object key) {
                return source.apply(key);
            }

            @Override
            public Map<Object, Object> loadAll(Iterable<?> keys) {
                Map<Object, Object> values = new HashMap<>();
                keys.forEach(key -> values.put(key, load(key)));
                return values;
            }
        };
        return manager(role)
                .createCache(
                        UUID.randomUUID().toString(),
                        new MutableConfiguration<>().setReadThrough(true).setCacheLoaderFactory(() -> loader))
                .unwrap(ConcordCache.class);
    }

    @ParameterizedTest
    @BasicRoles
    void readsReturnCopies(StoreRole role) {
        ConcordCache<Object, Object> cache = create(role, key -> list("row"));
        for (Supplier<Object> read : List.<Supplier<Object>>of(
                () -> cache.get("k"),
                () -> cache.getAll(Set.of("k")).get("k"),
                () -> cache.getAsync("k").toCompletableFuture().join(),
                () -> cache.invoke("k", (entry, arguments) -> entry.getValue()))) {
            cache.clear();
            for (int i = 0; i < 3; i++) { // a load, a decoding and a near-cache hit
                Object value = read.get();
                assertThat(value).isEqualTo(list("row"));
                edit(value);
                edit(cache.iterator().next().getValue());
            }
        }
    }

    @ParameterizedTest
    @BasicRoles
    void anIteratorRemovesTheEntryThatItReturned(StoreRole role) {
        ConcordCache<Object, Object> cache = create(role, key -> null);
        cache.put(list("k"), 1);
        Iterator<Cache.Entry<Object, Object>> entries = cache.iterator();

        edit(entries.next().getKey());
        entries.remove();

        assertThat(cache.containsKey(list("k"))).isFalse();
    }

    @ParameterizedTest
    @BasicRoles
    void listenersShareOnlyImmutableObjects(StoreRole role) {
        ConcordCache<Object, Object> cache = create(role, key -> null);
        List<Cache.Entry<?, ?>> seen = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 2; i++) {
            CacheEntryCreatedListener<Object, Object> listener = events -> events.forEach(seen::add);
            cache.registerCacheEntryListener(
                    new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, true));
        }
        cache.put(list("k"), list("v"));
        cache.put("k", List.of("v"));

        edit(seen.get(0).getKey());
        edit(seen.get(0).getValue());

        assertThat(List.of(seen.get(1).getKey(), seen.get(1).getValue())).isEqualTo(List.of(list("k"), list("v")));
        assertThat(seen.get(3).getValue()).isSameAs(seen.get(2).getValue());
    }

    @ParameterizedTest
    @BasicRoles
    void loadAllDoesNotKeepItsKeys(StoreRole role) throws Exception {
        Gate gate = new Gate();
        ConcordCache<Object, Object> cache = create(role, key -> {
            gate.run();
            return "row";
        });
        List<String> key = list("k");
        CompletionListenerFuture done = new CompletionListenerFuture();

        cache.loadAll(Set.of(key), false, done);
        gate.awaitReached();
        edit(key);
        gate.release();
        done.get();

        assertThat(cache.iterator().next().getKey()).isEqualTo(list("k"));
    }

    @ParameterizedTest
    @BasicRoles
    void asynchronousCallsDoNotKeepTheirArguments(StoreRole role) {
        Gate gate = new Gate();
        ConcordCache<Object, Object> cache = create(role, key -> {
            gate.run();
            return key.toString();
        });
        List<String> key = list("k");
        List<String> value = list("v");

        CompletionStage<Object> loaded = cache.getAsync(key);
        gate.awaitReached();
        CompletionStage<Boolean> removed = cache.removeAsync(key);
        CompletionStage<Void> put = cache.putAsync(key, value);
        edit(key);
        edit(value);
        gate.release();
        put.toCompletableFuture().join();

        assertThat(loaded.toCompletableFuture().join()).isEqualTo("[k]");
        assertThat(removed.toCompletableFuture().join()).isTrue();
        assertThat(cache.get(list("k"))).isEqualTo(list("v"));
    }

    /** Carries a parameter for its loader. */
    private static final class Request implements Serializable {
        int id = 1;
        transient String token = "token";

        @Override
        public boolean equals(Object other) {
            return other instanceof Request that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    @Test
    void aLoaderSeesTheTransientFieldsOfAKey() {
        ConcordCache<Object, Object> cache = create(StoreRole.SINGLE_NODE, key -> ((Request) key).token);
        assertThat(cache.getAsync(new Request()).toCompletableFuture().join()).isEqualTo("token");
    }
}
