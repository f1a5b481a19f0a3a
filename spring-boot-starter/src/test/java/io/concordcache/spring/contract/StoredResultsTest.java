package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.ConcordCacheManager;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Proxy;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.data.jpa.domain.AbstractAuditable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** A hit equals the miss, or the method runs uncached. Direct calls accept more. */
@Timeout(120)
@Tag("slow")
class StoredResultsTest {
    static class Customer extends AbstractAuditable<Object, Long> implements Serializable {
        Customer(long id, Object creator) {
            setId(id);
            setCreatedBy(creator);
            setCreatedDate(LocalDateTime.of(2026, 1, 1, 0, 0));
        }
    }

    static class Identified {
        Identified(int unused) {}
    }

    static class Unreadable extends Identified implements Serializable {
        Unreadable() {
            super(1);
        }
    }

    static class Search implements Serializable {
        final Set<String> columns;

        Search(String... columns) {
            this.columns = new LinkedHashSet<>(List.of(columns));
        }
    }

    static class Report {
        List<Map<String, Object>> rows;
    }

    static class Methods {
        @Cacheable(cacheNames = "objects", key = "#p0")
        public Object get(String key, Supplier<Object> body) {
            return body.get();
        }

        @Cacheable(cacheNames = "objects", key = "#p0", sync = true)
        public Object getOnce(String key, Supplier<Object> body) {
            return body.get();
        }

        @Cacheable(cacheNames = "objects", key = "#p0")
        public Mono<Object> getLater(String key, Supplier<Object> body) {
            return Mono.fromSupplier(body);
        }

        @Cacheable(cacheNames = "objects", key = "#p0", sync = true)
        public CompletableFuture<Object> getOnceLater(String key, Supplier<Object> body) {
            return CompletableFuture.supplyAsync(body);
        }

        @CacheResult(cacheName = "objects")
        public Object getStandard(@CacheKey String key, Supplier<Object> body) {
            return body.get();
        }

        @Cacheable(cacheNames = "refreshed", key = "#p0")
        public Object getRefreshed(String key, Supplier<Object> body) {
            return body.get();
        }

        @Cacheable(cacheNames = "warned", key = "#p0")
        public Object getWarned(String key, Object value) {
            return value;
        }

        @CachePut(cacheNames = "objects", key = "#p0")
        public Object put(String key, Object value) {
            return value;
        }

        @CachePut(cacheNames = "objects", key = "#p0")
        public Mono<Object> putLater(String key, Object value) {
            return Mono.just(value);
        }

        @javax.cache.annotation.CachePut(cacheName = "objects")
        public void putStandard(@CacheKey String key, @CacheValue Object value) {}
    }

