package io.concordcache.jcache;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;

/**
 * A cache as {@code hibernate-jcache} sees it in a shared store, where its locks cannot prevent stale rows. It neither serves nor stores data. Soft locks
 * and update timestamps pass, because instances of an earlier release may still rely on them. Thread-safe.
 */
final class InvalidatingRegion implements InvocationHandler {
    private static final String SOFT_LOCK = "org.hibernate.cache.spi.support.AbstractReadWriteAccess$SoftLockImpl";
    private static final String TIMESTAMPS = "default-update-timestamps-region";
    private static final String OLD_TIMESTAMPS = "TimestampsRegion";
    private static final String OLDEST_TIMESTAMPS = "UpdateTimestampsCache";

    private final Cache<Object, Object> target;

    private InvalidatingRegion(Cache<Object, Object> target) {
        this.target = target;
    }

    @SuppressWarnings("unchecked") // a proxy of the raw interface
    static <K, V> Cache<K, V> of(Cache<K, V> cache) {
        String name = cache.getName();
        return name.endsWith(TIMESTAMPS) || name.endsWith(OLD_TIMESTAMPS) || name.endsWith(OLDEST_TIMESTAMPS)
                ? cache
                : (Cache<K, V>) Proxy.newProxyInstance(
                        Cache.class.getClassLoader(),
                        new Class<?>[] {Cache.class},
                        new InvalidatingRegion((Cache<Object, Object>) cache));
    }

    private static boolean isLock(@Nullable Object value) {
        return value != null && value.getClass().getName().equals(SOFT_LOCK);
    }

    private boolean storesLock(Object key, Object value) {
        if (!isLock(value)) {
            return false;
        }
        try {
            target.put(key, value);
            return true;
        } catch (CacheRejectedException _) {
            return false; // the default class filter rejects the locks of Hibernate 7
        }
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("get")) {
            Object value = target.get(arguments[0]);
            return isLock(value) ? value : null;
        }
        if (method.getName().equals("put")) {
            if (!storesLock(arguments[0], arguments[1]) && target.containsKey(arguments[0])) {
                target.remove(arguments[0]);
            }
            return null;
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
