package io.concordcache.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.spring.compat.EntityVersions;
import io.concordcache.spring.compat.FlushWatcher;
import io.concordcache.spring.compat.SpringCheck;
import io.concordcache.transactions.PersistenceContexts;
import io.concordcache.transactions.VersionCopy;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.metamodel.EntityType;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.hibernate.Session;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.health.Status;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The entity managers that Spring has bound to the calling thread. Loaded only with Spring's JPA support. Thread-safe. */
final class BoundEntityManagers implements PersistenceContexts {
    private final Map<EntityManagerFactory, Set<Class<?>>> entityClasses = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<EntityManagerFactory, Set<Class<?>>>build()
            .asMap();

    @Override
    public Status statusOf(Object object) {
        Status status = Status.UNKNOWN;
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            try {
                if (resource instanceof EntityManagerHolder holder
                        && maps(holder.getEntityManager(), object.getClass())) {
                    if (manages(holder.getEntityManager(), object)) {
                        return Status.MANAGED;
                    }
                    status = Status.UNMANAGED;
                }
            } catch (RuntimeException e) {
                LoggerFactory.getLogger(getClass()).debug("An entity manager could not be inspected", e);
            }
        }
        return status;
    }

    @Override
    public boolean watchFlushes(BooleanSupplier isNeeded, Runnable onChange, Future<?> end) {
        boolean isWatched = false;
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            try {
                isWatched |= SpringCheck.HAS_HIBERNATE
                        && resource instanceof EntityManagerHolder holder
                        && holder.getEntityManager().isOpen()
                        && FlushWatcher.watch(holder.getEntityManager(), isNeeded, onChange, end);
            } catch (RuntimeException | LinkageError e) {
                LoggerFactory.getLogger(getClass()).debug("An entity manager could not be watched", e);
            }
        }
        return isWatched;
    }

    @Override
    public Predicate<VersionCopy> findOlderCopies() {
        Predicate<VersionCopy> isOlder = _ -> false;
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder) {
                isOlder = isOlder.or(findOlderCopies(holder.getEntityManager()));
            }
        }
        return isOlder;
    }

    private static Predicate<VersionCopy> findOlderCopies(EntityManager manager) {
        try {
            if (SpringCheck.HAS_HIBERNATE
                    && EntityVersions.findOlderCopies(manager) instanceof Predicate<VersionCopy> found) {
                return found;
            }
        } catch (RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(BoundEntityManagers.class).debug("An entity manager could not be inspected", e);
        }
        return _ -> true;
    }

    /** Asking about any other class would throw, and may mark the transaction for rollback. */
    private boolean maps(EntityManager manager, Class<?> type) {
        return manager.isOpen()
                && entityClasses
                        .computeIfAbsent(
                                manager.getEntityManagerFactory(),
                                factory -> factory.getMetamodel().getEntities().stream()
                                        .<Class<?>>map(EntityType::getJavaType)
                                        .collect(Collectors.toSet()))
                        .contains(type);
    }

    private static boolean manages(EntityManager manager, Object entity) {
        return manager.contains(entity)
                && !(SpringCheck.HAS_HIBERNATE
                        && manager.getDelegate() instanceof Session session
                        && session.isReadOnly(entity));
    }
}
