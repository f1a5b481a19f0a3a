package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Factory;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import javax.cache.expiry.TouchedExpiryPolicy;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Minor JSR-107 requirements that the TCK does not check. */
@Timeout(60)
class SmallPrintTest extends JCacheFixture {
    private static final javax.cache.expiry.Duration MINUTE = new javax.cache.expiry.Duration(TimeUnit.MINUTES, 1);

    private long counted(String what) throws JMException {
        ObjectName bean = ManagementFactory.getPlatformMBeanServer()
                .queryNames(new ObjectName("javax.cache:type=CacheStatistics,Cache=" + name + ",*"), null)
                .iterator()
                .next();
        return (Long) ManagementFactory.getPlatformMBeanServer().getAttribute(bean, what);
    }

    // Statistics

    @Test
    void aLoadThatFailsFollowsAMiss() throws Exception {
        CacheLoader<String, Integer> broken = new CacheLoader<>() {
            @Override
            public Integer load(String key) {
                throw new IllegalStateException("told to fail");
            }

            @Override
            public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
                throw new IllegalStateException("told to fail");
            }
        };
        Cache<String, Integer> cache = create(types().statistics(true).readThrough(new SingletonFactory<>(broken)));
        cache.put("there", 1);
        assertThatThrownBy(() -> cache.get("a")).isInstanceOf(CacheLoaderException.class);
        assertThat(counted("CacheMisses")).isEqualTo(1);
        assertThatThrownBy(() -> cache.getAll(Set.of("a", "b", "there"))).isInstanceOf(CacheLoaderException.class);
        assertThat(counted("CacheMisses")).isEqualTo(3);
        assertThat(counted("CacheHits")).isEqualTo(1);
    }

    /** Expires an entry on update. */
    private static final class Once implements ExpiryPolicy {
        @Override
        public javax.cache.expiry.Duration getExpiryForCreation() {
            return MINUTE;
        }

        @Override
        public javax.cache.expiry.Duration getExpiryForAccess() {
            return MINUTE;
        }

        @Override
        public javax.cache.expiry.Duration getExpiryForUpdate() {
            return javax.cache.expiry.Duration.ZERO;
        }
    }

    @Test
    void anUpdateThatEndsAnEntryIsAnUpdate() throws Exception {
        Recorder recorder = new Recorder();
        Cache<String, Integer> cache = create(types().statistics(true).expiry(new SingletonFactory<>(new Once())));
        cache.registerCacheEntryListener(recorder.configuration(true));
        cache.put("a", 1);
        cache.put("a", 2);
        assertThat(cache.containsKey("a")).isFalse();
        assertThat(counted("CachePuts")).isEqualTo(2);
        assertThat(recorder.events).startsWith("CREATED a null->1", "UPDATED a 1->2");
        cache.putAll(Map.of("b", 1));
        cache.putAll(Map.of("b", 2));
        assertThat(counted("CachePuts")).isEqualTo(4);
        cache.put("c", 1);
        cache.invoke("c", (entry, none) -> {
            entry.setValue(2);
            return null;
        });
        assertThat(counted("CachePuts")).isEqualTo(6);
        assertThat(cache.iterator().hasNext()).isFalse();
    }

    // Processors

    @Test
    void aProcessorRemovesWhatItHasLoaded() {
        Writer writer = new Writer();
        Loader loader = new Loader();
        Cache<String, Integer> cache = create(
                types().readThrough(new SingletonFactory<>(loader)).writeThrough(new SingletonFactory<>(writer)));
        assertThat(cache.<Integer>invoke("row", (entry, none) -> {
                    int loaded = entry.getValue();
                    entry.remove();
                    assertThat(entry.exists()).isFalse();
                    assertThat(entry.getValue()).isNull();
                    return loaded;
                }))
                .isEqualTo(3);
        assertThat(writer.order).containsExactly("delete row");
        assertThat(cache.containsKey("row")).isFalse();
        cache.invoke("changed", (entry, none) -> {
            entry.setValue(entry.getValue() + 1);
            entry.remove();
            return null;
        });
        assertThat(writer.order).containsExactly("delete row", "delete changed");
        assertThat(loader.loads).hasValue(2);
    }

    @Test
    void aProcessorThatReadsKeepsItsEntryAlive() {
        ConcordCache<String, Integer> cache = ours(create(types().expiry(AccessedExpiryPolicy.factoryOf(MINUTE))));
        cache.put("counter", 1);
        assertThat(cache.touch("counter", Duration.ofSeconds(30))).isTrue();
        cache.invoke("counter", (entry, none) -> {
            entry.setValue(entry.getValue() + 1);
            return null;
        });
        assertThat(cache.remainingTtl("counter").orElseThrow()).isGreaterThan(Duration.ofSeconds(45));
        assertThat(cache.touch("counter", Duration.ofSeconds(30))).isTrue();
        cache.invoke("counter", (entry, none) -> {
            entry.setValue(7);
            return entry.getValue();
        });
        assertThat(cache.remainingTtl("counter").orElseThrow())
                .as("what is only written is not accessed")
                .isLessThanOrEqualTo(Duration.ofSeconds(30));
    }

    @SuppressWarnings("unchecked") // the test created it with these types
    private static ConcordCache<String, Integer> ours(Cache<String, Integer> cache) {
        return cache.unwrap(ConcordCache.class);
    }

    // Iterators

    @Test
    void anIteratorLeavesOutWhatHasEndedMeanwhile() {
        ConcordCache<String, Integer> cache = ours(create(types()));
        Set<String> lasting = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            cache.put("short-" + i, i, Duration.ofMillis(300));
            cache.put("long-" + i, i);
            lasting.add("long-" + i);
        }
        Iterator<Cache.Entry<String, Integer>> entries = cache.iterator();
        lasting.remove(entries.next().getKey());
        await().until(() -> Stream.iterate(0, i -> i + 1).limit(10).noneMatch(i -> cache.containsKey("short-" + i)));
        Set<String> met = new HashSet<>();
        entries.forEachRemaining(entry -> met.add(entry.getKey()));
        assertThat(met).isEqualTo(lasting);
    }

    // Configurations

    static Stream<Factory<ExpiryPolicy>> standardPolicies() {
        return Stream.of(
                EternalExpiryPolicy.factoryOf(),
                CreatedExpiryPolicy.factoryOf(MINUTE),
                AccessedExpiryPolicy.factoryOf(MINUTE),
                ModifiedExpiryPolicy.factoryOf(MINUTE),
                TouchedExpiryPolicy.factoryOf(MINUTE));
    }

    @SuppressWarnings("unchecked") // there is no class literal with type arguments
    private static CompleteConfiguration<String, Integer> configuration(Cache<String, Integer> cache) {
        return cache.getConfiguration(CompleteConfiguration.class);
    }

    private static Object copy(Object original) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(original);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return in.readObject();
        }
    }

    @ParameterizedTest
    @MethodSource("standardPolicies")
    void theConfigurationOfACacheThatIsThereIsAValue(Factory<ExpiryPolicy> policy) throws Exception {
        CompleteConfiguration<String, Integer> created = configuration(create(types().expiry(policy)));
        try (CacheManager other = managerOfOtherLoader()) {
            CompleteConfiguration<String, Integer> opened =
                    configuration(other.getCache(name, String.class, Integer.class));
            assertThat(opened).isEqualTo(created).hasSameHashCodeAs(created);
            assertThat(copy(opened)).isEqualTo(opened);
        }
    }
}
