package io.concordcache.annotations.cdi;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import io.concordcache.annotations.ComputeOnce;
import io.concordcache.transactions.AnnotatedMethods;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transactional;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.function.Executable;

@ApplicationScoped
@CacheDefaults(cacheName = "prices")
public class JtaMethods implements AnnotatedMethods {
    @Override
    @CacheResult
    public Object get(@CacheKey Object key, Supplier<Object> body) {
        return body.get();
    }

    @Override
    @CacheResult
    @ComputeOnce
    public Object getOnce(@CacheKey Object key, Supplier<Object> body) {
        return body.get();
    }

    @Override
    @CacheResult(cacheName = "refreshed")
    public Object getRefreshed(@CacheKey Object key, Supplier<Object> body) {
        return body.get();
    }

    @Override
    @CacheResult(cacheName = "refreshed")
    @ComputeOnce
    public Object getRefreshedOnce(@CacheKey Object key, Supplier<Object> body) {
        return body.get();
    }

    @CacheResult
    public Integer count(@CacheKey Object key, int row) {
        return row;
    }

    @Override
    @CachePut
    public Object put(@CacheKey Object key, @CacheValue Object value, Runnable body) {
        body.run();
        return value;
    }

    @Override
    @CacheRemove
    public void evict(@CacheKey Object key, Runnable body) {
        body.run();
    }

    @Override
    @CacheRemove(afterInvocation = false)
    public void evictEarly(@CacheKey Object key, Runnable body) {
        body.run();
    }

    @Override
    @CacheRemove(noEvictFor = SecurityException.class)
    public void evictUnlessForbidden(@CacheKey Object key, Runnable body) {
        body.run();
    }

    @Override
    @CacheRemove
    public CompletableFuture<Object> evictLater(@CacheKey Object key, Supplier<CompletableFuture<Object>> body) {
        return body.get();
    }

    @Override
    @CacheRemoveAll
    public void clear(Runnable body) {
        body.run();
    }

    @Override
    @Transactional
    @CachePut
    public Object transactionalPut(@CacheKey Object key, @CacheValue Object value, Runnable body) {
        body.run();
        return value;
    }

    @Override
    @Transactional
    @CacheRemove
    public void transactionalEvict(@CacheKey Object key, Runnable body) {
        body.run();
    }

    @Override
    @Transactional
    @CacheRemove(afterInvocation = false)
    public void transactionalEvictEarly(@CacheKey Object key, Runnable body) {
        body.run();
    }

    @Override
    @Transactional
    @CacheRemoveAll
    public void transactionalClear(Runnable body) {
        body.run();
    }

    @Override
    @Transactional
    @CacheRemoveAll(afterInvocation = false)
    public void transactionalClearEarly(Runnable body) {
        body.run();
    }

    @Override
    @Transactional(Transactional.TxType.REQUIRES_NEW)
    public void newTransaction(Runnable body) {
        body.run();
    }

    @Override
    @CacheResult
    @ComputeOnce
    public CompletableFuture<Object> getOnceLater(@CacheKey Object key, Supplier<CompletableFuture<Object>> body) {
        return body.get();
    }

    @Override
    public void setRollbackOnly() {
        new TransactionSynchronizationRegistryImple().setRollbackOnly();
    }

    @Override
    public void atCommit(Runnable action) {
        enlist(action::run);
    }

    /** Fails like a pool's adapter of a local transaction, which reports each failure as a rollback. */
    @Override
    public void failCommit(SQLException failure) {
        failCommit(XAException.XA_RBROLLBACK, failure);
    }

    static void failCommit(int code, SQLException cause) {
        enlist(() -> {
            throw new XAException(code).initCause(cause);
        });
    }

    private static void enlist(Executable action) {
        Object database = Proxy.newProxyInstance(
                JtaMethods.class.getClassLoader(), new Class<?>[] {XAResource.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("commit")) {
                        action.execute();
                    }
                    return method.getName().equals("equals")
                            ? (Object) (proxy == arguments[0])
                            : Map.of(int.class, 0, boolean.class, false).get(method.getReturnType());
                });
        try {
            com.arjuna.ats.jta.TransactionManager.transactionManager()
                    .getTransaction()
                    .enlistResource((XAResource) database);
        } catch (RollbackException | SystemException e) {
            throw new IllegalStateException(e);
        }
    }
}
