package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientCounters;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.shard.route.RoutingStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the messages that the home shard sends to one client while another writes. */
@Tag("slow")
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IdleClientTest {
    private static final int WRITES = 200;

    /** Allows for probes and counts of evictions, which are not sent per write. */
    private static final int FEW = 20;

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private ShardedCluster cluster;
    private ConcordCacheManager writer;
    private ConcordCacheManager idle;

    @BeforeAll
    void start() throws IOException {
        cluster = ShardedCluster.start("b");
        writer = connect("caches.spread*.partitioned=true&caches.*full.max-entries=10");
    }

    @AfterAll
    void stop() {
        provider.close();
        cluster.close();
    }

    @BeforeEach
    void connectIdle() {
        idle = connect("caches.weak.read-level=session&caches.weak.near-cache-max-staleness=300ms");
    }

    @AfterEach
    void closeIdle() {
        idle.close();
    }

    private ConcordCacheManager connect(String settings) {
        URI uri =
                URI.create("concord://" + cluster.group("home").members().get(0).address() + "?" + settings);
        return provider.getCacheManager(uri, null).unwrap(ConcordCacheManager.class);
    }

    private Cache<Integer, Integer> create(String name) {
        Cache<Integer, Integer> cache = writer.createCache(name, new MutableConfiguration<>());
        cluster.awaitBalanced();
        return cache;
    }

    private long messagesForWrites(Cache<Integer, Integer> cache) {
        ClientCounters counters = ((ClientStore) ((RoutingStore) idle.store()).home()).counters();
        long before = counters.streamMessages();
        for (int i = 0; i < WRITES; i++) {
            cache.put(i, i);
        }
        return counters.streamMessages() - before;
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "spread"})
    void anOpenCacheIsToldOfNoWriteButOfItsDestruction(String name) {
        Cache<Integer, Integer> same = create(name);
        Cache<Integer, Integer> open = idle.getCache(name);

        assertThat(messagesForWrites(same)).isLessThan(FEW);
        assertThat(messagesForWrites(create("beside-" + name))).isLessThan(FEW);

        writer.destroyCache(name);
        await().until(open::isClosed);
        assertThat(idle.getCache(name)).isNull();
    }

    @Test
    void aProbeDetectsEveryChangeOfTheDefinitions() {
        create("watched");
        assertThat(idle.getCache("watched")).isNotNull();
        for (Runnable change : List.<Runnable>of(
                () -> create("probed"),
                () -> connect("caches.probed.max-entries=5").getCache("probed"),
                () -> connect("caches.probed.max-entries=6").getCache("probed"),
                () -> writer.destroyCache("probed"))) {
            var listed = idle.store().caches();
            await().until(() -> idle.store().hasSameCaches(listed));
            change.run();
            assertThat(idle.store().hasSameCaches(listed)).isFalse();
        }
    }

    @Test
    void aProbeOfSomeCachesDetectsOnlyTheirChanges() {
        create("own");
        for (Runnable change : List.<Runnable>of(
                () -> connect("caches.own.max-entries=5").getCache("own"), () -> writer.destroyCache("own"))) {
            var listed = idle.store().caches(Set.of("own", "missing"));
            assertThat(listed).hasSize(1);
            create("foreign-" + listed.get(0).definition().maxEntries());
            await().until(() -> idle.store().hasSameDefinitions(listed));
            change.run();
            assertThat(idle.store().hasSameDefinitions(listed)).isFalse();
        }
    }

    @Test
    void aListenerIsToldOnlyOfItsCache() {
        Cache<Integer, Integer> same = create("heard");
        Cache<Integer, Integer> open = idle.getCache("heard");
        AtomicInteger heard = new AtomicInteger();
        CacheEntryCreatedListener<Integer, Integer> listener =
                events -> events.forEach(event -> heard.incrementAndGet());
        open.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(new SingletonFactory<>(listener), null, false, true));

        assertThat(messagesForWrites(create("unheard"))).isLessThan(FEW);
        assertThat(messagesForWrites(same)).isGreaterThan(FEW);

        assertThat(open.remove(-1)).as("a write that changes nothing returns").isFalse();
        assertThat(heard).hasValue(WRITES);
    }

    @ParameterizedTest
    @CsvSource({"is-full,true", "later-full,false", "spread-full,true"})
    void statisticsCountEvictionsWithoutAMessageForEach(String name, boolean fromTheStart) {
        Cache<Integer, Integer> full = create(name);
        idle.createCache(name, new MutableConfiguration<>().setStatisticsEnabled(fromTheStart));
        idle.enableStatistics(name, true);

        assertThat(messagesForWrites(full)).isLessThan(FEW);

        await().untilAsserted(() -> assertThat(evictions(name))
                .isPositive()
                .isEqualTo(
                        WRITES - StreamSupport.stream(full.spliterator(), false).count()));
    }

    private static long evictions(String cache) throws JMException {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        ObjectName pattern = new ObjectName("javax.cache:type=CacheStatistics,Cache=" + cache + ",*");
        return (Long)
                server.getAttribute(server.queryNames(pattern, null).iterator().next(), "CacheEvictions");
    }

    @Test
    void aSessionReaderUnsubscribesWhileItIsIdle() {
        Cache<Integer, Integer> same = create("weak");
        Cache<Integer, Integer> open = idle.getCache("weak");
        for (int value = 1; value <= 2; value++) {
            int expected = value;
            same.put(-1, value);
            var _ = idle.store().caches(); // the session has now seen the write
            long hits = idle.openCache("weak").client.copyHits();
            await().until(() -> {
                assertThat(open.get(-1)).isEqualTo(expected);
                return idle.openCache("weak").client.copyHits() > hits;
            });

            await().until(() -> messagesForWrites(same) < FEW);
        }
    }
}
