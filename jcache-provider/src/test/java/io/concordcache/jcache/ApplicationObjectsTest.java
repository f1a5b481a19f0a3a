package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.StoreRole;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.cache.interceptor.SimpleKey;

/** Application objects as keys and values, on a single node, a member of three and a client. */
@Timeout(60)
@Tag("slow")
class ApplicationObjectsTest {
    private static final String JSON = "&caches.json-*.marshaller=json";
    private static final AtomicInteger COUNTER = new AtomicInteger();
    private static final ConcordCachingProvider PROVIDER = new ConcordCachingProvider();
    private static List<CacheManager> managers;
    private static CacheManager otherMember;

    @BeforeAll
    static void start() throws IOException {
        List<String> addresses = FreePorts.addresses(3);
        List<CacheManager> members = RolesFixture.startMembers(PROVIDER, addresses, JSON);
        otherMember = members.get(1);
        managers = List.of(
                single("objects&serialization.single-node=reject" + JSON),
                members.get(0),
                PROVIDER.getCacheManager(
                        URI.create("concord://" + String.join(",", addresses) + "?operation-timeout=5s" + JSON), null));
    }

    @AfterAll
    static void stop() {
        PROVIDER.close();
    }

    private static CacheManager single(String nameAndSettings) {
        return PROVIDER.getCacheManager(URI.create("concord:local?cluster.name=" + nameAndSettings), null);
    }

    private static Cache<Object, Object> cache(CacheManager manager) {
        return manager.createCache(
                "cache-" + COUNTER.incrementAndGet(), new MutableConfiguration<>().setStatisticsEnabled(true));
    }

    private static Cache<Object, Object> cache(StoreRole role) {
        return cache(managers.get(role.ordinal()));
    }

    private static Cache<Object, Object> elsewhere(StoreRole role, Cache<Object, Object> cache) {
        return role == StoreRole.SINGLE_NODE ? cache : otherMember.getCache(cache.getName());
    }

    private static long nearHits(Cache<?, ?> cache) {
        return cache.unwrap(ConcordCache.class).nearCacheStatistics().hits();
    }

    static class TenantScoped {
        String tenant;
    }

    static final class Account extends TenantScoped implements Serializable {
        long number;

        Account(String tenant, long number) {
            this.tenant = tenant;
            this.number = number;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Account that && Objects.equals(tenant, that.tenant) && number == that.number;
        }

        @Override
        public int hashCode() {
            return Objects.hash(tenant, number);
        }
    }

    @ParameterizedTest
    @BasicRoles
    void twoTenantsNeverShareAnEntry(StoreRole role) {
        Cache<Object, Object> cache = cache(role);
        SimpleKey ofNobody = new SimpleKey("eu", new Account(null, 7));
        cache.put(ofNobody, "public");
        assertThat(cache.get(ofNobody)).isEqualTo("public");
        SimpleKey ofTenant = new SimpleKey("eu", new Account("acme", 7));
        for (Runnable use : List.<Runnable>of(
                () -> cache.get(ofTenant),
                () -> cache.put(ofTenant, "secret"),
                () -> cache.getAll(Set.of(ofTenant)),
                () -> cache.containsKey(ofTenant),
                () -> cache.remove(ofTenant))) {
            assertThatThrownBy(use::run)
                    .isInstanceOf(CacheRejectedException.class)
                    .hasMessageContainingAll("field tenant", "TenantScoped does not implement java.io.Serializable");
        }
        assertThat(cache.get(ofNobody)).isEqualTo("public");
    }

    @ParameterizedTest
    @BasicRoles
    void aKeyThatIsChangedAfterUseCorruptsNothing(StoreRole role) {
        Cache<Object, Object> cache = cache(role);
        Account key = new Account(null, 1);
        cache.put(key, "one");
        cache.put(new Account(null, 2), "two");
        assertThat(cache.get(key)).isEqualTo("one");
        key.number = 2;
        assertThat(cache.get(key)).isEqualTo("two");
        assertThat(cache.get(new Account(null, 1))).isEqualTo("one");
        assertThat(nearHits(cache)).isEqualTo(1);
    }

