package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Serializable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.interceptor.SimpleKey;

/** JDK values that are equal although they differ in class or in state that {@code equals} ignores. */
class EqualJdkKeysTest extends JCacheFixture {
    private static InetAddress address(String name) throws UnknownHostException {
        return InetAddress.getByAddress(name, new byte[] {127, 0, 0, 1});
    }

    private static InetAddress longAddress(String name) throws UnknownHostException {
        return InetAddress.getByAddress(name, new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1});
    }

    static Stream<Arguments> pairs() throws UnknownHostException {
        Set<String> concurrent = ConcurrentHashMap.newKeySet();
        concurrent.addAll(List.of("b", "a"));
        Set<String> ofMap = Collections.newSetFromMap(new TreeMap<>());
        ofMap.addAll(List.of("b", "a"));
        return Stream.of(
                Arguments.of(new Date(5), new java.sql.Date(5)),
                Arguments.of(new Date(5), new java.sql.Time(5)),
                Arguments.of(List.of(new Date(5)), Arrays.asList(new java.sql.Date(5))),
                Arguments.of(List.of(List.of(1)), Arrays.asList(new LinkedList<>(List.of(1)))),
                Arguments.of(
                        new SimpleKey("a", new Object[] {"b", new Object[] {1}}),
                        new SimpleKey("a", new Serializable[] {"b", new Integer[] {1}})),
                Arguments.of(address(null), address("here")),
                Arguments.of(longAddress("there"), longAddress("here")),
                Arguments.of(new InetSocketAddress(address(null), 80), new InetSocketAddress(address("here"), 80)),
                Arguments.of(Map.of("a", 1, "b", 2), new ConcurrentHashMap<>(Map.of("a", 1, "b", 2))),
                Arguments.of(Map.of("a", 1, "b", 2), new ConcurrentSkipListMap<>(Map.of("a", 1, "b", 2))),
                Arguments.of(Set.of("a", "b"), concurrent),
                Arguments.of(Set.of("a", "b"), ofMap),
                Arguments.of(Set.of("a", "b"), new ConcurrentSkipListSet<>(Set.of("a", "b"))),
                Arguments.of(Set.of("a", "b"), new CopyOnWriteArraySet<>(List.of("b", "a"))));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void findEachOther(Object one, Object other) {
        assertThat(one).isEqualTo(other).hasSameHashCodeAs(other);
        Cache<Object, Integer> cache = manager.createCache(
                name, new MutableConfiguration<Object, Integer>().setTypes(Object.class, Integer.class));
        cache.put(other, 1);
        assertThat(cache.get(one)).isEqualTo(1);
        assertThat(cache.getAndPut(one, 2)).isEqualTo(1);
        assertThat(cache.get(other)).isEqualTo(2);
        assertThat(cache).extracting(Cache.Entry::getKey).containsExactly(one);
        assertThat(cache.remove(other)).isTrue();
        assertThat(cache.containsKey(one)).isFalse();
    }

    @Test
    void aDeclaredTypeIsKept() {
        Cache<java.sql.Date, Integer> cache = manager.createCache(
                name, new MutableConfiguration<java.sql.Date, Integer>().setTypes(java.sql.Date.class, Integer.class));
        cache.put(new java.sql.Date(5), 1);
        assertThat(cache.iterator().next().getKey()).isInstanceOf(java.sql.Date.class);
    }
}
