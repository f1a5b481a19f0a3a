package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.key.KeyMarshaller;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collections;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheLoader;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.interceptor.SimpleKey;

/** Typical usage patterns, taken from reports by users of other caches. */
@Timeout(60)
class OrdinaryUseTest extends JCacheFixture {
    private Cache<Object, Object> anything() {
        return manager.createCache(name, new MutableConfiguration<>());
    }

    private static Calendar calendar(boolean computed) {
        Calendar calendar = new GregorianCalendar(TimeZone.getTimeZone("UTC"));
        calendar.clear();
        calendar.set(2026, Calendar.MARCH, 1);
        if (computed) {
            Calendar other = new GregorianCalendar(TimeZone.getTimeZone("UTC"));
            other.setTimeInMillis(calendar.getTimeInMillis());
            return other;
        }
        return calendar;
    }

    private static BitSet bits(BitSet set) {
        set.set(3);
        return set;
    }

    private static Properties properties() {
        Properties properties = new Properties();
        properties.put("a", "b");
        return properties;
    }

    static Stream<Arguments> equalKeys() {
        return Stream.of(
                Arguments.of(List.of("a", "b"), Collections.synchronizedList(new ArrayList<>(List.of("a", "b")))),
                Arguments.of(Set.of("a", "b"), Collections.synchronizedSet(new HashSet<>(Set.of("a", "b")))),
                Arguments.of(Map.of("a", 1), Collections.synchronizedMap(new HashMap<>(Map.of("a", 1)))),
                Arguments.of(
                        List.of("a", "b"), Collections.checkedList(new ArrayList<>(List.of("a", "b")), String.class)),
                Arguments.of(Map.of("a", "b"), properties()),
                Arguments.of(bits(new BitSet()), bits(new BitSet(1000))),
                Arguments.of(calendar(true), calendar(false)));
    }

    @ParameterizedTest
    @MethodSource("equalKeys")
    void equalKeysFindEachOther(Object one, Object other) {
        assertThat(one).isEqualTo(other).hasSameHashCodeAs(other);
        Cache<Object, Object> cache = anything();
        cache.put(other, 1);
        assertThat(cache.get(one)).isEqualTo(1);
        assertThat(cache).extracting(Cache.Entry::getKey).containsExactly(one);
        cache.put(new SimpleKey("x", one), 2);
        assertThat(cache.get(new SimpleKey("x", other))).isEqualTo(2);
        assertThat(cache.remove(one)).isTrue();
        assertThat(cache.containsKey(other)).isFalse();
    }

    /** Has one instance per value. */
    private static final class Grade implements Serializable {
        private static final long serialVersionUID = 1;
        static final Grade FIRST = new Grade(1);

        private final int number;

        private Grade(int number) {
            this.number = number;
        }

        private Object readResolve() {
            return number == 1 ? FIRST : this;
        }
    }

    @Test
    void keysThatExistOnceAreNotWarnedOf() {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Handler handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord line) {
                warnings.add(line.getMessage());
            }
        };
        Logger logger = Logger.getLogger(KeyMarshaller.class.getName());
        logger.addHandler(handler);
        try {
            Cache<Object, Object> cache = anything();
            cache.put(Grade.FIRST, 1);
            assertThat(cache.get(Grade.FIRST)).isEqualTo(1);
            assertThat(cache.iterator().next().getKey()).isSameAs(Grade.FIRST);
        } finally {
            logger.removeHandler(handler);
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    void numbersThatDifferAreDifferentKeys() {
        Cache<Object, Object> cache = anything();
        cache.put(new BigDecimal("1.0"), "1.0");
        cache.put(new BigDecimal("1.00"), "1.00");
        cache.put(0.0, "plus");
        cache.put(-0.0, "minus");
        cache.put(Double.NaN, "none");
        assertThat(cache.get(new BigDecimal("1.0"))).isEqualTo("1.0");
        assertThat(cache.get(new BigDecimal("1.00"))).isEqualTo("1.00");
        assertThat(cache.get(0.0)).isEqualTo("plus");
        assertThat(cache.get(-0.0)).isEqualTo("minus");
        assertThat(cache.get(Double.longBitsToDouble(0x7ff8000000000001L))).isEqualTo("none");
    }

    @Test
    void aKeyThatChangesAfterwardsLeavesItsEntryWhereItWas() {
        Cache<Object, Object> cache = anything();
        List<String> key = new ArrayList<>(List.of("a"));
        cache.put(key, 1);
        assertThat(cache.get(key)).isEqualTo(1);
        key.add("b");
        assertThat(cache.get(key)).isNull();
        assertThat(cache.get(List.of("a"))).isEqualTo(1);
        assertThat(cache.iterator().next().getKey()).isEqualTo(List.of("a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"my cache", "a/b", "prices (€) 価格", "say \"x\"", "x=y,z:*?", "a\\b", "#1", "%41"})
    void namesOfCaches(String called) throws Exception {
        Cache<String, Integer> cache = manager.createCache(
                called,
                new MutableConfiguration<String, Integer>()
                        .setTypes(String.class, Integer.class)
                        .setStatisticsEnabled(true)
                        .setManagementEnabled(true));
        cache.put("a", 1);
        assertThat(cache.getName()).isEqualTo(called);
        assertThat(manager.getCacheNames()).contains(called);
        assertThat(manager.getCache(called, String.class, Integer.class).get("a"))
                .isEqualTo(1);
        assertThat(managerOfOtherLoader().getCache(called).get("a")).isEqualTo(1);
        assertThat(ManagementFactory.getPlatformMBeanServer()
                        .queryNames(new ObjectName("javax.cache:type=CacheStatistics,*"), null))
                .isNotEmpty();
        manager.destroyCache(called);
        assertThat(manager.getCache(called)).isNull();
    }

    private static final class Slow implements CacheLoader<String, Integer> {
        final CountDownLatch begun = new CountDownLatch(1);
        final CountDownLatch goOn = new CountDownLatch(1);

        @Override
        public Integer load(String key) {
            begun.countDown();
            try {
                goOn.await(20, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return 1;
        }

        @Override
        public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
            return Map.of();
        }
    }

    @Test
    void closingWhileOthersLoad() throws Exception {
        CacheManager own = manager("concord:local?cluster.name=closing&operation-timeout=1s");
        Slow slow = new Slow();
        Cache<String, Integer> cache = own.createCache(
                name, types().readThrough(new SingletonFactory<>(slow)).build());
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            Future<Integer> first = threads.submit(() -> cache.get("a"));
            slow.begun.await();
            Future<Integer> second = threads.submit(() -> cache.get("a"));
            own.close();
            slow.goOn.countDown();
            for (Future<Integer> each : List.of(first, second)) {
                assertThatThrownBy(() -> each.get(20, TimeUnit.SECONDS))
                        .hasCauseInstanceOf(IllegalStateException.class);
            }
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void anHourThatComesTwice() {
        Cache<Object, Object> cache = anything();
        ZonedDateTime summer = ZonedDateTime.of(2026, 10, 25, 2, 30, 0, 0, ZoneId.of("Europe/Berlin"));
        ZonedDateTime winter = summer.withLaterOffsetAtOverlap();
        cache.put(summer, summer);
        cache.put(winter, winter);
        assertThat(cache.get(summer)).isEqualTo(summer);
        assertThat(cache.get(winter)).isEqualTo(winter);
    }
}
