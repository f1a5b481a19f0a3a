package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.annotations.EqualsKeyGenerator;
import io.concordcache.annotations.MethodKey;
import io.concordcache.jcache.ConcordCachingProvider;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Beans that inherit a method with the default cache name have separate entries. */
@Tag("slow")
class InheritedMethodsTest {
    private static final String FIND = "io.concordcache.annotations.cdi.InheritedMethodsTest$Repository.find(long)";
    private static final Map<String, String> ROWS = new ConcurrentHashMap<>();
    private static final AtomicInteger CALLS = new AtomicInteger();

    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    public abstract static class Repository {
        protected abstract String table();

        private String read(long id) {
            CALLS.incrementAndGet();
            return ROWS.getOrDefault(table() + id, table() + " " + id);
        }

        @CacheResult
        public String find(long id) {
            return read(id);
        }

        @CacheResult(cacheKeyGenerator = EqualsKeyGenerator.class)
        public String findByGenerator(long id) {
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
            ROWS.put(table() + id, "deleted");
        }

        @CachePut(cacheName = FIND)
        public void save(long id, @CacheValue String row) {
            ROWS.put(table() + id, row);
        }
    }

    @ApplicationScoped
    public static class Orders extends Repository {
        @Override
        protected String table() {
            return "order";
        }
    }

    @ApplicationScoped
    public static class Users extends Repository {
        @Override
        protected String table() {
            return "user";
        }
    }

    @BeforeEach
    void openManager() {
        Managers.use(provider.getCacheManager(URI.create("concord:local?cluster.name=inherited"), null));
        ROWS.clear();
        CALLS.set(0);
    }

    @AfterEach
    void closeManager() {
        provider.close();
    }

    @ParameterizedTest
    @EnumSource
    void eachBeanHitsItsOwnResultsAndChangesReachThem(Container container) {
        try (SeContainer started = container.start(Managers.class, Orders.class, Users.class)) {
            Orders orders = started.select(Orders.class).get();
            Users users = started.select(Users.class).get();
            for (int round = 0; round < 2; round++) {
                assertThat(List.of(orders.find(7), users.find(7))).containsExactly("order 7", "user 7");
                assertThat(List.of(orders.findByGenerator(7), users.findByGenerator(7)))
                        .containsExactly("order 7", "user 7");
                assertThatThrownBy(() -> orders.require(7)).hasMessage("order 7");
                assertThatThrownBy(() -> users.require(7)).hasMessage("user 7");
                assertThat(orders.shared(7)).isEqualTo(users.shared(7));
            }
            assertThat(CALLS).hasValue(7);

            users.save(7, "anna");
            assertThat(List.of(orders.find(7), users.find(7))).containsExactly("order 7", "anna");
            orders.delete(7);
            assertThat(List.of(orders.find(7), users.find(7))).containsExactly("deleted", "anna");
        }
    }

    /** Direct calls and instances of 0.7.0 use that key. */
    @Test
    void theOnlyBeanOfAMethodKeepsThePlainKey() {
        try (SeContainer started = Container.WELD.start(Managers.class, Users.class)) {
            Users users = started.select(Users.class).get();
            users.save(7, "anna");
            assertThat(users.find(7)).isEqualTo("anna");
            assertThat(CALLS).hasValue(0);
            assertThat(Managers.current().getCache(FIND).remove(MethodKey.of(7L)))
                    .isTrue();
        }
    }
}
