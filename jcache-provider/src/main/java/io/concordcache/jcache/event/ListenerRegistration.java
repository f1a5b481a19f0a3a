package io.concordcache.jcache.event;

import io.concordcache.jcache.CacheEventGapListener;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.jcache.operation.ExceptionTranslator;
import io.concordcache.jcache.operation.UserCallback;
import io.concordcache.jcache.operation.UserCallbackFactory;
import java.util.List;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Factory;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryEventFilter;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryListener;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** A listener and its filter, created from a listener configuration. */
public final class ListenerRegistration<K, V> {
    private final CacheEntryListenerConfiguration<K, V> configuration;
    private final UserCallback<CacheEntryListener<? super K, ? super V>> listener;
    private final @Nullable UserCallback<CacheEntryEventFilter<? super K, ? super V>> filter;

    /** @throws CacheException if the listener or the filter cannot be created */
    public ListenerRegistration(CacheEntryListenerConfiguration<K, V> configuration, UserCallbackFactory factory) {
        this.configuration = configuration;
        this.listener = factory.create(configuration.getCacheEntryListenerFactory(), "cache entry listener");
        Factory<CacheEntryEventFilter<? super K, ? super V>> filterFactory =
                configuration.getCacheEntryEventFilterFactory();
        this.filter = filterFactory == null ? null : factory.create(filterFactory, "cache entry event filter");
    }

    CacheEntryListenerConfiguration<K, V> configuration() {
        return configuration;
    }

    boolean isSynchronous() {
        return configuration.isSynchronous();
    }

    boolean wantsOldValue() {
        return configuration.isOldValueRequired();
    }

    /** Returns the listener and the filter, which are closed on deregistration. */
    List<UserCallback<?>> userObjects() {
        return filter == null ? List.of(listener) : List.of(listener, filter);
    }

    boolean listensTo(EventType type) {
        return switch (type) {
            case CREATED -> listener.object() instanceof CacheEntryCreatedListener;
            case UPDATED -> listener.object() instanceof CacheEntryUpdatedListener;
            case REMOVED -> listener.object() instanceof CacheEntryRemovedListener;
            case EXPIRED -> listener.object() instanceof CacheEntryExpiredListener;
        };
    }

    boolean listensToGaps() {
        return listener.object() instanceof CacheEventGapListener;
    }

    /** Tells the listener of a gap, if it asks for that. Returns false if it has met an outage, and must be told again. Only a {@link VirtualMachineError} is thrown. */
    boolean deliverGap(Cache<K, V> source) {
        try {
            listener.run(target -> {
                if (target instanceof CacheEventGapListener gaps) {
                    gaps.onGap(source);
                }
            });
        } catch (CacheUnavailableException e) {
            return false;
        } catch (Throwable e) {
            LoggerFactory.getLogger(ListenerRegistration.class)
                    .warn(
                            "a listener of cache '{}' failed to handle a gap",
                            source.getName(),
                            ExceptionTranslator.userCause(e));
        }
        return true;
    }

    /**
     * Passes the event to the listener if the filter accepts it.
     *
     * @throws CacheEntryListenerException wrapping anything that either throws, except a {@link VirtualMachineError}
     */
    void deliver(ConcordEvent<K, V> event) {
        try {
            if (filter == null || filter.call(target -> passes(target, event))) {
                listener.run(target -> call(target, event));
            }
        } catch (CacheEntryListenerException e) {
            throw e;
        } catch (Throwable e) {
            throw new CacheEntryListenerException("a cache entry listener failed", ExceptionTranslator.userCause(e));
        }
    }

    @SuppressWarnings("unchecked") // a filter for supertypes accepts events of subtypes
    private static <A, B> boolean passes(CacheEntryEventFilter<A, B> filter, CacheEntryEvent<?, ?> event) {
        return filter.evaluate((CacheEntryEvent<? extends A, ? extends B>) event);
    }

    @SuppressWarnings("unchecked") // a listener for supertypes accepts events of subtypes
    private static <A, B> void call(CacheEntryListener<A, B> listener, CacheEntryEvent<?, ?> event) {
        Iterable<CacheEntryEvent<? extends A, ? extends B>> events =
                List.of((CacheEntryEvent<? extends A, ? extends B>) event);
        switch (event.getEventType()) {
            case CREATED -> ((CacheEntryCreatedListener<A, B>) listener).onCreated(events);
            case UPDATED -> ((CacheEntryUpdatedListener<A, B>) listener).onUpdated(events);
            case REMOVED -> ((CacheEntryRemovedListener<A, B>) listener).onRemoved(events);
            case EXPIRED -> ((CacheEntryExpiredListener<A, B>) listener).onExpired(events);
        }
    }
}
