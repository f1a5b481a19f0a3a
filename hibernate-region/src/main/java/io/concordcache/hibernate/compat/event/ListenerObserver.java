package io.concordcache.hibernate.compat.event;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.compat.reflect.Proxies;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Interceptor;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.internal.DefaultPreLoadEventListener;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.PreInsertEvent;
import org.hibernate.event.spi.PreInsertEventListener;
import org.hibernate.event.spi.PreLoadEvent;
import org.hibernate.event.spi.PreLoadEventListener;
import org.hibernate.event.spi.PreUpdateEvent;
import org.hibernate.event.spi.PreUpdateEventListener;
import org.hibernate.internal.EmptyInterceptor;

/**
 * Surrounds the listeners that can change an entity's state or veto its write. A listener of the cache could not do that, because applications add theirs
 * at any time and in any position.
 */
public final class ListenerObserver {
    private static final boolean INTERCEPTS_STATELESS_ROWS = HibernateVersion.isAtLeast(8, 0);

    private static final List<Class<?>> HIBERNATES_INTERCEPTORS = List.of(Interceptor.class, EmptyInterceptor.class);

    private static final ClassValue<Boolean> INTERCEPTS_LOADS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> interceptor) {
            return interceptor != EmptyInterceptor.class
                    && Stream.of(interceptor.getMethods())
                            .anyMatch(each -> each.getName().equals("onLoad")
                                    && !HIBERNATES_INTERCEPTORS.contains(each.getDeclaringClass()));
        }
    };

    /** Is called on the session's thread. */
    public interface LoadObserver {
        /**
         * Precedes the listeners of a load or a hit, and returns what must follow them.
         *
         * @param mayChange whether the application has a listener or an interceptor for it
         */
        Runnable beforeListeners(PreLoadEvent event, boolean mayChange);
    }

    private ListenerObserver() {}

    /**
     * Decorates a session factory's listeners.
     *
     * @param beforeUpdate follows the application's listeners
     */
    public static void install(
            SessionFactoryImplementor factory,
            LoadObserver loads,
            Consumer<PreInsertEvent> onVeto,
            Consumer<PreUpdateEvent> beforeUpdate) {
        Object groups = Coupling.LISTENER_GROUPS.get(factory);
        if (!Proxies.isProxy(Coupling.PRE_LOAD_LISTENERS.get(groups))) {
            observeLoads(groups, loads);
            observeInserts(groups, onVeto);
            observeUpdates(groups, beforeUpdate);
        }
    }

    /** Returns whether an interceptor may change the state of a row although no event announces that. */
    public static boolean interceptsUnseen(SharedSessionContractImplementor session) {
        return INTERCEPTS_STATELESS_ROWS && !(session instanceof EventSource) && interceptsLoads(session);
    }

    private static boolean interceptsLoads(SharedSessionContractImplementor session) {
        return INTERCEPTS_LOADS.get(session.getInterceptor().getClass());
    }

    private static void observeLoads(Object groups, LoadObserver loads) {
        Iterable<PreLoadEventListener> listeners = listenersOf(Coupling.PRE_LOAD_LISTENERS, groups);
        Proxies.decorate(Coupling.PRE_LOAD_LISTENERS.member(), groups, (_, arguments, invocation) -> {
            if (arguments == null || !(arguments[0] instanceof PreLoadEvent event)) {
                return invocation.proceed();
            }
            boolean mayChange = interceptsLoads(event.getSession());
            for (PreLoadEventListener each : listeners) {
                mayChange |= each.getClass() != DefaultPreLoadEventListener.class;
            }
            return Proxies.proceed(invocation, loads.beforeListeners(event, mayChange));
        });
    }

    private static void observeInserts(Object groups, Consumer<PreInsertEvent> onVeto) {
        Iterable<PreInsertEventListener> listeners = listenersOf(Coupling.PRE_INSERT_LISTENERS, groups);
        List<PreInsertEventListener> all = List.of(event -> {
            boolean isVetoed = false;
            for (PreInsertEventListener each : listeners) {
                isVetoed |= each.onPreInsert(event);
            }
            if (isVetoed) {
                onVeto.accept(event);
            }
            return isVetoed;
        });
        Proxies.decorate(
                Coupling.PRE_INSERT_LISTENERS.member(),
                groups,
                (method, _, invocation) -> Coupling.GROUP_LISTENERS.hasName(method) ? all : invocation.proceed());
    }

    private static void observeUpdates(Object groups, Consumer<PreUpdateEvent> beforeUpdate) {
        Iterable<PreUpdateEventListener> listeners = listenersOf(Coupling.PRE_UPDATE_LISTENERS, groups);
        List<PreUpdateEventListener> all = List.of(event -> {
            boolean isVetoed = false;
            for (PreUpdateEventListener each : listeners) {
                isVetoed |= each.onPreUpdate(event);
            }
            beforeUpdate.accept(event);
            return isVetoed;
        });
        Proxies.decorate(Coupling.PRE_UPDATE_LISTENERS.member(), groups, (method, _, invocation) -> {
            if (Coupling.GROUP_LISTENERS.hasName(method)) {
                return all;
            }
            if (method.equals("isEmpty")) {
                return false;
            }
            return invocation.proceed();
        });
    }

    /** Returns a view of the listeners that the group has at each time. */
    @SuppressWarnings({"unchecked", "deprecation"}) // Hibernate itself asks for them so
    private static <T> Iterable<T> listenersOf(Coupling field, Object groups) {
        EventListenerGroup<T> group = (EventListenerGroup<T>) field.get(groups);
        return () -> group.listeners().iterator();
    }
}