    @ParameterizedTest
    @BasicRoles
    void compositeKeysHitTheNearCacheAndSeeEachWrite(StoreRole role) {
        Cache<Object, Object> cache = cache(role);
        Cache<Object, Object> writer = elsewhere(role, cache);
        for (Object key : List.of(new SimpleKey("eu", 7L), new SimpleKey(List.of(1, 2), 5000L, 5000L))) {
            for (String value : List.of("first", "second")) {
                writer.put(key, value);
                Object read = cache.get(key);
                assertThat(read).isEqualTo(value);
                IntStream.range(0, 4).forEach(i -> assertThat(cache.get(key)).isSameAs(read));
            }
            writer.remove(key);
            assertThat(cache.get(key)).isNull();
        }
    }

    record Line(String item, BigDecimal price) {}

    record Order(LocalDate date, List<Line> lines) {}

    static final class Cart implements Serializable {
        List<Line> lines = new ArrayList<>();
    }

    @ParameterizedTest
    @BasicRoles
    void immutableValuesAreSharedAndOthersCopied(StoreRole role) {
        Cache<Object, Object> cache = cache(role);
        Line line = new Line("tea", BigDecimal.TEN);
        for (List<Line> lines : List.of(List.of(line), ImmutableList.of(line, line))) {
            cache.put(1, new Order(LocalDate.EPOCH, lines));
            assertThat(cache.get(1)).isSameAs(cache.get(1)).isEqualTo(new Order(LocalDate.EPOCH, lines));
        }
        Cart cart = new Cart();
        cart.lines.add(line);
        cache.put(2, cart);
        long before = nearHits(cache);
        for (int i = 0; i < 5; i++) {
            Cart read = (Cart) (i == 3 ? cache.getAll(Set.of(2)).get(2) : cache.get(2));
            assertThat(read.lines).containsExactly(line);
            read.lines.clear();
        }
        assertThat(nearHits(cache) - before).isEqualTo(4);
        elsewhere(role, cache).put(2, new Cart());
        assertThat(((Cart) cache.get(2)).lines).isEmpty();
    }

    @ParameterizedTest
    @BasicRoles
    void ordinaryDataPassesByDefault(StoreRole role) {
        Cache<Object, Object> cache = cache(role);
        assertThat(OrdinaryData.values()).allSatisfy(value -> {
            cache.put("k", value);
            assertThat(List.of(
                            cache.get("k"),
                            cache.get("k"),
                            elsewhere(role, cache).get("k")))
                    .containsOnly(value);
        });
    }

