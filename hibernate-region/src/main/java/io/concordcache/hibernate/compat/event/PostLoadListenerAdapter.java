package io.concordcache.hibernate.compat.event;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.internal.DefaultPostLoadEventListener;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.jspecify.annotations.Nullable;

/** Replaces the listener that calls {@code @PostLoad} methods by one that can defer them until an entity's associations are loaded. Thread-safe. */
public final class PostLoadListenerAdapter extends DefaultPostLoadEventListener {
    /** Is called on the session's thread. */
    public interface Scheduler {
        /** Returns what runs the session's callbacks later, or null to run them now. */
        @Nullable
        Executor deferralOf(SharedSessionContractImplementor session);
    }

    private final Scheduler scheduler;

    private PostLoadListenerAdapter(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Must follow all integrators. */
    public static void install(SessionFactoryImplementor factory, Scheduler scheduler) {
        EventListenerGroup<PostLoadEventListener> group = factory.getServiceRegistry()
                .requireService(EventListenerRegistry.class)
                .getEventListenerGroup(EventType.POST_LOAD);
        List<PostLoadEventListener> registered = new ArrayList<>();
        group.fireEventOnEachListener(registered, (each, all) -> all.add(each));
        group.clearListeners();
        for (PostLoadEventListener each : registered) {
            group.appendListener(
                    each.getClass() == DefaultPostLoadEventListener.class
                            ? new PostLoadListenerAdapter(scheduler)
                            : each);
        }
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        Executor deferral = scheduler.deferralOf(event.getSession());
        if (deferral == null) {
            super.onPostLoad(event);
            return;
        }
        PostLoadEvent copy = new PostLoadEvent(event.getSession()) // the session reuses its event
                .setEntity(event.getEntity())
                .setId(event.getId())
                .setPersister(event.getPersister());
        deferral.execute(() -> super.onPostLoad(copy));
    }
}
