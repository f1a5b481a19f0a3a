package io.concordcache.hibernate.compat.event;

import io.concordcache.hibernate.compat.connection.Callers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PersistContext;
import org.hibernate.event.spi.PersistEvent;
import org.hibernate.event.spi.PersistEventListener;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;

/** Announces the argument of {@code persist}, for whose assigned id Hibernate looks into the cache next. Thread-safe. */
public final class PersistObserver implements PersistEventListener {
    private static final List<EventType<PersistEventListener>> EVENTS =
            List.of(EventType.PERSIST, EventType.PERSIST_ONFLUSH);

    private final BiConsumer<SharedSessionContractImplementor, Object> listener;

    private PersistObserver(BiConsumer<SharedSessionContractImplementor, Object> listener) {
        this.listener = listener;
    }

    /** Must follow all integrators. */
    public static void install(
            SessionFactoryImplementor factory, BiConsumer<SharedSessionContractImplementor, Object> listener) {
        for (EventType<PersistEventListener> type : EVENTS) {
            if (listeners(factory, type).stream().noneMatch(PersistObserver.class::isInstance)) {
                group(factory, type).prependListener(new PersistObserver(listener));
            }
        }
    }

    /** Returns whether Hibernate is checking an argument that may not be the announced one, because the application's listener precedes Hibernate's or has replaced this one. */
    public static boolean isUnannounced(SessionFactoryImplementor factory) {
        for (EventType<PersistEventListener> type : EVENTS) {
            List<PersistEventListener> all = listeners(factory, type);
            if (all.size() < 2
                    || !(all.get(0) instanceof PersistObserver)
                    || !all.get(1).getClass().getName().startsWith("org.hibernate.")) {
                return Callers.isPersist();
            }
        }
        return false;
    }

    private static List<PersistEventListener> listeners(
            SessionFactoryImplementor factory, EventType<PersistEventListener> type) {
        List<PersistEventListener> registered = new ArrayList<>(2);
        group(factory, type).fireEventOnEachListener(registered, (each, all) -> all.add(each));
        return registered;
    }

    private static EventListenerGroup<PersistEventListener> group(
            SessionFactoryImplementor factory, EventType<PersistEventListener> type) {
        return factory.getEventEngine().getListenerRegistry().getEventListenerGroup(type);
    }

    @Override
    public void onPersist(PersistEvent event) {
        LazyInitializer proxy = HibernateProxy.extractLazyInitializer(event.getObject());
        if (proxy == null || !proxy.isUninitialized()) {
            listener.accept(event.getSession(), proxy == null ? event.getObject() : proxy.getImplementation());
        }
    }

    @Override
    public void onPersist(PersistEvent event, PersistContext createdAlready) {
        onPersist(event);
    }
}
