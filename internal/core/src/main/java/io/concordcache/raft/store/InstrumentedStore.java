package io.concordcache.raft.store;

import io.concordcache.raft.store.metrics.StoreObserver;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store whose statistics are in {@link StoreInstruments}, as those of all Concord's stores are. It is separate from {@link CacheStore} so
 * that an application's stores and proxies keep their defaults, and are never called with an unknown method. Internal to Concord.
 */
public interface InstrumentedStore extends CacheStore {

    /** Returns the same instruments on each call; a wrapper returns those of its delegate. Does not block. */
    StoreInstruments instruments();

    @Override
    default Subscription observe(StoreObserver observer) {
        return instruments().observers().add(observer);
    }

    @Override
    default void used(String cache, StoreObserver.Use use, long nanos) {
        instruments().observers().used(cache, use, nanos);
    }

    @Override
    default Subscription countUse(String cache, Supplier<CacheUse> counts) {
        return instruments().cacheUses().add(cache, counts);
    }

    @Override
    default SqlChangeSources sqlChanges() {
        return instruments().sqlChanges();
    }

    @Override
    default RoleClears roleClears() {
        return instruments().roleClears();
    }

    @Override
    default void trace(@Nullable Tracing tracing) {
        instruments().traces().set(tracing);
    }

    @Override
    default @Nullable Tracing tracing() {
        return instruments().traces().get();
    }
}
