package io.concordcache.spring.transactions;

import io.concordcache.transactions.AnnotatedMethods;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheRemove;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@CacheConfig(cacheNames = "prices")
public class SpringMethods implements AnnotatedMethods {
    @Override
    @Cacheable(key = "#p0")
    public Object get(Object key, Supplier<Object> body) {
        return body.get();
    }

    @Override
    @Cacheable(key = "#p0", sync = true)
    public Object getOnce(Object key, Supplier<Object> body) {
        return body.get();
    }

    @Override
    @Cacheable(cacheNames = "refreshed", key = "#p0")
    public Object getRefreshed(Object key, Supplier<Object> body) {
        return body.get();
    }

    @Override
    @Cacheable(cacheNames = "refreshed", key = "#p0", sync = true)
    public Object getRefreshedOnce(Object key, Supplier<Object> body) {
        return body.get();
    }

    @Override
    @CachePut(key = "#p0")
    public Object put(Object key, Object value, Runnable body) {
        body.run();
        return value;
    }

    @Override
    @CacheEvict(key = "#p0")
    public void evict(Object key, Runnable body) {
        body.run();
    }

    @Override
    @CacheEvict(key = "#p0", beforeInvocation = true)
    public void evictEarly(Object key, Runnable body) {
        body.run();
    }

    @Override
    @CacheRemove(cacheName = "prices", noEvictFor = SecurityException.class)
    public void evictUnlessForbidden(@CacheKey Object key, Runnable body) {
        body.run();
    }

    @Override
    @CacheEvict(key = "#p0")
    public CompletableFuture<Object> evictLater(Object key, Supplier<CompletableFuture<Object>> body) {
        return body.get();
    }

    @Override
    @CacheEvict(allEntries = true)
    public void clear(Runnable body) {
        body.run();
    }

    @Override
    @Transactional
    @CachePut(key = "#p0")
    public Object transactionalPut(Object key, Object value, Runnable body) {
        body.run();
        return value;
    }

    @Override
    @Transactional
    @CacheEvict(key = "#p0")
    public void transactionalEvict(Object key, Runnable body) {
        body.run();
    }

    @Override
    @Transactional
    @CacheEvict(key = "#p0", beforeInvocation = true)
    public void transactionalEvictEarly(Object key, Runnable body) {
        body.run();
    }

    @Override
    @Transactional
    @CacheEvict(allEntries = true)
    public void transactionalClear(Runnable body) {
        body.run();
    }

    @Override
    @Transactional
    @CacheEvict(allEntries = true, beforeInvocation = true)
    public void transactionalClearEarly(Runnable body) {
        body.run();
    }

    @Override
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void newTransaction(Runnable body) {
        body.run();
    }

    @Override
    @Cacheable(key = "#p0", sync = true)
    public CompletableFuture<Object> getOnceLater(Object key, Supplier<CompletableFuture<Object>> body) {
        return body.get();
    }

    @Override
    public void setRollbackOnly() {
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    }

    @Override
    public void atCommit(Runnable action) {
        ObservedTransactionManager.atCommit(action);
    }

    @Transactional
    @CacheEvict(key = "#result[0]", condition = "#result != null")
    public List<String> evictByResult(String key, Runnable body) {
        body.run();
        return List.of(key);
    }

    @CacheEvict(key = "#result[0]")
    public List<String> save(List<String> entity, Runnable body) {
        body.run();
        return entity;
    }

    @Transactional
    @CachePut(key = "#p0", unless = "#result == null")
    public Object putUnlessNull(String key) {
        return null;
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    @CachePut(key = "#p0")
    public Object putInNewTransaction(String key, Object value) {
        return value;
    }

    @Transactional
    @Cacheable(key = "#p0")
    public Object transactionalGet(String key, Supplier<Object> body) {
        return body.get();
    }

    @Transactional(readOnly = true)
    public void readOnly(Runnable body) {
        body.run();
    }

    @Transactional(propagation = Propagation.NESTED)
    public void nested(Runnable body) {
        body.run();
    }

    @Transactional
    @CacheRemove(cacheName = "prices")
    public void removeByJsr107(@CacheKey String key, Runnable body) {
        body.run();
    }

    @CacheEvict(
            cacheNames = {"pages", "prices"},
            key = "#p0")
    public void evictBoth(String key) {}

    @Cacheable(cacheNames = "pages", key = "#p0")
    public Object page(String key, Supplier<Object> body) {
        return body.get();
    }

    @CacheEvict(cacheNames = "counters", key = "#p0")
    public void logIn(String user, Runnable body) {
        body.run();
    }

    @Transactional(noRollbackFor = SecurityException.class)
    @CacheEvict(cacheNames = "counters", key = "#p0")
    public void transactionalLogIn(String user, Runnable body) {
        body.run();
    }

    @Transactional
    @Caching(evict = @CacheEvict(allEntries = true, beforeInvocation = true), put = @CachePut(key = "#p0"))
    public Object clearAndPut(String key, Object value) {
        return value;
    }

    @CachePut(key = "#p0")
    public Object overloaded(String key, Runnable body) {
        body.run();
        return "uncommitted";
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void overloaded() {}

    @Override
    public void failCommit(SQLException failure) {
        atCommit(() -> {
            throw new TransactionSystemException("JDBC commit failed", failure);
        });
    }

    @Cacheable(cacheNames = "names", key = "#p0")
    public String name(String key, String row) {
        return row;
    }

    @CacheEvict(cacheNames = "names", key = "#p0")
    public void rename(String key, Runnable body) {
        body.run();
    }

    @CacheEvict(cacheNames = "names", allEntries = true)
    public void renameAll(String key, Runnable body) {
        body.run();
    }

    @Caching(
            evict = @CacheEvict(cacheNames = "pages", key = "#p0", beforeInvocation = true),
            put = {@CachePut(cacheNames = "prices", key = "#p0"), @CachePut(cacheNames = "tokens", key = "#p0")})
    public String changeThreeCaches(String key) {
        return "new";
    }

    @CachePut(
            cacheNames = {"prices", "pages"},
            key = "#p0")
    public String putBoth(String key) {
        return "new";
    }

    @CacheEvict(key = "#p0", condition = "#result")
    public boolean evictIf(String key, Supplier<Boolean> body) {
        return body.get();
    }

    @CacheEvict(key = "#p0[0]")
    public void evictFirst(List<String> entity, Runnable body) {
        body.run();
    }

    @CacheEvict(key = "#p0")
    public Mono<Object> evictMono(String key, Supplier<Mono<Object>> body) {
        return body.get();
    }

    @Cacheable(key = "#p0")
    public Mono<Object> getMono(String key, Supplier<Mono<Object>> body) {
        return body.get();
    }

    @CachePut(key = "#p0")
    public Mono<Object> putMono(String key, Supplier<Mono<Object>> body) {
        return body.get();
    }

    @CacheEvict(key = "#p0")
    public Flux<Object> evictFlux(String key, Supplier<Flux<Object>> body) {
        return body.get();
    }

    @Caching(evict = @CacheEvict(key = "#p0", beforeInvocation = true), cacheable = @Cacheable(key = "#p0"))
    public Object reload(String key, Object row) {
        return row;
    }

    @CacheEvict(key = "#resultId")
    public void evictResult(String resultId) {}

    @Cacheable(key = "#p0")
    public Integer count(String key, int row) {
        return row;
    }

    @Cacheable(key = "#p0", sync = true)
    public Integer countOnce(String key, int row) {
        return row;
    }
}
