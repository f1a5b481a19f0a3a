package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.member.FreePorts;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.grid.jcache.Bucket4jJCache;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheResult;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.SliceImpl;
import org.springframework.data.domain.Sort;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.oauth2.core.OAuth2AccessToken;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.OidcUserInfo;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.oauth2.core.user.DefaultOAuth2User;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Typical usage patterns with Spring, taken from reports by users of other caches. */
@Timeout(120)
class SpringUseTest {
    private static final ConcordCachingProvider PROVIDER = new ConcordCachingProvider();

    @AfterAll
    static void close() {
        PROVIDER.close();
    }

    private static CacheManager manager(String name) {
        return PROVIDER.getCacheManager(URI.create("concord:local?cluster.name=" + name), null);
    }

    private static CacheManager member(String name) throws IOException {
        int port = FreePorts.port();
        return manager(name + "&listen=127.0.0.1:" + port);
    }

    private static Cache<Object, Object> cache(CacheManager manager, String name) {
        manager.destroyCache(name);
        return manager.createCache(name, new MutableConfiguration<>());
    }

    static class Sold extends RuntimeException {
        private static final long serialVersionUID = 1;

        Sold(String message) {
            super(message);
        }
    }

    static class Sums {
        int asked;

        @Cacheable("sums")
        public int sum(int... numbers) {
            asked++;
            return Arrays.stream(numbers).sum();
        }

        @CacheEvict("sums")
        public void forget(int... numbers) {}

        @Cacheable("sums")
        public int length(String first, String... others) {
            asked++;
            return others.length;
        }

        @Cacheable(cacheNames = "sums", cacheManager = "local")
        public int here(Object key) {
            asked++;
            return 1;
        }

        @Cacheable(cacheNames = "sums", key = "{#root.targetClass, #root.methodName, #key}")
        public int withMethod(String key) {
            asked++;
            return 1;
        }

        @CacheResult(cacheName = "sums", exceptionCacheName = "failures")
        public int standard(String key) {
            asked++;
            throw new Sold(key);
        }

        public int asked() {
            return asked;
        }
    }

    @EnableCaching
    static class Several {
        @Bean(destroyMethod = "close")
        CacheManager caches() {
            CacheManager manager = manager("several");
            manager.createCache("sums", new MutableConfiguration<>());
            manager.createCache("failures", new MutableConfiguration<>());
            return manager;
        }

        @Bean
        @Primary
        JCacheCacheManager shared(CacheManager caches) {
            return new JCacheCacheManager(caches);
        }

        @Bean
        ConcurrentMapCacheManager local() {
            return new ConcurrentMapCacheManager();
        }

        @Bean
        Sums sums() {
            return new Sums();
        }
    }

