package io.concordcache.hibernate.event;

import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.transaction.LoadOrigin;
import io.concordcache.hibernate.transaction.RowSnapshot;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.function.Supplier;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;

/** Takes a {@link RowSnapshot} of each loaded entity whose row other roles read, and notes the inserted ones. Thread-safe. */
public final class RowSnapshotListener implements PostLoadEventListener, PostInsertEventListener {
    private final Supplier<CacheMapping> mapping;

    public RowSnapshotListener(Supplier<CacheMapping> mapping) {
        this.mapping = mapping;
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        EntityPersister persister = event.getPersister();
        if (persister == null || !mapping.get().needsSnapshots(persister.getRootEntityName())) {
            return;
        }
        EventSource session = event.getSession();
        TransactionSync transaction = TransactionSync.of(session);
        SessionReads reads = transaction.reads();
        boolean isHit = reads.query() == null && (reads.loadType() != null || reads.multiLoad() != null);
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(event.getEntity());
        if (entry != null
                && entry.getLoadedState() != null
                && !transaction.origin().has(LoadOrigin.Deviation.STATE, persister.getRootEntityName())
                && (isHit || transaction.origin().trustsEntity(persister.getRootEntityName(), null))) {
            RowSnapshot.take(entry, transaction.loadTimestamp(), transaction.mayReadOwnChanges());
        }
    }

    @Override
    public void onPostInsert(PostInsertEvent event) {
        if (SessionInternals.sessionOf(event) instanceof EventSource session
                && mapping.get().needsSnapshots(event.getPersister().getRootEntityName())) {
            SessionLocks locks = TransactionSync.of(session).locks();
            if (locks.isDeferred()
                    && !TransactionSync.of(session)
                            .origin()
                            .has(LoadOrigin.Deviation.VETO, event.getPersister().getRootEntityName())) {
                locks.rows().recordNewRow(event.getPersister().getRootEntityName(), event.getId());
                locks.rows().settle();
            }
        }
    }

    /** Is abstract in Hibernate 6.6. */
    @Override
    public boolean requiresPostCommitHandling(EntityPersister persister) {
        return false;
    }
}
