package io.concordcache.hibernate.compat.event;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import jakarta.persistence.EntityNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.hibernate.UnresolvableObjectException;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.internal.DefaultInitializeCollectionEventListener;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.event.spi.InitializeCollectionEventListener;

/** Wraps the listeners that initialize collections. Extends the standard one, so that an application that replaces it later still finds it. */
public final class CollectionListenerAdapter extends DefaultInitializeCollectionEventListener {
    private final List<InitializeCollectionEventListener> wrapped = new ArrayList<>();
    private final BiConsumer<InitializeCollectionEvent, Runnable> around;
    private final Consumer<InitializeCollectionEvent> onMissingRow;

    private CollectionListenerAdapter(
            BiConsumer<InitializeCollectionEvent, Runnable> around, Consumer<InitializeCollectionEvent> onMissingRow) {
        this.around = around;
        this.onMissingRow = onMissingRow;
    }

    /**
     * Must follow all integrators.
     *
     * @param around is given the initialization, and must run it
     * @param onMissingRow is told of a collection that fails because it refers to a row that does not exist
     */
    public static void install(
            SessionFactoryImplementor factory,
            BiConsumer<InitializeCollectionEvent, Runnable> around,
            Consumer<InitializeCollectionEvent> onMissingRow) {
        EventListenerGroup<InitializeCollectionEventListener> group = factory.getServiceRegistry()
                .requireService(EventListenerRegistry.class)
                .getEventListenerGroup(EventType.INIT_COLLECTION);
        CollectionListenerAdapter adapter = new CollectionListenerAdapter(around, onMissingRow);
        group.fireEventOnEachListener(adapter.wrapped, (each, all) -> all.add(each));
        group.clearListeners();
        group.appendListener(adapter);
    }

    @Override
    public void onInitializeCollection(InitializeCollectionEvent event) {
        try {
            around.accept(event, () -> initialize(event));
        } finally {
            ConnectionObserver.onOperation(event.getSession());
        }
    }

    private void initialize(InitializeCollectionEvent event) {
        try {
            wrapped.forEach(each -> each.onInitializeCollection(event));
        } catch (UnresolvableObjectException | EntityNotFoundException e) {
            onMissingRow.accept(event);
            throw e;
        }
    }
}
