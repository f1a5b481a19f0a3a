package io.concordcache.spring.compat;

import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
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
    private final SessionImplementor session;
    private final BooleanSupplier isNeeded;
    private final Runnable onChange;

    /** For each entity, tests whether the running flush has changed it. */
    private final List<BooleanSupplier> changes = new ArrayList<>();

    /** A lifecycle callback may run a query, which flushes again. */
    private int depth;

    private FlushWatcher(SessionImplementor session, BooleanSupplier isNeeded, Runnable onChange) {
        this.session = session;
        this.isNeeded = isNeeded;
        this.onChange = onChange;
    }

    /** See {@link io.concordcache.transactions.PersistenceContexts#watchFlushes}. Returns false for another JPA provider. */
    public static boolean watch(EntityManager manager, BooleanSupplier isNeeded, Runnable onChange) {
        if (manager.getDelegate() instanceof SessionImplementor session) {
            session.addEventListeners(new FlushWatcher(session, isNeeded, onChange));
            return true;
        }
        return false;
    }

    @Override
    public void flushStart() {
        if (depth++ == 0 && isNeeded.getAsBoolean()) {
            reportIf(this::recordEntities);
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
        onChange.run();
    }
}
