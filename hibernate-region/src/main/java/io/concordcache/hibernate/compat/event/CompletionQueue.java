package io.concordcache.hibernate.compat.event;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.hibernate.action.internal.AbstractEntityInsertAction;
import org.hibernate.action.internal.EntityAction;
import org.hibernate.action.internal.EntityDeleteAction;
import org.hibernate.action.internal.EntityUpdateAction;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventType;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks that Hibernate runs after a transaction. For each write of cached data it keeps one, with the entity and its state, even if the
 * session is cleared. Child sessions share their parent's queue. Confined to the session's thread.
 */
public final class CompletionQueue {
    /** The fields that lead from a session to its queue. Each version and kind of session has some of them. */
    private static final List<String> PATH =
            List.of("actionQueue", "transactionCompletionCallbacks", "afterTransactionProcesses", "afterCompletions");

    private final SharedSessionContractImplementor session;
    private final Collection<?> callbacks;

    /** The queue is empty if this version of Hibernate keeps it elsewhere. */
    public CompletionQueue(SharedSessionContractImplementor session) {
        this.session = session;
        Object holder = session;
        for (String field : PATH) {
            Object owner = holder;
            holder = Members.find(owner.getClass(), field)
                    .map(member -> Members.get(member, owner))
                    .orElse(owner);
        }
        Object found =
                Coupling.COMPLETION_CALLBACKS.isMemberOf(holder) ? Coupling.COMPLETION_CALLBACKS.get(holder) : holder;
        callbacks = found instanceof Collection<?> queue ? queue : new ArrayList<>();
    }

    /** Takes linear time. */
    public int size() {
        return callbacks.size();
    }

    /** Removes the callbacks that only unlock or fill entries, and the ids by which Hibernate keeps new rows out of the cache. */
    public void removeCacheCallbacks() {
        Map<Class<?>, Predicate<Object>> byClass = new HashMap<>();
        callbacks.removeIf(each ->
                byClass.computeIfAbsent(each.getClass(), this::onlyCallsCache).test(each));
        insertedKeys().clear();
    }

    /** Includes the rows with identity columns, which have no callbacks. */
    public int insertedRows() {
        return insertedKeys().values().stream()
                .mapToInt(ids -> ids instanceof Collection<?> all ? all.size() : 0)
                .sum();
    }

    private Map<?, ?> insertedKeys() {
        PersistenceContext entities = session.getPersistenceContextInternal();
        return Coupling.INSERTED_KEYS.isMemberOf(entities)
                        && Coupling.INSERTED_KEYS.getOrNull(entities) instanceof Map<?, ?> byEntity
                ? byEntity
                : new HashMap<>();
    }

    private Predicate<Object> onlyCallsCache(Class<?> type) {
        if (!type.getName().startsWith("org.hibernate.")) {
            return callback -> false;
        }
        if (EntityAction.class.isAssignableFrom(type)) {
            return this::hasNoListeners;
        }
        if (type.getName().endsWith("AfterTransactionCompletionHandling")) { // Hibernate 8
            Optional<Member> action = Members.find(type, "action");
            return callback -> action.isPresent() && hasNoListeners(Members.get(action.get(), callback));
        }
        // Those for natural ids, refreshes and stateless sessions are lambdas that have captured an access strategy.
        boolean isForCache = type.isSynthetic()
                ? Members.fields(type).anyMatch(field -> CachedDomainDataAccess.class.isAssignableFrom(field.getType()))
                : type.getName().endsWith("$CacheCleanupProcess")
                        || type.getSimpleName().equals("CollectionCacheCleanupProcess");
        return callback -> isForCache;
    }

    /** For a cached entity, Hibernate also calls the listeners that do not ask for it. */
    private boolean hasNoListeners(@Nullable Object action) {
        return (action instanceof AbstractEntityInsertAction && isUnobserved(EventType.POST_COMMIT_INSERT))
                || (action instanceof EntityUpdateAction && isUnobserved(EventType.POST_COMMIT_UPDATE))
                || (action instanceof EntityDeleteAction && isUnobserved(EventType.POST_COMMIT_DELETE));
    }

    private boolean isUnobserved(EventType<?> event) {
        return session.getFactory()
                .getEventEngine()
                .getListenerRegistry()
                .getEventListenerGroup(event)
                .isEmpty();
    }
}
