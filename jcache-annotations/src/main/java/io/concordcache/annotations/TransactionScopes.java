package io.concordcache.annotations;

import io.concordcache.spi.ReadMark;
import io.concordcache.transactions.AnnotatedCall;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.PersistenceContexts;
import io.concordcache.transactions.TransactionCoordinator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/** Binds a {@link CacheTransaction} to each open transaction. Thread-safe. */
final class TransactionScopes {
    final TransactionCoordinator coordinator;
    final ReplicaLag replicaLag;

    private final Components components;
    private final Map<Object, CacheTransaction> open = new ConcurrentHashMap<>();
    private volatile @Nullable Transactions transactions;

    TransactionScopes(Components components) {
        this.components = components;
        this.coordinator = new TransactionCoordinator(PersistenceContexts.UNKNOWN);
        this.replicaLag = new ReplicaLag(components);
    }

    private Transactions transactions() {
        Transactions known = transactions;
        if (known == null) {
            known = components.transactions();
            transactions = known;
        }
        return known;
    }

    /** See {@link CacheTransaction#lookUp}. Does not query the transaction manager while no transaction is open. */
    CacheTransaction.@Nullable Lookup lookUp(Cache<?, ?> cache, Object key) {
        Object current = open.isEmpty() ? null : transactions().current();
        CacheTransaction scope = current == null ? null : open.get(current);
        return scope == null ? null : scope.lookUp(cache, key);
    }

    /** Like {@link #join()}, before a method runs whose value is for this cache. */
    @Nullable
    CacheTransaction join(Cache<?, ?> cache) {
        CacheManager manager = cache.getCacheManager();
        if (manager != null) { // null is allowed by JSR-107
            coordinator.register(manager);
        }
        return join();
    }

    /** Returns the state of the calling thread's transaction, or null outside a transaction. */
    @Nullable
    CacheTransaction join() {
        return joinSince(() -> new ReadMark(transactions().age()));
    }

    /** Like {@link #join()}, for a transaction that has not read anything yet, unless it is already known. */
    @Nullable
    CacheTransaction joinAtStart() {
        return joinSince(coordinator::mark);
    }

    private @Nullable CacheTransaction joinSince(Supplier<ReadMark> start) {
        Object current = transactions().current();
        CacheTransaction known = current == null ? null : open.get(current);
        if (current == null || known != null) {
            return known;
        }
        CacheTransaction scope = coordinator.begin(CacheTransaction.Mode.READ_WRITE, null, start.get());
        boolean isRegistered = false;
        try {
            known = open.putIfAbsent(current, scope);
            if (known != null) {
                return known;
            }
            isRegistered = transactions().afterCompletion(committed -> {
                if (!committed) {
                    coordinator.afterSilentRollback(); // JTA does not tell whether there was an exception
                }
                complete(current, scope, committed);
            });
            if (isRegistered) {
                transactions().beforeCommit(() -> coordinator.beforeCommit(scope));
                transactions().afterUnknownOutcome(() -> coordinator.afterUnknownOutcome(scope));
            }
            return scope;
        } finally {
            if (!isRegistered) {
                complete(current, scope, false); // for example, it can only roll back
            }
        }
    }

    /** See {@link CacheMethods#observeCommit}. */
    @Nullable
    Object observeCommit(Invocation transactional) throws Exception {
        var _ = join(); // the method may take part in a transaction that has begun unnoticed
        AnnotatedCall call =
                new AnnotatedCall(coordinator, null, name -> false); // without changes, it needs no completion
        call.enter();
        try {
            return transactional.proceed();
        } catch (Exception e) {
            call.afterFailure(e);
            throw e;
        } finally {
            call.exit();
        }
    }

    private void complete(Object transaction, CacheTransaction scope, boolean committed) {
        open.remove(transaction, scope);
        var _ = scope.complete(committed); // failures can only be logged
    }
}
