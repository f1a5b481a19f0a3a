package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCachingProvider;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import java.io.IOException;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheKeyGenerator;
import javax.cache.annotation.CacheKeyInvocationContext;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import javax.cache.annotation.GeneratedCacheKey;
import javax.cache.configuration.FactoryBuilder;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheWriter;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The {@link AnnotationsContract} on Concord, with one store for all tests. The tests of the containers run it on Caffeine. */
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConcordAnnotationsContract extends AnnotationsContract {
    private final CachingProvider provider = new ConcordCachingProvider();
    private CacheManager shared;

    abstract CacheManager connect(CachingProvider provider) throws IOException;

    @BeforeAll
    void startStore() throws IOException {
        shared = connect(provider);
    }

    @AfterAll
    void stopStore() {
        provider.close();
    }

    @Override
    Container container() {
        return Container.WELD;
    }

    @Override
    CacheManager openManager() {
        return shared;
    }

    @Override
    void release(CacheManager used) {
        used.getCacheNames().forEach(used::destroyCache);
    }

    static class Identified {
        Object id;
    }

    static class Customer extends Identified implements Serializable {
        Customer(Object id) {
            this.id = id;
        }
    }

    @ApplicationScoped
    public static class Results {
        @CacheResult(cacheName = "results")
        public Object get(@CacheKey String key, Object result) {
            return result;
        }

        @CacheResult(cacheName = "results")
        public CompletableFuture<Object> getLater(@CacheKey String key, Object result) {
            return CompletableFuture.completedFuture(result);
        }

        @CacheResult(cacheName = "results", skipGet = true)
        public Object reload(@CacheKey String key, Object result) {
            return result;
        }

        @CachePut(cacheName = "results")
        public void put(@CacheKey String key, @CacheValue Object value) {}
    }

    @Test
    void aResultIsCachedWholeOrNotAtAll() {
        try (SeContainer container = container().start(Results.class, Managers.class)) {
            Results results = container.select(Results.class).get();
            for (Object unstorable : List.of(new Object(), new Customer(new Object()))) {
                for (BiConsumer<String, Object> put :
                        List.<BiConsumer<String, Object>>of(results::put, results::reload)) {
                    put.accept("key", new Customer(7));
                    assertThat(results.get("key", "miss")).hasFieldOrPropertyWithValue("id", 7);
                    put.accept("key", unstorable);
                    assertThat(results.get("key", unstorable)).isSameAs(unstorable);
                    assertThat(results.getLater("key", unstorable).join()).isSameAs(unstorable);
                    assertThat(results.get("key", "miss")).isEqualTo("miss");
                }
            }
        }
    }

    /** A bean whose {@code equals} compares the converted value. */
    static final class Converting implements GeneratedCacheKey {
        private final Object value;

        Converting(Object value) {
            this.value = value;
        }

        static Object convert(Object value) {
            return value instanceof Number number
                    ? new BigDecimal(number.toString()).stripTrailingZeros()
                    : value.toString().strip().toLowerCase(Locale.ROOT);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Converting that && convert(value).equals(convert(that.value));
        }

        @Override
        public int hashCode() {
            return convert(value).hashCode();
        }
    }

    /** Its methods are final, as the generated ones are. */
    record ConvertingRecord(Object value) {
        @Override
        public final boolean equals(Object other) {
            return other instanceof ConvertingRecord that && new Converting(value).equals(new Converting(that.value));
        }

        @Override
        public final int hashCode() {
            return new Converting(value).hashCode();
        }
    }

    public static class FirstParameter implements CacheKeyGenerator {
        @Override
        public GeneratedCacheKey generateCacheKey(CacheKeyInvocationContext<? extends Annotation> context) {
            return (Converting) context.getKeyParameters()[0].getValue();
        }
    }

    @ApplicationScoped
    public static class Keys {
        @CacheResult(cacheName = "keys")
        public String get(@CacheKey Object key, String result) {
            return result;
        }

        @CacheRemove(cacheName = "keys")
        public void remove(Object key) {}

        @CacheResult(cacheName = "generated", cacheKeyGenerator = FirstParameter.class)
        public String getGenerated(@CacheKey Object key, String result) {
            return result;
        }

        @CacheRemove(cacheName = "generated", cacheKeyGenerator = FirstParameter.class)
        public void removeGenerated(Object key) {}

        @CachePut(cacheName = "generated", cacheKeyGenerator = FirstParameter.class)
        public void putGenerated(@CacheKey Object key, @CacheValue String value) {}
    }

    private static Set<String> ignoringCase(String element) {
        Set<String> set = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        set.add(element);
        return set;
    }

    @Test
    void aRemovalReachesEveryEqualKeyIfEqualsConvertsAField() {
        Map<Object, Object> equivalents =
                Map.of("Ann", "ann", " bob", "bob", new BigDecimal("1.50"), new BigDecimal("1.5"), 7, 7L);
        List<UnaryOperator<Object>> holders = List.of(
                Converting::new,
                ConvertingRecord::new,
                value -> List.of(new Converting(value)),
                value -> List.of(new ConvertingRecord(value)));
        Map<Object, Object> equalKeys = new IdentityHashMap<>();
        equivalents.forEach(
                (one, other) -> holders.forEach(holder -> equalKeys.put(holder.apply(one), holder.apply(other))));
        equalKeys.put(ignoringCase("Ann"), ignoringCase("ann"));
        try (SeContainer container = container().start(Keys.class, Managers.class)) {
            Keys keys = container.select(Keys.class).get();
            assertThat(equalKeys.entrySet()).allSatisfy(pair -> {
                keys.remove(pair.getKey());
                keys.get(pair.getKey(), "old");
                assertThat(keys.get(pair.getKey(), "miss")).isEqualTo("old");
                keys.remove(pair.getValue());
                assertThat(keys.get(pair.getKey(), "new")).isEqualTo("new");
            });
            equivalents.forEach((one, other) -> {
                keys.getGenerated(new Converting(one), "old");
                keys.removeGenerated(new Converting(other));
                assertThat(keys.getGenerated(new Converting(one), "new")).isEqualTo("new");

                // A stored value could outlive the concurrent put of an equal key.
                keys.putGenerated(new Converting(other), "put");
                assertThat(List.of(one, other))
                        .allMatch(form -> keys.getGenerated(new Converting(form), "loaded")
                                .equals("loaded"));
            });
        }
    }

    /** A clear would reach the writer. */
    @ApplicationScoped
    public static class WrittenKeys {
        @CacheResult(cacheName = "written")
        public String get(@CacheKey Object key, String result) {
            return result;
        }

        @CacheRemove(cacheName = "written")
        public void remove(Object key) {}
    }

    private static final class NoWriter implements CacheWriter<Object, Object>, Serializable {
        @Override
        public void write(Cache.Entry<?, ?> entry) {}

        @Override
        public void writeAll(Collection<Cache.Entry<?, ?>> entries) {}

        @Override
        public void delete(Object key) {}

        @Override
        public void deleteAll(Collection<?> keys) {}
    }

    @Test
    void aWriteThroughCacheKeepsNoResultThatARemovalCouldMiss() {
        try (SeContainer container = container().start(WrittenKeys.class, Managers.class)) {
            Managers.current()
                    .createCache(
                            "written",
                            new MutableConfiguration<>()
                                    .setWriteThrough(true)
                                    .setCacheWriterFactory(FactoryBuilder.factoryOf(new NoWriter())));
            WrittenKeys keys = container.select(WrittenKeys.class).get();
            keys.get(new ConvertingRecord("Ann"), "old");
            keys.get("plain", "kept");
            keys.remove(new ConvertingRecord("ann"));
            assertThat(keys.get(new ConvertingRecord("Ann"), "new")).isEqualTo("new");
            assertThat(keys.get("plain", "miss")).isEqualTo("kept");
        }
    }

    static final class Email {
        private final String address;

        Email(String address) {
            this.address = address;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Email that && address.equalsIgnoreCase(that.address);
        }

        @Override
        public int hashCode() {
            return address.toLowerCase(Locale.ROOT).hashCode();
        }
    }

    /** Its key has the normal form, so no clear is needed. */
    @Test
    void theRemovalOfABeanThatIgnoresCaseKeepsOtherEntries() {
        try (SeContainer container = container().start(Keys.class, Managers.class)) {
            Keys keys = container.select(Keys.class).get();
            keys.get(new Email("Bob"), "kept");
            keys.remove(new Email("ann"));
            assertThat(keys.get(new Email("bob"), "miss")).isEqualTo("kept");
        }
    }
}
