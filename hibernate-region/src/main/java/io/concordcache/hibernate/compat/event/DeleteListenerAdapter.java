package io.concordcache.hibernate.compat.event;

import java.util.function.Consumer;
import org.hibernate.event.internal.PostDeleteEventListenerStandardImpl;
import org.hibernate.event.service.spi.DuplicationStrategy;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.spi.PostDeleteEvent;
import org.hibernate.event.spi.PostDeleteEventListener;
import org.hibernate.tool.schema.Action;

/** Observes deletes in place of Hibernate's standard listener, because any other listener makes Hibernate load each entity before deleting it. */
public final class DeleteListenerAdapter extends PostDeleteEventListenerStandardImpl {
    private final Consumer<PostDeleteEvent> listener;

    /** Whether this replaced the standard listener, and so must run the entity lifecycle callbacks. */
    private boolean callsBack;

    private DeleteListenerAdapter(Consumer<PostDeleteEvent> listener) {
        this.listener = listener;
    }

    public static void register(EventListenerGroup<PostDeleteEventListener> group, Consumer<PostDeleteEvent> observer) {
        group.addDuplicationStrategy(new DuplicationStrategy() {
            @Override
            public boolean areMatch(Object listener, Object original) {
                if (listener instanceof DeleteListenerAdapter added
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
        group.appendListener(new DeleteListenerAdapter(observer));
    }

    @Override
    public void onPostDelete(PostDeleteEvent event) {
        listener.accept(event);
        if (callsBack) {
            super.onPostDelete(event);
        }
    }
}
