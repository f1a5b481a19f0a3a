package io.concordcache.annotations;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.Cache;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link TransactionScope} of each open transaction in which an annotated method had a miss or changed a
 * cache. Thread-safe.
 */
final class TransactionScopes {
    private final Components components;
    private final Map<Object, TransactionScope> open = new ConcurrentHashMap<>();

    /** The number of open transactions with changes. While it is zero, a hit does not query the transaction manager. */
    private final AtomicInteger changing = new AtomicInteger();

    private volatile @Nullable Transactions transactions;

    TransactionScopes(Components components) {
        this.components = components;
    }

    private Transactions transactions() {
        Transactions known = transactions;
        if (known == null) {
            known = components.transactions();
            transactions = known;
        }
        return known;
    }

    /** Returns the current transaction's change to a key, or null if there is none. */
    TransactionScope.@Nullable Change change(Cache<GeneratedCacheKey, ?> cache, GeneratedCacheKey key) {
        Object current = changing.get() == 0 ? null : transactions().current();
        TransactionScope scope = current == null ? null : open.get(current);
        return scope == null ? null : scope.change(cache, key);
    }

    /** Returns the scope of the calling thread's transaction, or null outside a transaction. */
    @Nullable
    TransactionScope join() {
        Object current = transactions().current();
        if (current == null) {
            return null;
        }
        TransactionScope scope = new TransactionScope(changing::incrementAndGet);
        TransactionScope known = open.putIfAbsent(current, scope);
        if (known != null) {
            return known;
        }
        boolean isRegistered = false;
        try {
            isRegistered = transactions().afterCompletion(committed -> complete(current, scope, committed));
            return isRegistered ? scope : TransactionScope.doomed();
        } finally {
            if (!isRegistered) {
                open.remove(current);
            }
        }
    }

    private void complete(Object transaction, TransactionScope scope, boolean committed) {
        open.remove(transaction);
        try {
            scope.complete(committed);
        } finally {
            if (scope.hasChanges()) {
                changing.decrementAndGet();
            }
        }
    }
}