    /** The default class filter rejects it. */
    private static Object rejected() {
        return new javax.management.BadAttributeValueExpException("rejected");
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Results {
        static final String[] SETTINGS = {
            "concord.limits.value=64KB",
            "concord.caches.reports.marshaller=json",
            "concord.caches.refreshed.refresh-after=50ms"
        };

        Application application;
        Methods methods;
        final List<Object> unstorable = new ArrayList<>(List.of(
                new Object(),
                List.of(Map.of("part", new Object())),
                new byte[100_000],
                new Unreadable(),
                new Customer(1, new Object()),
                List.of(Proxy.newProxyInstance(
                        Results.class.getClassLoader(),
                        new Class<?>[] {Supplier.class},
                        (proxy, method, arguments) -> method.invoke("projection", arguments)))));

        abstract List<String> properties() throws IOException;

        @BeforeAll
        void start() throws IOException {
            application = new Application(properties(), Methods.class);
            methods = application.bean(Methods.class);
            List.of("objects", "refreshed")
                    .forEach(
                            name -> application.bean(ConcordCacheManager.class).declareValueType(name, Customer.class));
        }

        @AfterAll
        void stop() throws IOException {
            application.close();
        }

        private List<BiFunction<String, Supplier<Object>, Object>> readers() {
            List<BiFunction<String, Supplier<Object>, Object>> plain = List.of(
                    methods::get,
                    methods::getOnce,
                    methods::getStandard,
                    (key, body) -> methods.getLater(key, body).block(),
                    (key, body) -> methods.getOnceLater(key, body).join());
            List<BiFunction<String, Supplier<Object>, Object>> all = new ArrayList<>(plain);
            plain.forEach(reader -> all.add((key, body) ->
                    application.bean(TransactionTemplate.class).execute(status -> reader.apply(key, body))));
            return all;
        }

        @Test
        void aHitHasTheInheritedFields() {
            Customer customer = new Customer(1, new Customer(2, "admin"));
            assertThat(readers()).allSatisfy(reader -> {
                String key = newKey();
                var _ = reader.apply(key, () -> customer);
                for (int i = 0; i < 4; i++) {
                    assertThat(reader.apply(key, () -> "miss"))
                            .isNotSameAs(customer)
                            .isEqualTo(customer)
                            .usingRecursiveComparison()
                            .isEqualTo(customer);
                }
            });
        }

        @Test
        void anUnstorableResultIsUncached() {
            assertThat(unstorable)
                    .allSatisfy(value -> assertThat(readers()).allSatisfy(reader -> {
                        String key = newKey();
                        AtomicInteger calls = new AtomicInteger();
                        assertThat(reader.apply(key, () -> {
                                    calls.incrementAndGet();
                                    return value;
                                }))
                                .isSameAs(value);
                        assertThat(calls).hasValue(1);
                        assertThat(reader.apply(key, () -> "miss")).isEqualTo("miss");
                    }));
        }

        @Test
        void concurrentCallersOfAnUnstorableResultAllGetIt() {
            for (Object value : unstorable) {
                String key = newKey();
                assertThat(Stream.generate(() -> Waits.inBackground(
                                        () -> Stream.generate(() -> methods.getOnce(key, () -> value))
                                                .limit(10)
                                                .toList()))
                                .limit(4)
                                .toList())
                        .allSatisfy(caller -> assertThat(Waits.result(caller)).allMatch(result -> result == value));
            }
        }

        @Test
        void anUnstorablePutRemovesTheOldValue() {
            List<BiConsumer<String, Object>> puts = List.of(
                    methods::put,
                    methods::putStandard,
                    (key, value) -> methods.putLater(key, value).block(),
                    (key, value) ->
                            application.bean(TransactionTemplate.class).execute(status -> methods.put(key, value)));
            assertThat(unstorable)
                    .allSatisfy(value -> assertThat(puts).allSatisfy(put -> {
                        String key = newKey();
                        put.accept(key, "old");
                        assertThat(methods.get(key, () -> "miss")).isEqualTo("old");
                        put.accept(key, value);
                        assertThat(methods.get(key, () -> "miss")).isEqualTo("miss");
                    }));
        }

        @Test
        void anUnstorableRefreshRemovesTheOldValue() {
            for (Object value : unstorable) {
                String key = newKey();
                methods.getRefreshed(key, () -> "old");
                Waits.eventually(
                        () -> assertThat(methods.getRefreshed(key, () -> value)).isSameAs(value));
                assertThat(application.cache("refreshed").get(key)).isNull();
            }
        }

        @Test
        void thereIsOneWarning() {
            try (StarterWarnings log = new StarterWarnings("io.concordcache.transactions")) {
                unstorable.forEach(value -> methods.getWarned(newKey(), value));
                assertThat(log.all())
                        .singleElement()
                        .asString()
                        .contains("'warned'", "java.io.Serializable", "concord.caches.warned.marshaller=json");
            }
        }

        @Test
        void directCallsAcceptEachOrderOfAKey() {
            Cache cache = application.cache("searches");
            cache.put(new Search("color", "size"), "by color");
            assertThat(cache.get(new Search("size", "color"), () -> "by size")).isEqualTo("by size");
            assertThat(cache.get(new Search("size", "color"), String.class)).isEqualTo("by size");
            assertThat((Iterable<?>) cache.getNativeCache()).hasSize(2);
            cache.evict(new Search("size", "color"));
            assertThat(cache.get(new Search("size", "color"))).isNull();
            assertThat(cache.get(new Search("color", "size"), String.class)).isEqualTo("by color");
        }

        @Test
        void directCallsAcceptJsonWithRows() {
            Report report = new Report();
            report.rows = new JdbcTemplate(application.bean(DataSource.class))
                    .queryForList("select 'tea' as name, cast(1 as bigint) as id, 2.50 as price");
            application.bean(ConcordCacheManager.class).declareValueType("reports", Report.class);
            application.cache("reports").put("key", report);
            assertThat(application
                            .cache("reports")
                            .get("key", Report.class)
                            .rows
                            .get(0)
                            .get("name"))
                    .isEqualTo("tea");
        }

        @Test
        void directPutsAcceptALossAndReportARejection() {
            String key = newKey();
            Customer customer = new Customer(1, new Object());
            methods.put(key, "old");
            application.cache("objects").put(key, customer);
            assertThat(application.cache("objects").get(key, Customer.class)).isEqualTo(customer);
            assertThatThrownBy(() -> application.cache("objects").put(key, new Object()))
                    .isInstanceOf(CacheRejectedException.class);
        }
    }

    @Nested
    class OnASingleNode extends Results {
        @Override
        List<String> properties() {
            return List.of(SETTINGS);
        }
    }

    @Nested
    class OnAClient extends Results {
        private Cluster cluster;

        @Override
        List<String> properties() throws IOException {
            unstorable.add(rejected());
            cluster = new Cluster(1);
            return cluster.start(0).awaitServing().asClient(SETTINGS);
        }

        @AfterAll
        @Override
        void stop() throws IOException {
            super.stop();
            cluster.close();
        }
    }

    @Test
    void aSettingAsksForFailures() {
        Map.of(
                        "concord.annotations.on-unavailable=fail",
                        new Object(),
                        "concord.serialization.single-node=reject",
                        rejected())
                .forEach((setting, value) -> {
                    try (Application application = new Application(List.of(setting), Methods.class)) {
                        Methods methods = application.bean(Methods.class);
                        assertThatThrownBy(() -> methods.get("key", () -> value))
                                .isInstanceOf(CacheRejectedException.class);
                        assertThatThrownBy(() -> methods.put("key", value)).isInstanceOf(CacheRejectedException.class);
                    }
                });
    }

    @Test
    void anErrorHandlerReceivesTheFailures() {
        try (Application application = new Application(List.of(), Methods.class, RecordingErrorHandler.class)) {
            Methods methods = application.bean(Methods.class);
            methods.get("key", Object::new);
            methods.getStandard("key", Object::new);
            methods.put("key", new Object());
            assertThat(application.bean(RecordingErrorHandler.class).operations("key"))
                    .containsExactly("put", "put", "put");
        }
    }
}
