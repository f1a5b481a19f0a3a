package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.io.Serializable;
import java.net.URI;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;

/**
 * Typical application records, few of which are {@code Serializable}. The store listens on a port, so its class filter
 * is active.
 */
class RecordsTest {
    private static final ConcordCachingProvider PROVIDER = new ConcordCachingProvider();
    private static Cache<Object, Object> cache;

    record Item(String name, LocalDateTime since) {}

    record Cart(String owner, List<Item> items, Optional<Item> last) {}

    record Answer<T>(T content, int status) {}

    /** Has components of concrete collection classes, which allow no substitute. */
    record Exact(LinkedList<Integer> list, TreeSet<String> set, java.sql.Date day) {}

    static class Order implements Serializable {
        final Item first = item();
        final Item[] all = {item()};
    }

    private static Item item() {
        return new Item("tea", LocalDateTime.of(2026, 1, 2, 3, 4));
    }

    private static Cart cart(List<Item> items) {
        return new Cart("anna", items, Optional.of(item()));
    }

    private static Exact exact() {
        return new Exact(new LinkedList<>(List.of(1)), new TreeSet<>(List.of("a", "b")), new java.sql.Date(5));
    }

    @BeforeAll
    static void start() throws IOException {
        int port = FreePorts.port();
        cache = PROVIDER.getCacheManager(
                        URI.create("concord:local?cluster.name=records&listen=127.0.0.1:" + port), null)
                .createCache("records", new MutableConfiguration<>());
    }

    @AfterAll
    static void end() {
        PROVIDER.close();
    }

    @BeforeEach
    void clear() {
        cache.clear();
    }

    static Stream<Object> values() {
        return Stream.of(
                item(),
                List.of(item(), item()),
                new HashMap<>(Map.of("a", item())),
                Optional.of(item()),
                new PageImpl<>(List.of(item()), PageRequest.of(0, 1), 1),
                cart(List.of(item())),
                new Cart("nobody", List.of(), Optional.empty()),
                new Answer<>(cart(List.of(item())), 200),
                new Answer<>(null, 404),
                new Answer<>(new Date(5), 200),
                exact());
    }

    @ParameterizedTest
    @MethodSource("values")
    void areStoredWhereverTheyAre(Object value) {
        cache.put("value", value);
        assertThat(cache.get("value")).isEqualTo(value);
    }

    @Test
    void areStoredInFields() {
        cache.put("order", new Order());
        Order read = (Order) cache.get("order");
        assertThat(read.first).isEqualTo(item());
        assertThat(read.all).containsExactly(item());
    }

    /** As Spring builds keys from method parameters. */
    @Test
    void arePartsOfKeys() {
        cache.put(new SimpleKey(cart(List.of(item())), 1), "cart");
        assertThat(cache.get(new SimpleKey(cart(new ArrayList<>(List.of(item()))), 1)))
                .isEqualTo("cart");
        cache.put(List.of(exact()), "exact");
        assertThat(cache.get(new ArrayList<>(List.of(exact())))).isEqualTo("exact");
        assertThat(cache)
                .extracting(Cache.Entry::getKey)
                .containsExactlyInAnyOrder(new SimpleKey(cart(List.of(item())), 1), List.of(exact()));
    }
}
