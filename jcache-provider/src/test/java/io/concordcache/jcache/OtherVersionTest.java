package io.concordcache.jcache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.store.CacheStore;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.integration.CacheLoader;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Values written by another version of their class are treated as absent. */
class OtherVersionTest extends JCacheFixture {
    /** Has no serialVersionUID, so any added member makes it incompatible for readers. */
    @SuppressWarnings("serial")
    private static final class Quote implements Serializable {
        private final int price;

        private Quote(int price) {
            this.price = price;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Quote that && price == that.price;
        }

        @Override
        public int hashCode() {
            return price;
        }
    }

    private final StandardMarshaller marshaller =
            new StandardMarshaller(ClassFilter.forTypes(Quote.class), OtherVersionTest.class.getClassLoader());

    private Cache<String, Quote> cache;

    @BeforeEach
    void create() {
        cache = create(ConcordConfiguration.builder(String.class, Quote.class), name);
    }

    private Cache<String, Quote> create(ConcordConfiguration.Builder<String, Quote> configuration, String called) {
        Cache<String, Quote> created = manager.createCache(called, configuration.build());
        manager.enableStatistics(called, true);
        return created;
    }

    /** Returns the bytes that an application version with another name for the class would have written. */
    private Bytes ofOldName(Quote quote) {
        byte[] bytes = marshaller.marshal(quote);
        int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("$Quote");
        bytes[at + 1] = 'q';
        return Bytes.wrap(bytes);
    }

    /** Returns the bytes that a version of the class with one more field would have written. */
    private Bytes older(Quote quote) {
        byte[] bytes = marshaller.marshal(quote);
        long version = ObjectStreamClass.lookup(Quote.class).getSerialVersionUID();
        String latin = new String(bytes, StandardCharsets.ISO_8859_1);
        byte[] uid = ByteBuffer.allocate(Long.BYTES).putLong(version).array();
        int at = latin.indexOf(new String(uid, StandardCharsets.ISO_8859_1));
        assertThat(at).isPositive();
        bytes[at] ^= 1;
        return Bytes.wrap(bytes);
    }

    private void putOlder(String key) {
        put(key, older(new Quote(1)));
    }

    private void put(String key, Bytes value) {
        CacheStore store = manager.unwrap(ConcordCacheManager.class).node().store();
        long cacheId = requireNonNull(store.cache(cache.getName())).id();
        Mutation put = new Mutation.Put(value, Expiry.ETERNAL);
        assertThat(store.execute(new Command.Write(cacheId, Bytes.wrap(marshaller.marshal(key)), Condition.ANY, put))
                        .held())
                .isTrue();
    }

    private long counted(String what) throws JMException {
        ObjectName bean = ManagementFactory.getPlatformMBeanServer()
                .queryNames(new ObjectName("javax.cache:type=CacheStatistics,Cache=" + cache.getName() + ",*"), null)
                .iterator()
                .next();
        return (Long) ManagementFactory.getPlatformMBeanServer().getAttribute(bean, what);
    }

    private void isOneMiss(Executable call) throws Throwable {
        long misses = counted("CacheMisses");
        long hits = counted("CacheHits");
        call.execute();
        assertThat(counted("CacheMisses") - misses).as("misses").isEqualTo(1);
        assertThat(counted("CacheHits") - hits).as("hits").isZero();
    }

    @Test
    void isAMissForEveryOperationAndCanBeRewritten() throws Throwable {
        for (Executable call : List.<Executable>of(
                () -> assertThat(cache.get("k")).isNull(),
                () -> assertThat(cache.getAll(Set.of("k"))).isEmpty(),
                () -> assertThat(cache.getAndPut("k", new Quote(2))).isNull(),
                () -> assertThat(cache.getAndRemove("k")).isNull(),
                () -> assertThat(cache.<Boolean>invoke("k", (entry, arguments) -> {
                            boolean existed = entry.exists() || entry.getValue() != null;
                            entry.setValue(new Quote(2));
                            return existed;
                        }))
                        .isFalse())) {
            putOlder("k");
            isOneMiss(call);
            cache.put("k", new Quote(3));
            assertThat(cache.get("k")).isEqualTo(new Quote(3));
        }
    }

    @Test
    void aValueOfARenamedClassIsAMiss() throws Throwable {
        put("k", ofOldName(new Quote(1)));
        isOneMiss(() -> assertThat(cache.get("k")).isNull());
        cache.put("k", new Quote(2));
        assertThat(cache.get("k")).isEqualTo(new Quote(2));
    }

    @Test
    void isSkippedByIterators() {
        cache.put("a", new Quote(1));
        putOlder("k");
        cache.put("z", new Quote(2));
        List<String> keys = new ArrayList<>();
        cache.forEach(entry -> keys.add(entry.getKey()));
        assertThat(keys).containsExactlyInAnyOrder("a", "z");
    }

    @Test
    void isAbsentForConditionalWrites() {
        putOlder("k");
        assertThat(cache.replace("k", new Quote(1), new Quote(2))).isFalse();
        assertThat(cache.remove("k", new Quote(1))).isFalse();
        assertThat(((ConcordCache<String, Quote>) cache).getVersioned("k")).isEmpty();
        assertThat(cache.putIfAbsent("k", new Quote(2))).isTrue();
        assertThat(cache.get("k")).isEqualTo(new Quote(2));
    }

    /** Returns a quote for each key. */
    private static final class Loader implements CacheLoader<String, Quote> {
        @Override
        public Quote load(String key) {
            return new Quote(key.length());
        }

        @Override
        public Map<String, Quote> loadAll(Iterable<? extends String> keys) {
            Map<String, Quote> all = new java.util.HashMap<>();
            keys.forEach(key -> all.put(key, load(key)));
            return all;
        }
    }

    @Test
    void isReloadedAndStored() {
        cache = create(
                ConcordConfiguration.builder(String.class, Quote.class)
                        .readThrough(new SingletonFactory<>(new Loader())),
                name + "-loading");
        putOlder("one");
        assertThat(cache.get("one")).isEqualTo(new Quote(3));
        putOlder("four");
        assertThat(cache.getAll(Set.of("four"))).containsEntry("four", new Quote(4));
        assertThat(((ConcordCache<String, Quote>) cache).getVersioned("one")).isPresent();
        assertThat(((ConcordCache<String, Quote>) cache).getVersioned("four")).isPresent();
    }

    @Test
    void causesOneWarning() {
        List<String> logged;
        try (LogLines lines = new LogLines(EntryCodec.class.getName())) {
            putOlder("k");
            putOlder("l");
            assertThat(cache.get("k")).isNull();
            assertThat(cache.get("k")).isNull();
            assertThat(cache.get("l")).isNull();
            logged = lines.all();
        }
        assertThat(logged).singleElement().asString().contains("cache '" + name + "'", "Quote", "serialVersionUID");
    }
}
