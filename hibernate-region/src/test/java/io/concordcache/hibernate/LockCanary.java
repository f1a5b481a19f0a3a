package io.concordcache.hibernate;

import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.store.CacheStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;

/** Removes one part of each soft lock. A test of concurrent writes must then find a stale entry. */
public enum LockCanary {
    /** No writer learns that another has changed its row. */
    NO_CHECKS,
    /** The entries that were stored after a writer read its row stay. */
    NO_RECENT_PREFIXES;

    public CacheStore on(CacheStore store) {
        return (CacheStore) Proxy.newProxyInstance(
                CacheStore.class.getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof SoftLockCommand.SoftLock lock) {
                        arguments[0] = weaken(lock);
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Returns false for the empty lock with which the check before writing back asks for writes. */
    public static boolean isOfWriter(SoftLockCommand.SoftLock lock) {
        return !(lock.slots().isEmpty()
                && lock.caches().isEmpty()
                && lock.prefixes().isEmpty());
    }

    private SoftLockCommand.SoftLock weaken(SoftLockCommand.SoftLock lock) {
        if (!isOfWriter(lock)) {
            return lock;
        }
        return new SoftLockCommand.SoftLock(
                lock.id(),
                lock.ttlMillis(),
                lock.slots(),
                lock.caches(),
                lock.prefixes().stream()
                        .filter(prefix -> this != NO_RECENT_PREFIXES || prefix.since() == 0)
                        .toList(),
                this == NO_CHECKS ? List.of() : lock.checks());
    }
}
