package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;

/** Beans that have the same {@code @CacheResult} method with the default cache name have separate entries. */
@Timeout(60)
@Tag("slow")
class SeveralBeansTest {
    private static final String FIND = "io.concordcache.spring.SeveralBeansTest$Repository.find(long)";
    private static final Map<String, String> ROWS = new ConcurrentHashMap<>();
    private static final AtomicInteger CALLS = new AtomicInteger();

    static class Repository {
        private final String table;

        Repository(String table) {
            this.table = table;
        }

        private String read(long id) {
            CALLS.incrementAndGet();
            return ROWS.getOrDefault(table + id, table + " " + id);
        }

        @CacheResult
        public String find(long id) {
            return read(id);
        }

        @CacheResult(exceptionCacheName = "failures")
        public String require(long id) {
            throw new IllegalArgumentException(read(id));
        }

        @CacheResult(cacheName = "on-purpose")
        public String shared(long id) {
            return read(id);
        }

        @CacheRemove(cacheName = FIND)
        public void delete(long id) {
            ROWS.put(table + id, "deleted");
        }

        @CachePut(cacheName = FIND)
        public void save(long id, @CacheValue String row) {
            ROWS.put(table + id, row);
        }
    }

    static class Users extends Repository {
        Users() {
            super("user");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Application {}

    private final ApplicationContextRunner users =
            Boot.with().withUserConfiguration(Application.class).withBean("users", Users.class, Users::new);

    @BeforeEach
    void reset() {
        ROWS.clear();
        CALLS.set(0);
    }

    @Test
    void eachBeanHitsItsOwnResultsAndChangesReachThem() {
        users.withBean("orders", Repository.class, () -> new Repository("order"))
                .withBean("items", Repository.class, () -> new Repository("item"), bean -> bean.setLazyInit(true))
                .run(context -> {
                    for (int round = 0; round < 2; round++) {
                        for (String table : List.of("user", "order", "item")) {
                            Repository bean = context.getBean(table + "s", Repository.class);
                            assertThat(bean.find(7)).isEqualTo(table + " 7");
                            assertThatThrownBy(() -> bean.require(7)).hasMessage(table + " 7");
                            assertThat(bean.shared(7)).isEqualTo("user 7");
                        }
                    }
                    assertThat(CALLS).hasValue(7);

                    Repository first = context.getBean("users", Repository.class);
                    Repository second = context.getBean("orders", Repository.class);
                    first.save(7, "anna");
                    assertThat(List.of(first.find(7), second.find(7))).containsExactly("anna", "order 7");
                    second.delete(7);
                    assertThat(List.of(first.find(7), second.find(7))).containsExactly("anna", "deleted");
                });
    }

    /** Direct calls and instances of 0.7.0 use that key. */
    @Test
    void theOnlyBeanOfAMethodKeepsThePlainKey() {
        users.run(context -> {
            context.getBean(Users.class).save(7, "anna");
            assertThat(context.getBean(Users.class).find(7)).isEqualTo("anna");
            assertThat(CALLS).hasValue(0);
            Cache<Long, String> cache = context.getBean(CacheManager.class).getCache(FIND);
            assertThat(cache.remove(7L)).isTrue();
        });
    }
}
