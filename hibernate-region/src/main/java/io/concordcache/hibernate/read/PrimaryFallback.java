package io.concordcache.hibernate.read;

import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.log.DaemonThreads;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a reference that a read replica lacks. A hit can be ahead of the replica, and refer to a new row that its commit did not
 * cache. That row is then loaded into the cache from the primary.
 */
public final class PrimaryFallback {
    private static final Logger LOG = LoggerFactory.getLogger(PrimaryFallback.class);
    private static final String THREAD = "concord-hibernate-primary";
    private static final long TIMEOUT_SECONDS = 5;

    private PrimaryFallback() {}

    /** Follows a load by id, and repeats it if that avoids its failure. */
    public static void afterLoad(LoadEvent event, LoadEventListener.LoadType type, Runnable load) {
        if (event.getResult() != null
                || type == LoadEventListener.GET
                || type == LoadEventListener.INTERNAL_LOAD_NULLABLE) {
            return;
        }
        EventSource session = event.getSession();
        TransactionSync transaction = TransactionSync.of(session);
        if (!transaction.view().isOnReplica()
                || event.getInstanceToLoad() != null
                || Thread.currentThread().getName().startsWith(THREAD)) {
            return;
        }
        EntityPersister entity =
                session.getFactory().getMappingMetamodel().getEntityDescriptor(event.getEntityClassName());
        if (entity.canReadFromCache()
                && loadFromPrimary(entity, event.getEntityId(), session.getTenantIdentifierValue())) {
            transaction.reads().forgetMisses();
            transaction.view().withNewerHits(load);
        }
    }

    /** Uses another thread, because routers select the replica by this thread's state. */
    private static boolean loadFromPrimary(EntityPersister entity, Object id, @Nullable Object tenant) {
        SessionFactory factory = entity.getFactory();
        FutureTask<Boolean> load = new FutureTask<>(() -> {
            try (Session other = tenant == null
                    ? factory.openSession()
                    : factory.withOptions().tenantIdentifier(tenant).openSession()) {
                return other.find(entity.getMappedClass(), id) != null;
            }
        });
        DaemonThreads.named(THREAD).newThread(load).start();
        try {
            return load.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Cannot read {} from the primary database", entity.getEntityName(), e);
        }
        load.cancel(true);
        return false;
    }
}