    @Test
    void severalManagersAndArraysAsParameters() {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(Several.class)) {
            Sums sums = context.getBean(Sums.class);
            assertThat(sums.sum(1, 2)).isEqualTo(3);
            assertThat(sums.sum(1, 2)).isEqualTo(3);
            assertThat(sums.asked()).isEqualTo(1);
            assertThat(sums.sum()).isEqualTo(0);
            assertThat(sums.sum()).isEqualTo(0);
            assertThat(sums.asked()).isEqualTo(2);
            sums.forget(1, 2);
            assertThat(sums.sum(1, 2)).isEqualTo(3);
            assertThat(sums.asked()).isEqualTo(3);
            assertThat(sums.length("a", "b", "c")).isEqualTo(2);
            assertThat(sums.length("a", "b", "c")).isEqualTo(2);
            assertThat(sums.asked()).isEqualTo(4);
            assertThat(sums.here(new Object())).isEqualTo(1);
            assertThat(sums.withMethod("a") + sums.withMethod("a")).isEqualTo(2);
            assertThat(sums.asked()).isEqualTo(6);
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> sums.standard("x"))
                        .isInstanceOf(Sold.class)
                        .hasMessage("x");
            }
            assertThat(sums.asked()).isEqualTo(7);
        }
    }

    /** A transaction manager without resources, which only runs synchronizations. */
    private static final class Transactions extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1;

        @Override
        protected Object doGetTransaction() {
            return "transaction";
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @Test
    void transactionsThatRollBack() {
        CacheManager manager = manager("transactions");
        manager.createCache("a", new MutableConfiguration<>());
        JCacheCacheManager caches = new JCacheCacheManager(manager);
        caches.afterPropertiesSet();
        var cache = new TransactionAwareCacheManagerProxy(caches).getCache("a");
        assertThat(cache).isNotNull();
        TransactionTemplate transaction = new TransactionTemplate(new Transactions());
        transaction.executeWithoutResult(status -> {
            cache.put("k", 1);
            assertThat(cache.get("k")).isNull();
            status.setRollbackOnly();
        });
        assertThat(cache.get("k")).isNull();
        transaction.executeWithoutResult(status -> cache.put("k", 1));
        assertThat(cache.get("k", Integer.class)).isEqualTo(1);
        transaction.executeWithoutResult(status -> {
            cache.evict("k");
            status.setRollbackOnly();
        });
        assertThat(cache.get("k", Integer.class)).isEqualTo(1);
        transaction.executeWithoutResult(status -> cache.clear());
        assertThat(cache.get("k")).isNull();
        assertThat(cache.putIfAbsent("k", 2)).isNull();
        assertThat(cache.evictIfPresent("k")).isTrue();
        assertThat(cache.invalidate()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void springValues(boolean listens) throws IOException {
        CacheManager manager = listens ? member("values-listens") : manager("values");
        Cache<Object, Object> cache = cache(manager, "values");
        var user = User.withUsername("anna").password("x").roles("A", "B").build();
        OidcIdToken id = new OidcIdToken(
                "token",
                Instant.now(),
                Instant.now().plusSeconds(5),
                Map.of("sub", "anna", "iss", URI.create("http://127.0.0.1/").toURL()));
        HttpHeaders headers = new HttpHeaders();
        headers.setContentType(MediaType.APPLICATION_JSON);
        List<Object> all = List.of(
                user,
                new UsernamePasswordAuthenticationToken(user, "secret", user.getAuthorities()),
                new SecurityContextImpl(new UsernamePasswordAuthenticationToken("anna", "secret")),
                new DefaultOAuth2User(AuthorityUtils.createAuthorityList("A"), Map.of("id", "anna"), "id"),
                id,
                new OidcUserInfo(Map.of("sub", "anna")),
                new DefaultOidcUser(AuthorityUtils.createAuthorityList("A"), id),
                new OAuth2AccessToken(
                        OAuth2AccessToken.TokenType.BEARER,
                        "t",
                        Instant.now(),
                        Instant.now().plusSeconds(5),
                        Set.of("a")),
                headers,
                MediaType.APPLICATION_JSON,
                HttpStatus.OK,
                new PageImpl<>(List.of("a")),
                new PageImpl<>(List.of("a"), Pageable.unpaged(Sort.by("a")), 1),
                new SliceImpl<>(List.of("a"), PageRequest.of(0, 1), true),
                Sort.unsorted(),
                Pageable.unpaged());
        for (Object each : all) {
            cache.put("k", each);
            assertThat(cache.get("k")).isEqualTo(each);
            if (each instanceof DefaultOidcUser) {
                assertThatThrownBy(() -> cache.put(each, "v")).hasMessageContaining("equals method of java.net.URL");
            } else {
                cache.put(each, "v");
                assertThat(cache.get(each)).isEqualTo("v");
            }
        }
    }

    @Test
    void tokenBuckets() throws Exception {
        Cache<String, byte[]> cache = manager("buckets")
                .createCache(
                        "buckets", new MutableConfiguration<String, byte[]>().setTypes(String.class, byte[].class));
        ProxyManager<String> buckets =
                Bucket4jJCache.entryProcessorBasedBuilder(cache).build();
        BucketConfiguration limit = BucketConfiguration.builder()
                .addLimit(each -> each.capacity(50).refillIntervally(1, Duration.ofDays(1)))
                .build();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Future<Integer>> consumed = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                consumed.add(threads.submit(() -> {
                    int count = 0;
                    for (int j = 0; j < 25; j++) {
                        count += buckets.getProxy("anna", () -> limit).tryConsume(1) ? 1 : 0;
                    }
                    return count;
                }));
            }
            int all = 0;
            for (Future<Integer> each : consumed) {
                all += each.get();
            }
            assertThat(all).isEqualTo(50);
        } finally {
            threads.shutdown();
        }
    }
}
