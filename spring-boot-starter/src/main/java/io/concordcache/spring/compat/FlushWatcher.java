package io.concordcache.spring.compat;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.hibernate.FlushMode;
import org.hibernate.LockMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.slf4j.LoggerFactory;

/** Compares the entities of a session before and after each flush. Loaded only with Hibernate. Confined to the session's thread. */
@SuppressWarnings("serial") // a session does not serialize its listeners
public final class FlushWatcher implements SessionEventListener {
    private record Subscriber(BooleanSupplier isNeeded, Runnable onChange, Future<?> end) {}

    /** Each session has one, because its listeners cannot be removed. */
    private static final Cache<SessionImplementor, FlushWatcher> WATCHERS = Caffeine.newBuilder()
            .weakKeys()
            .weakValues()
            .executor(Runnable::run)
            .build();

    private final SessionImplementor session;
    private final List<Subscriber> subscribers = new ArrayList<>();

    /** Those that needed to know of the running flush when it began. */
    private List<Subscriber> waiting = List.of();

    /** For each entity, tests whether the running flush has changed it. */
    private final List<BooleanSupplier> changes = new ArrayList<>();

    /** A lifecycle callback may run a query, which flushes again. */
    private int depth;

    private FlushWatcher(SessionImplementor session) {
        this.session = session;
    }

    /** See {@link io.concordcache.transactions.PersistenceContexts#watchFlushes}. Returns false for another JPA provider. */
    public static boolean watch(EntityManager manager, BooleanSupplier isNeeded, Runnable onChange, Future<?> end) {
        if (manager.getDelegate() instanceof SessionImplementor session) {
            FlushWatcher watcher = WATCHERS.get(session, _ -> {
                FlushWatcher created = new FlushWatcher(session);
                session.addEventListeners(created);
                return created;
            });
            watcher.subscribers.add(new Subscriber(isNeeded, onChange, end));
            return true;
        }
        return false;
    }

    @Override
    public void flushStart() {
        if (depth++ == 0) {
            subscribers.removeIf(each -> each.end.isDone());
            waiting = subscribers.stream()
                    .filter(each -> each.isNeeded.getAsBoolean())
                    .toList();
            if (!waiting.isEmpty()) {
                reportIf(this::recordEntities);
            }
        }
    }

    @Override
    public void flushEnd(int entities, int collections) {
        if (depth > 0 && --depth == 0) {
            reportIf(() -> changes.stream().anyMatch(BooleanSupplier::getAsBoolean));
            changes.clear();
        }
    }

    /** Precedes each query, even in a mode that does not flush then. */
    @Override
    public void partialFlushStart() {
        if (session.getHibernateFlushMode().lessThan(FlushMode.AUTO)) {
            depth++;
        } else {
            flushStart();
        }
    }

    @Override
    public void partialFlushEnd(int entities, int collections) {
        flushEnd(entities, collections);
    }

    /** Returns whether a version is going to be incremented after the flush. */
    private boolean recordEntities() {
        for (Map.Entry<Object, EntityEntry> each :
                session.getPersistenceContextInternal().reentrantSafeEntityEntries()) {
            if (each.getValue().getLockMode() == LockMode.OPTIMISTIC_FORCE_INCREMENT) {
                return true;
            }
            Object entity = each.getKey();
            EntityPersister persister = each.getValue().getPersister();
            Object[] before = persister.getValues(entity);
            changes.add(() -> !Arrays.equals(before, persister.getValues(entity)));
        }
        return false;
    }

    private void reportIf(BooleanSupplier hasChanged) {
        try {
            if (!hasChanged.getAsBoolean()) {
                return;
            }
        } catch (RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(FlushWatcher.class).debug("The entities of a flush could not be inspected", e);
        }
        waiting.forEach(each -> each.onChange.run());
    }
}
