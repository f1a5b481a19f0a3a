package io.concordcache.hibernate.event;

import io.concordcache.hibernate.transaction.TransactionSync;
import org.hibernate.event.spi.RefreshContext;
import org.hibernate.event.spi.RefreshEvent;
import org.hibernate.event.spi.RefreshEventListener;

/** Announces a refresh that a callback makes during a flush, whose calls to the cache look like the flush's. Must precede Hibernate's listener. Thread-safe. */
public final class NestedRefreshListener implements RefreshEventListener {
    @Override
    public void onRefresh(RefreshEvent event) {
        if (event.getSession().getPersistenceContextInternal().isFlushing()) {
            TransactionSync.of(event.getSession()).reads().onRefreshInFlush();
        }
    }

    @Override
    public void onRefresh(RefreshEvent event, RefreshContext refreshedAlready) {
        onRefresh(event);
    }
}
