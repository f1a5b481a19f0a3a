package io.concordcache.hibernate.event;

import io.concordcache.hibernate.access.NaturalIdAccess;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.AbstractEvent;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.PostDeleteEvent;
import org.hibernate.event.spi.PostDeleteEventListener;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.event.spi.PostUpdateEventListener;
import org.hibernate.event.spi.PostUpsertEvent;
import org.hibernate.event.spi.PostUpsertEventListener;
import org.hibernate.event.spi.PreDeleteEvent;
import org.hibernate.event.spi.PreDeleteEventListener;
import org.hibernate.event.spi.PreInsertEvent;
import org.hibernate.event.spi.PreInsertEventListener;
import org.hibernate.event.spi.PreUpdateEvent;
import org.hibernate.event.spi.PreUpdateEventListener;
import org.hibernate.event.spi.PreUpsertEvent;
import org.hibernate.event.spi.PreUpsertEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Invalidates the tables and natural ids that a stateless session changes. Hibernate does not, so cached query results
 * and natural ids would be stale. Has no effect in Hibernate 6.6, where these events carry no session.
 */
public final class StatelessWriteListener
        implements PreInsertEventListener,
                PreUpdateEventListener,
                PreDeleteEventListener,
                PreUpsertEventListener,
                PostInsertEventListener,
                PostUpdateEventListener,
                PostDeleteEventListener,
                PostUpsertEventListener {
    private static final long serialVersionUID = 1;

    /** Looked up by name, because its return type differs in Hibernate 6.6. */
    private static final MethodHandle GET_SESSION = getSession();

    /** Whether the events of stateless sessions carry their session. */
    public static final boolean EVENTS_HAVE_SESSION = GET_SESSION.type().returnType() != EventSource.class;

    private final transient Map<String, String[]> spaces = new ConcurrentHashMap<>();

    private static MethodHandle getSession() {
        try {
            return MethodHandles.publicLookup().unreflect(AbstractEvent.class.getMethod("getSession"));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "AbstractEvent.getSession is not available in this version of Hibernate", e);
        }
    }

    static @Nullable SharedSessionContractImplementor session(AbstractEvent event) {
        try {
            return (SharedSessionContractImplementor) GET_SESSION.invoke(event);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot get the session of Hibernate event " + event, e);
        }
    }

    /** Marks the entity's tables as changed. Called once before and once after the change. */
    private void markTablesChanged(AbstractEvent event, EntityPersister persister) {
        SharedSessionContractImplementor session = session(event);
        if (session != null && !session.isEventSource()) {
            session.getFactory()
                    .getCache()
                    .getTimestampsCache()
                    .preInvalidate(
                            spaces.computeIfAbsent(persister.getEntityName(), name -> spaces(session, persister)),
                            session);
        }
    }

    /** Locks the whole natural id region, because the previous natural id is unknown. */
    private static void lockNaturalIds(AbstractEvent event, EntityPersister persister) {
        SharedSessionContractImplementor session = session(event);
        if (session != null
                && !session.isEventSource()
                && persister.getNaturalIdCacheAccessStrategy() instanceof NaturalIdAccess access) {
            access.lockAll(session);
        }
    }

    /** Returns the tables of the entity and of the collections that it owns. */
    private static String[] spaces(SharedSessionContractImplementor session, EntityPersister persister) {
        TreeSet<String> all = new TreeSet<>();
        Arrays.stream(persister.getPropertySpaces()).map(String::valueOf).forEach(all::add);
        session.getFactory().getMappingMetamodel().forEachCollectionDescriptor(collection -> {
            if (collection.getOwnerEntityPersister().equals(persister)) {
                Arrays.stream(collection.getCollectionSpaces())
                        .map(String::valueOf)
                        .forEach(all::add);
            }
        });
        return all.toArray(new String[0]);
    }

    @Override
    public boolean onPreInsert(PreInsertEvent event) {
        markTablesChanged(event, event.getPersister());
        return false;
    }

    @Override
    public boolean onPreUpdate(PreUpdateEvent event) {
        markTablesChanged(event, event.getPersister());
        lockNaturalIds(event, event.getPersister());
        return false;
    }

    @Override
    public boolean onPreDelete(PreDeleteEvent event) {
        markTablesChanged(event, event.getPersister());
        lockNaturalIds(event, event.getPersister());
        return false;
    }

    @Override
    public boolean onPreUpsert(PreUpsertEvent event) {
        markTablesChanged(event, event.getPersister());
        lockNaturalIds(event, event.getPersister());
        return false;
    }

    @Override
    public void onPostInsert(PostInsertEvent event) {
        markTablesChanged(event, event.getPersister());
    }

    @Override
    public void onPostUpdate(PostUpdateEvent event) {
        markTablesChanged(event, event.getPersister());
    }

    @Override
    public void onPostDelete(PostDeleteEvent event) {
        markTablesChanged(event, event.getPersister());
    }

    @Override
    public void onPostUpsert(PostUpsertEvent event) {
        markTablesChanged(event, event.getPersister());
    }

    @Override
    public boolean requiresPostCommitHandling(EntityPersister persister) {
        return false;
    }
}
