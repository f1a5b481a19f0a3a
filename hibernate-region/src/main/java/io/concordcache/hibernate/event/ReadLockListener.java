package io.concordcache.hibernate.event;

import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;

/**
 * Gives a hit the lock mode of a row that the transaction has read. Otherwise a request for {@link LockMode#READ} would check the version of a hit, and
 * could fail where it does nothing without a cache. Thread-safe.
 */
public final class ReadLockListener implements PostLoadEventListener {
    @Override
    public void onPostLoad(PostLoadEvent event) {
        EventSource session = event.getSession();
        if (session.getPersistenceContextInternal().getEntry(event.getEntity()) instanceof EntityEntry entry
                && entry.getLockMode() == LockMode.NONE
                && entry.getPersister().canReadFromCache()
                && session.isTransactionInProgress()) {
            entry.setLockMode(LockMode.READ);
        }
    }
}
