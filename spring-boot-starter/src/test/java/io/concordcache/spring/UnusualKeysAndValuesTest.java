package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.spring.contract.StarterWarnings;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An annotated method returns what it would without a cache. It is cached where that is safe, and warns once otherwise. */
@Timeout(60)
@Tag("slow")
class UnusualKeysAndValuesTest {
    /** Has no equals. */
    static final class Query implements Serializable {
        final Map<String, String> sort = new LinkedHashMap<>();
        transient String traceId;
        private transient String text;

        Query(String... columns) {
            List.of(columns).forEach(column -> sort.put(column, "asc"));
        }

        Query traced(String id) {
            traceId = id;
            return this;
        }

        @Override
        public String toString() {
            text = text == null ? String.join(",", sort.keySet()) : text;
            return text;
        }
    }

    record Product(long id, String name) {}

    /** Neither serializable nor declared. */
    static final class Opaque {}

    interface Service {
        Map<String, Object> row(Object key, Supplier<Map<String, Object>> body);

        Page<Product> page(Object key, Supplier<Page<Product>> body);

        @CachePut(cacheNames = "results", key = "#p0")
        default Map<String, Object> put(Object key, Map<String, Object> row) {
            return row;
        }

        @CacheEvict(cacheNames = "results", key = "#p0")
        default void evict(Object key) {}
    }

    static class Plain implements Service {
        @Override
        @Cacheable(cacheNames = "results", key = "#p0")
        public Map<String, Object> row(Object key, Supplier<Map<String, Object>> body) {
            return body.get();
        }

        @Override
        @Cacheable(cacheNames = "results", key = "#p0")
        public Page<Product> page(Object key, Supplier<Page<Product>> body) {
            return body.get();
        }
    }

    static class Synchronized implements Service {
        @Override
        @Cacheable(cacheNames = "results", key = "#p0", sync = true)
        public Map<String, Object> row(Object key, Supplier<Map<String, Object>> body) {
            return body.get();
        }

        @Override
        @Cacheable(cacheNames = "results", key = "#p0", sync = true)
        public Page<Product> page(Object key, Supplier<Page<Product>> body) {
            return body.get();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Application {}

    private static final Map<String, Object> OLD = Map.of("price", 1);
    private static final Map<String, Object> NEW = Map.of("price", 2);

    private final AtomicInteger calls = new AtomicInteger();

    private <T> Supplier<T> counted(T result) {
        return () -> {
            calls.incrementAndGet();
            return result;
        };
    }

    /** Returns the warnings about the cache. */
    private static List<String> run(Class<?> service, Consumer<Service> test) {
        List<String> warnings = new ArrayList<>();
        Boot.with()
                .withUserConfiguration(Application.class, service)
                .withPropertyValues(
                        "concord.caches.default.marshaller=json", "concord.serialization.single-node=reject")
                .run(context -> {
                    try (StarterWarnings log = new StarterWarnings("io.concordcache")) {
                        test.accept(context.getBean(Service.class));
                        log.all().stream()
                                .filter(line -> line.contains("results"))
                                .forEach(warnings::add);
                    }
                });
        return warnings;
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Synchronized.class})
    void aKeyWithAMemoizedTextIsCachedReplacedAndEvicted(Class<?> type) {
        assertThat(run(type, service -> {
                    Query logged = new Query("id");
                    assertThat(logged).hasToString("id");
                    service.row(logged, counted(OLD));
                    assertThat(service.row(new Query("id"), counted(OLD))).isEqualTo(OLD);
                    service.put(logged, NEW);
                    assertThat(service.row(logged, counted(NEW))).isEqualTo(NEW);
                    assertThat(calls).hasValue(1);
                    service.evict(logged);
                    assertThat(service.row(logged, counted(OLD))).isEqualTo(OLD);
                }))
                .isEmpty();
    }

    private void assertSecondKeyIsUncached(Class<?> type, Object safe, Object unsafe) {
        calls.set(0);
        assertThat(run(type, service -> {
                    for (int i = 0; i < 3; i++) {
                        assertThat(service.row(safe, counted(OLD))).isEqualTo(OLD);
                        assertThat(service.row(unsafe, counted(NEW))).isEqualTo(NEW);
                    }
                    assertThat(calls).hasValue(1 + 3);
                    assertThat(service.put(unsafe, NEW)).isEqualTo(NEW);
                    assertThat(service.row(safe, counted(OLD))).isEqualTo(OLD);
                    service.evict(unsafe);
                }))
                .singleElement()
                .asString()
                .contains("cannot be part of a key");
    }

    private static Collection<String> view(String... names) {
        return Collections.unmodifiableCollection(new LinkedHashSet<>(List.of(names)));
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Synchronized.class})
    void aKeyThatCouldShareAnEntryIsUncached(Class<?> type) {
        assertSecondKeyIsUncached(type, new Query("id", "name"), new Query("name", "id"));
        assertSecondKeyIsUncached(type, new Query("id"), new Query("id").traced("7f"));
        assertSecondKeyIsUncached(type, view("a", "b"), view("b", "a"));
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Synchronized.class})
    void aWriteWithARejectedKeyLeavesNoStaleEntry(Class<?> type) {
        run(type, service -> {
            service.row(new Query("id"), counted(OLD));
            service.evict(new Query("id").traced("7f"));
            assertThat(service.row(new Query("id"), counted(NEW))).isEqualTo(NEW);
            service.put(new Query("id").traced("80"), OLD);
            assertThat(service.row(new Query("id"), counted(OLD))).isEqualTo(OLD);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Synchronized.class})
    void rowsLongsAndPagesAreCached(Class<?> type) {
        Map<String, Object> row = new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:"))
                .queryForMap("select 'tea' as name, 1 as id");
        List<Product> products = List.of(new Product(1, "tea"));
        List<Page<Product>> pages =
                List.of(new PageImpl<>(products, PageRequest.of(2, 1, Sort.by("name")), 40), new PageImpl<>(products));
        assertThat(run(type, service -> {
                    for (int i = 0; i < 3; i++) {
                        assertThat(service.row("row", counted(row)).get("name")).isEqualTo("tea");
                        assertThat(service.row("long", counted(Map.of("id", 5L))))
                                .containsEntry("id", 5L);
                        for (Page<Product> page : pages) {
                            assertThat(service.page(page.getNumber(), counted(page)))
                                    .isEqualTo(page);
                        }
                    }
                    service.put("put", row);
                    assertThat(service.row("put", counted(row)).get("name")).isEqualTo("tea");
                    assertThat(calls).hasValue(4);
                }))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Synchronized.class})
    void aValueThatWouldChangeIsUncachedAndLeavesNoOldValue(Class<?> type) {
        Map<String, Object> opaque = Map.of("part", new Opaque());
        assertThat(run(type, service -> {
                    service.put("key", OLD);
                    assertThat(service.put("key", opaque)).isEqualTo(opaque);
                    assertThat(service.row("key", counted(opaque))).isEqualTo(opaque);
                    assertThat(service.row("key", counted(opaque))).isEqualTo(opaque);
                    assertThat(calls).hasValue(2);
                }))
                .singleElement()
                .asString()
                .contains("cannot be stored as JSON");
    }
}
