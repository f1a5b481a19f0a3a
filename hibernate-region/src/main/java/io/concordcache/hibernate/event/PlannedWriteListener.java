package io.concordcache.hibernate.event;

import io.concordcache.hibernate.access.EntityAccess;
import io.concordcache.hibernate.statement.GuardLocker;
import io.concordcache.hibernate.transaction.FlushPlan;
import io.concordcache.hibernate.transaction.TransactionSync;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;

/** Adds the entities that a dirty check finds changed to the session's {@link FlushPlan}. Thread-safe. */
public final class PlannedWriteListener implements FlushEntityEventListener {
    @Override
    public void onFlushEntity(FlushEntityEvent event) {
        EntityEntry entry = event.getEntityEntry();
        if (entry.isExistsInDatabase() && entry.getStatus() != Status.DELETED && !event.hasDirtyProperties()) {
            return;
        }
        SharedSessionContractImplementor session = event.getSession();
        FlushPlan plan = TransactionSync.of(session).flushPlan();
        if (plan != null) {
            Object instance = event.getEntity();
            Object[] state = event.getPropertyValues();
            plan.add(entry, keys -> {
                if (entry.getPersister().getCacheAccessStrategy() instanceof EntityAccess access) {
                    access.planLock(session, entry, keys);
                }
                GuardLocker.predict(session, entry, instance, state, keys);
            });
        }
    }
}
