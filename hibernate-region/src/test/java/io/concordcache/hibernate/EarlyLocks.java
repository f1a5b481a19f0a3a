package io.concordcache.hibernate;

import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.store.CommitPredictor;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.store.CacheStore;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/**
 * Provokes and counts the locks that are sent with a statement. Thread-safe.
 *
 * <p>A random workload would teach the {@code CommitPredictor} not to lock early. So the interleaved tests and the
 * stress tests use this class to erase its wrong predictions.
 */
public final class EarlyLocks {
    private final LongAdder count = new LongAdder();

    /** Makes a factory of this release lock early wherever one of its transactions has ever committed. */
    public static void forgiveWrongPredictions(SessionFactory factory) {
        var cache = factory.unwrap(SessionFactoryImplementor.class).getCache();
        if (cache.getRegion(cache.getCacheRegionNames().iterator().next()) instanceof BaseRegion region) {
            CommitPredictor predictor = region.context().store().locks().predictor();
            try {
                Field credits = CommitPredictor.class.getDeclaredField("credits");
                credits.setAccessible(true);
                for (Object shape : ((Map<?, ?>) credits.get(predictor)).keySet()) {
                    while (!predictor.predictsCommit((Long) shape)) {
                        predictor.recordCommit((Long) shape);
                    }
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    public CacheStore countOn(CacheStore store) {
        return (CacheStore) Proxy.newProxyInstance(
                CacheStore.class.getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("submit") && arguments[0] instanceof SoftLockCommand.SoftLock) {
                        count.increment();
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    public long count() {
        return count.sum();
    }
}
