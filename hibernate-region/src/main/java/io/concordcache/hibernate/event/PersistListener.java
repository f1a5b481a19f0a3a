package io.concordcache.hibernate.event;

import io.concordcache.hibernate.transaction.TransactionSync;
import org.hibernate.event.spi.PersistContext;
import org.hibernate.event.spi.PersistEvent;
import org.hibernate.event.spi.PersistEventListener;

/** Announces the argument of {@code persist}, for whose assigned id Hibernate looks into the cache next. Must precede Hibernate's listener. Thread-safe. */
public final class PersistListener implements PersistEventListener {
    @Override
    public void onPersist(PersistEvent event) {
        TransactionSync.of(event.getSession()).reads().setPersisted(event.getObject());
    }

    @Override
    public void onPersist(PersistEvent event, PersistContext createdAlready) {
        onPersist(event);
    }
}
