package io.concordcache.hibernate.compat;

import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.internal.DefaultLoadEventListener;
import org.hibernate.event.service.spi.DuplicationStrategy;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.tool.schema.Action;
import org.jspecify.annotations.Nullable;

/** Wraps Hibernate's standard load listener, which ignores the read-only option of a load on a hit. */
public final class LoadListenerAdapter implements LoadEventListener {
    /** Is called on the session's thread. */
    public interface Listener {
        /** Returns what runs after the load, even if that fails. */
        Runnable beforeLoad(SharedSessionContractImplementor session, LoadEventListener.LoadType type);
    }

    private final Listener listener;

    /** Null if the application has removed it. */
    private @Nullable LoadEventListener standard;

    private LoadListenerAdapter(Listener listener) {
        this.listener = listener;
    }

    public static void register(EventListenerGroup<LoadEventListener> group, Listener observer) {
        group.addDuplicationStrategy(new DuplicationStrategy() {
            @Override
            public boolean areMatch(Object added, Object original) {
                if (added instanceof LoadListenerAdapter adapter
                        && original instanceof DefaultLoadEventListener found) {
                    adapter.standard = found;
                    return true;
                }
                return false;
            }

            @Override
            public Action getAction() {
                return Action.REPLACE_ORIGINAL;
            }
        });
        group.appendListener(new LoadListenerAdapter(observer));
    }

    @Override
    public void onLoad(LoadEvent event, LoadEventListener.LoadType type) {
        if (standard == null) {
            return;
        }
        EventSource session = event.getSession();
        Runnable end = listener.beforeLoad(session, type);
        Runnable restore =
                SessionInternals.applyReadOnly(session, type.isAllowProxyCreation() ? null : event.getReadOnly());
        try {
            standard.onLoad(event, type);
        } finally {
            restore.run();
            end.run();
        }
    }
}
