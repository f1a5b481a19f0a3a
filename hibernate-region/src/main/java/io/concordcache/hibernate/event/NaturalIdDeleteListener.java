package io.concordcache.hibernate.event;

import io.concordcache.hibernate.access.NaturalIdAccess;
import org.hibernate.event.internal.PostDeleteEventListenerStandardImpl;
import org.hibernate.event.service.spi.DuplicationStrategy;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.PostDeleteEvent;
import org.hibernate.event.spi.PostDeleteEventListener;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Locks the natural id of an entity that a stateful session deletes. Hibernate only evicts it, but a load before the
 * commit would cache it again, and the eviction after the commit may fail.
 *
 * <p>Extends and replaces Hibernate's standard listener, because any other listener makes Hibernate load each entity
 * before deleting it.
 */
public final class NaturalIdDeleteListener extends PostDeleteEventListenerStandardImpl {
    private static final long serialVersionUID = 1;

    /** Whether this replaced the standard listener, and so must run the entity lifecycle callbacks. */
    private boolean callsBack;

    public static void register(EventListenerGroup<PostDeleteEventListener> group) {
        group.addDuplicationStrategy(new DuplicationStrategy() {
            @Override
            public boolean areMatch(Object listener, Object original) {
                if (listener instanceof NaturalIdDeleteListener added
                        && original.getClass() == PostDeleteEventListenerStandardImpl.class) {
                    added.callsBack = true;
                    return true;
                }
                return false;
            }

            @Override
            public Action getAction() {
                return Action.REPLACE_ORIGINAL;
            }
        });
        group.appendListener(new NaturalIdDeleteListener());
    }

    @Override
    public void onPostDelete(PostDeleteEvent event) {
        EntityPersister persister = event.getPersister();
        Object[] deleted = event.getDeletedState();
        if (deleted != null
                && EventSessions.of(event) instanceof EventSource session
                && persister.getNaturalIdCacheAccessStrategy() instanceof NaturalIdAccess access) {
            Object naturalId = persister.getNaturalIdMapping().extractNaturalIdFromEntityState(deleted);
            access.lock(session, access.generateCacheKey(naturalId, persister, session));
        }
        if (callsBack) {
            super.onPostDelete(event);
        }
    }
}
