package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.StoreHolder;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.integration.CacheLoader;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

/** The status, health and statistics that a manager reports for a single node. */
class StandaloneTest extends JCacheFixture {
    @Test
    void reportsTheStatusOfOneMember() {
        Cache<String, Integer> cache = create(types());
        cache.put("a", 1);
        ClusterStatus status = manager.unwrap(ClusterAdmin.class).status();
        assertThat(status.cluster()).isEqualTo("tests");
        assertThat(status.members()).singleElement().satisfies(member -> {
            assertThat(member.member().id()).isEqualTo(status.leader());
            assertThat(member.role()).isEqualTo(Role.LEADER);
            assertThat(member.caches()).isPositive();
            assertThat(member.entries()).isPositive();
            assertThat(member.problem()).isNull();
        });
        assertThat(status.members()).extracting(MemberStatus::term).containsExactly(status.term());
    }

    @Test
    void rejectsClusterOperations() {
        ClusterAdmin admin = manager.unwrap(ClusterAdmin.class);
        assertThatThrownBy(() -> admin.transferLeadership(null)).hasMessageContaining("is a single node");
        assertThatThrownBy(() -> admin.removeMember("member")).hasMessageContaining("is a single node");
        assertThatThrownBy(() -> admin.snapshot(null)).hasMessageContaining("is a single node");
        assertThat(manager.isClosed()).isFalse();
    }

    @Test
    void itIsHealthyUntilItIsClosed() {
        CacheManager own = manager("concord:local?cluster.name=standalone");
        CacheStore store = own.unwrap(StoreHolder.class).store();
        Health health = Health.of(store);
        assertThat(health.healthy()).isTrue();
        assertThat(health.role()).isEqualTo(Role.LEADER);
        await().until(() -> Health.of(store).lag() == 0); // its first entries are applied after the start
        own.close();
        assertThat(Health.of(store).healthy()).isFalse();
    }

    /** Takes 20 ms, and measures its running time. */
    private static final class TimedLoader implements CacheLoader<String, Integer> {
        private final AtomicLong nanos = new AtomicLong();

        @Override
        public Integer load(String key) {
            long started = System.nanoTime();
            int rounds = 0;
            while (System.nanoTime() - started < TimeUnit.MILLISECONDS.toNanos(20)) {
                rounds++;
            }
            nanos.addAndGet(System.nanoTime() - started);
            return rounds;
        }

        @Override
        public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
            throw new CacheException("only single keys are asked for");
        }
    }

    /** {@code CacheStatisticsMXBean.getAverageGetTime}: the time to load is not included. */
    @Test
    void averageGetTimeExcludesLoading() throws Exception {
        TimedLoader loader = new TimedLoader();
        Cache<String, Integer> cache = create(types().statistics(true).readThrough(new SingletonFactory<>(loader)));
        long started = System.nanoTime();
        for (int i = 0; i < 10; i++) {
            assertThat(cache.get("k" + i)).isPositive();
        }
        long all = System.nanoTime() - started;
        ObjectName bean = ManagementFactory.getPlatformMBeanServer()
                .queryNames(new ObjectName("javax.cache:type=CacheStatistics,Cache=" + name + ",*"), null)
                .iterator()
                .next();
        float micros = (Float) ManagementFactory.getPlatformMBeanServer().getAttribute(bean, "AverageGetTime");
        assertThat(micros).isPositive();
        assertThat(TimeUnit.MICROSECONDS.toNanos((long) (10 * micros)) + loader.nanos.get())
                .isLessThanOrEqualTo(all);
    }
}