    /** Has side effects during deserialization. */
    static final class Active implements Serializable {
        static int reads;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            reads++;
        }
    }

    record Declarations(List<Active> active) {}

    @ParameterizedTest
    @BasicRoles
    void allNodesRejectAClassUntilItIsDeclared(StoreRole role) {
        Cache<Object, Object> cache = cache(role);
        assertThatThrownBy(() -> cache.put("k", List.of(new Active())))
                .isInstanceOf(CacheRejectedException.class)
                .hasMessageContaining("Active is not allowed");
        cache.getCacheManager()
                .unwrap(ConcordCacheManager.class)
                .declareValueType(cache.getName(), Declarations.class.getRecordComponents()[0].getGenericType());
        cache.put("k", List.of(new Active()));
        assertThat((List<?>) cache.get("k")).hasOnlyElementsOfType(Active.class);
    }

    @Test
    void aSingleNodeWarnsOnceOfWhatAClusterWouldRefuse() {
        Cache<Object, Object> cache = cache(single("warning"));
        try (LogLines log = new LogLines("io.concordcache.raft.marshal")) {
            OrdinaryData.values().forEach(value -> cache.put("k", value));
            cache.put("k", new Active());
            cache.put("k", List.of(new Active()));
            assertThat((List<?>) cache.get("k")).hasOnlyElementsOfType(Active.class);
            assertThat(log.all())
                    .singleElement()
                    .asString()
                    .contains("would refuse", Active.class.getName(), "serialization.single-node=reject");
        }
    }

    static final class Node implements Serializable {
        final Set<Node> links = new HashSet<>();
    }

    private static Node manyToMany(int posts, int tags) {
        List<Node> allTags = IntStream.range(0, tags).mapToObj(i -> new Node()).toList();
        for (int i = 0; i < posts; i++) {
            Node post = new Node();
            post.links.addAll(allTags);
            allTags.forEach(tag -> tag.links.add(post));
        }
        return allTags.get(0);
    }

    @ParameterizedTest
    @BasicRoles
    void fiftyPostsAndThirtyTagsAreStored(StoreRole role) {
        Cache<Object, Object> cache = cache(role);
        cache.put("k", manyToMany(50, 30));
        for (Cache<Object, Object> reader : List.of(cache, cache, elsewhere(role, cache))) {
            Node tag = (Node) reader.get("k");
            assertThat(tag.links).hasSize(50).allMatch(post -> post.links.size() == 30 && post.links.contains(tag));
        }
    }

    @Test
    void theDepthIsASetting() {
        Cache<Object, Object> cache = cache(single("shallow&serialization.max-depth=50"));
        assertThatThrownBy(() -> cache.put("k", manyToMany(50, 30)))
                .isInstanceOf(CacheRejectedException.class)
                .hasMessageContainingAll("nesting than the 50", "serialization.max-depth");
    }

    static final class Invoice {
        private String number;
    }

    @ParameterizedTest
    @BasicRoles
    void classesThatAreNotSerializableAreStoredAsJson(StoreRole role) {
        Invoice invoice = new Invoice();
        invoice.number = "17";
        Cache<String, List<Invoice>> cache = managers.get(role.ordinal())
                .createCache("json-" + role, new MutableConfiguration<String, List<Invoice>>() {});
        cache.put("k", List.of(invoice));
        cache.get("k").get(0).number = "changed";
        assertThat(cache.get("k").get(0).number).isEqualTo("17");
    }

    @Test
    void nothingIsServedInAnOutageAndEverythingAfterARestart(@TempDir Path directory) throws IOException {
        String address = FreePorts.address();
        URI server = URI.create("concord:local?durability=disk&members=" + address + "&directory=" + directory);
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            CacheManager first = provider.getCacheManager(server, null);
            CacheManager client =
                    provider.getCacheManager(URI.create("concord://" + address + "?operation-timeout=2s" + JSON), null);
            Cache<Object, Object> carts = cache(client);
            Cache<Object, Invoice> invoices =
                    client.createCache("json-invoices", new MutableConfiguration<Object, Invoice>() {});
            Cart cart = new Cart();
            cart.lines.add(new Line("tea", BigDecimal.TEN));
            Invoice invoice = new Invoice();
            invoice.number = "17";
            SimpleKey key = new SimpleKey("eu", 7L);
            carts.put(key, cart);
            invoices.put(key, invoice);
            ThrowingRunnable bothAreRead = () -> assertThat(List.of(carts.get(key), carts.get(key), invoices.get(key)))
                    .usingRecursiveComparison()
                    .isEqualTo(List.of(cart, cart, invoice));
            await().untilAsserted(bothAreRead);

            first.close();
            for (Cache<Object, ?> cache : List.of(carts, invoices)) {
                await().untilAsserted(() ->
                        assertThatThrownBy(() -> cache.get(key)).isInstanceOf(CacheUnavailableException.class));
            }

            provider.getCacheManager(server, null);
            await().atMost(Duration.ofSeconds(30))
                    .ignoreException(CacheUnavailableException.class)
                    .untilAsserted(bothAreRead);
        }
    }
}
