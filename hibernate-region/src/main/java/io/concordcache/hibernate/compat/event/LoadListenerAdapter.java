package io.concordcache.hibernate.compat.event;

import io.concordcache.hibernate.compat.reflect.SessionInternals;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.internal.DefaultLoadEventListener;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;

/**
 * Wraps the load listeners, because Hibernate ignores the read-only option and the fetch plan of a load on a hit. Extends the standard one, so that an application that
 * replaces it later still finds it.
 */
public final class LoadListenerAdapter extends DefaultLoadEventListener {
    /** Is called on the session's thread. */
    public interface Listener {
        /** Must run the loader once, and may give it another type of load. */
        void aroundLoad(LoadEvent event, LoadEventListener.LoadType type, LoadEventListener loader);
    }

    private final Listener observer;
    private final LoadEventListener loader;

    private LoadListenerAdapter(Listener observer, List<LoadEventListener> wrapped) {
        this.observer = observer;
        this.loader = (event, type) -> {
            for (LoadEventListener each : wrapped) {
                each.onLoad(event, type);
            }
        };
    }

    /** Must follow all integrators. */
    public static void install(SessionFactoryImplementor factory, Listener observer) {
        EventListenerGroup<LoadEventListener> group = factory.getServiceRegistry()
                .requireService(EventListenerRegistry.class)
                .getEventListenerGroup(EventType.LOAD);
        List<LoadEventListener> registered = new ArrayList<>();
        group.fireEventOnEachListener(registered, (each, all) -> all.add(each));
        group.clearListeners();
        group.appendListener(new LoadListenerAdapter(observer, registered));
    }

    @Override
    public void onLoad(LoadEvent event, LoadEventListener.LoadType type) {
        EventSource session = event.getSession();
        Runnable restore =
                SessionInternals.applyReadOnly(session, type.isAllowProxyCreation() ? null : event.getReadOnly());
        try {
            observer.aroundLoad(event, type, loader);
        } finally {
            restore.run();
        }
    }
}
