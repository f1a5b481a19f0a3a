package io.concordcache.jcache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import io.concordcache.raft.store.CacheStore;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheWriter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Keys whose {@code equals} ignores or converts a field, including the entries that 0.7.0 stored with all their fields. */
class LenientKeysTest extends JCacheFixture {
    private static final StandardMarshaller STANDARD =
            new StandardMarshaller(ClassFilter.of(FilterMode.OFF, List.of()), LenientKeysTest.class.getClassLoader());
    private static final Marshaller ALL_FIELDS = new KeyMarshaller(STANDARD, Object.class);

    private ConcordCache<Object, Object> cache;

    static final class Customer implements Serializable {
        final long id;

        @Nullable
        String label;

        Customer(long id, @Nullable String label) {
            this.id = id;
            this.label = label;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Customer that && id == that.id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }

        @Override
        public String toString() {
            return id + ":" + label;
        }
    }

    record Email(String address) implements Serializable {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Email that && address.equalsIgnoreCase(that.address);
        }

        @Override
        public int hashCode() {
            return address.toLowerCase(Locale.ROOT).hashCode();
        }
    }

    /** Records the keys that it receives. */
    static final class Source implements CacheLoader<Object, Object>, CacheWriter<Object, Object> {
        final List<String> calls = new CopyOnWriteArrayList<>();

        @Override
        public Object load(Object key) {
            calls.add("load " + key);
            return "loaded";
        }

        @Override
        public Map<Object, Object> loadAll(Iterable<?> keys) {
            Object key = keys.iterator().next();
            return Map.of(key, load(key));
        }

        @Override
        public void write(Cache.Entry<?, ?> entry) {
            calls.add("write " + entry.getKey());
        }

        @Override
        public void writeAll(Collection<Cache.Entry<?, ?>> entries) {
            entries.forEach(this::write);
            entries.clear();
        }

        @Override
        public void delete(Object key) {
            calls.add("delete " + key);
        }

        @Override
        public void deleteAll(Collection<?> keys) {
            keys.forEach(this::delete);
            keys.clear();
        }
    }

    @BeforeEach
    void create() {
        cache = open(name, new MutableConfiguration<>().setStatisticsEnabled(true));
    }

    @SuppressWarnings("unchecked") // it is this cache
    private ConcordCache<Object, Object> open(String called, MutableConfiguration<Object, Object> configuration) {
        return manager.createCache(called, configuration).unwrap(ConcordCache.class);
    }

    private void putWithAllFields(Object key, String value) {
        CacheStore store = manager.unwrap(ConcordCacheManager.class).node().store();
        Mutation put = new Mutation.Put(Bytes.wrap(STANDARD.marshal(value)), Expiry.ETERNAL);
        long id = requireNonNull(store.cache(name)).id();
        store.execute(new Command.Write(id, Bytes.wrap(ALL_FIELDS.marshal(key)), Condition.ANY, put));
    }

    private List<String> entries() {
        List<String> entries = new ArrayList<>();
        cache.forEach(entry -> entries.add(entry.getKey() + "=" + entry.getValue()));
        return entries;
    }

    @Test
    void equalKeysAreOneEntry() {
        cache.put(new Customer(1, "Ann"), "first");
        cache.put(new Customer(2, "Ann"), "other");
        assertThat(cache.putIfAbsent(new Customer(1, null), "never")).isFalse();
        assertThat(cache.getAndPut(new Customer(1, "Anne"), "second")).isEqualTo("first");
        for (int i = 0; i < 3; i++) {
            assertThat(cache.get(new Customer(1, "Ann"))).isEqualTo("second");
        }
        assertThat(cache.nearCacheStatistics().hits()).isEqualTo(2);
        assertThat(entries()).containsExactlyInAnyOrder("1:null=second", "2:null=other");

        assertThat(cache.remove(new Customer(1, "A."))).isTrue();
        assertThat(cache.get(new Customer(1, "Ann"))).isNull();
        assertThat(cache.get(new Customer(2, "Bob"))).isEqualTo("other");
    }

    @Test
    void anEqualKeyFindsReplacesAndRemovesAnEntryWithAllFields() {
        putWithAllFields(new Customer(1, "Ann"), "old");
        putWithAllFields(new Customer(2, "Bob"), "older");
        putWithAllFields(new Customer(2, "Rob"), "newer");

        assertThat(cache.get(new Customer(1, null))).isEqualTo("old");
        assertThat(cache.replace(new Customer(1, "Anne"), "old", "new")).isTrue();
        assertThat(cache.get(new Customer(2, "Bob"))).isEqualTo("newer");
        assertThat(entries()).containsExactlyInAnyOrder("1:Ann=new", "2:Rob=newer");

        cache.removeAll(Set.of(new Customer(1, "A."), new Customer(2, "B.")));
        assertThat(entries()).isEmpty();
    }

    @Test
    void anEntryThatThePreviousReleaseWritesLaterIsFound() {
        cache.put(new Customer(1, "Ann"), "own");
        assertThat(cache.get(new Customer(1, "Ann"))).isEqualTo("own");

        putWithAllFields(new Customer(1, "Anne"), "theirs");
        assertThat(cache.get(new Customer(1, "Ann"))).isEqualTo("theirs");

        putWithAllFields(new Customer(2, "Bob"), "theirs");
        assertThat(cache.remove(new Customer(2, "Rob"))).isTrue();
        assertThat(cache.remove(new Customer(1, "A."))).isTrue();
        assertThat(entries()).isEmpty();
    }

    @Test
    void anIteratorReturnsEqualKeysOnce() {
        putWithAllFields(new Customer(1, "Ann"), "older");
        putWithAllFields(new Customer(1, "Anne"), "newer");
        assertThat(entries()).containsExactly("1:Anne=newer");
    }

    @Test
    void loadersAndWritersGetTheCallersKeyAndListenersTheStoredOne() {
        Source source = new Source();
        List<String> created = new CopyOnWriteArrayList<>();
        CacheEntryCreatedListener<Object, Object> listener =
                events -> events.forEach(event -> created.add(event.getKey().toString()));
        ConcordCache<Object, Object> through = open(
                name + "-through",
                new MutableConfiguration<>()
                        .setReadThrough(true)
                        .setWriteThrough(true)
                        .setCacheLoaderFactory(new SingletonFactory<>(source))
                        .setCacheWriterFactory(new SingletonFactory<>(source))
                        .addCacheEntryListenerConfiguration(new MutableCacheEntryListenerConfiguration<>(
                                new SingletonFactory<>(listener), null, false, true)));

        through.get(new Customer(1, "Ann"));
        through.getAll(Set.of(new Customer(1, "Anne"), new Customer(2, "Bob")));
        Customer reused = new Customer(3, "Cy");
        var put = through.putAsync(reused, "put");
        reused.label = "changed";
        put.toCompletableFuture().join();
        through.remove(new Customer(1, "A."));

        assertThat(source.calls).containsExactly("load 1:Ann", "load 2:Bob", "write 3:Cy", "delete 1:A.");
        assertThat(created).containsExactly("1:null", "2:null", "3:null");
    }

    @Test
    void everyWriteOfAKeyThatConvertsAFieldIsRefused() {
        Email key = new Email("Ann");
        List<Runnable> writes = List.of(
                () -> cache.put(key, "a"),
                () -> cache.put(List.of(key), "a"),
                () -> cache.put(key, "a", ConcordCache.ETERNAL),
                () -> cache.getAndPut(key, "a"),
                () -> cache.putIfAbsent(key, "a"),
                () -> cache.putAll(Map.of("plain", "a", key, "a")),
                () -> cache.replace(key, "a"),
                () -> cache.replace(key, "a", "b"),
                () -> cache.replace(key, 1L, "b"),
                () -> cache.getAndReplace(key, "a"),
                () -> cache.invoke(key, (entry, arguments) -> {
                    entry.setValue("a");
                    return null;
                }),
                () -> cache.putAsync(key, "a").toCompletableFuture().join());
        assertThat(writes)
                .allSatisfy(write -> assertThatThrownBy(write::run)
                        .hasMessageContainingAll("$Email", "letter case", "'address'", "constructor"));
        assertThat(entries()).isEmpty();
    }

    @Test
    void aRemovalReachesEverySpellingThatWasLoadedOrStoredEarlier() {
        Email removed = new Email("ann");
        putWithAllFields(new Email("Bob"), "bob");
        List<Runnable> removals = List.of(
                () -> cache.remove(removed),
                () -> cache.getAndRemove(removed),
                () -> cache.removeAll(Set.of(removed)),
                () -> cache.invalidate(removed),
                () -> cache.removeAsync(removed).toCompletableFuture().join());
        for (Runnable removal : removals) {
            putWithAllFields(new Email("Ann"), "old");
            cache.get(new Email("ANN"), key -> "loaded");
            assertThat(cache.get(new Email("Ann"))).isEqualTo("old");
            assertThat(cache.get(new Email("ANN"))).isEqualTo("loaded");
            removal.run();
            assertThat(entries()).containsExactly("Email[address=Bob]=bob");
        }
    }
}
