package io.concordcache.raft.member.replica;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.FatalErrors;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.history.LocalListeners;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.admin.ShardChange;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The registered listeners, observers and counters of a store, and other state that outlives an incarnation of its
 * member.
 */
public record StoreRegistrations(
        StoreInstruments instruments,
        Subscriptions subscriptions,
        LocalListeners listeners,
        CircuitBreaker breaker,
        MemoryBudget memory,
        FatalErrors errors,
        Function<String, CacheDefinition> serverDefinitions,
        AtomicReference<ShardChange.@Nullable Handler> shardAdmin) {
    public StoreRegistrations(
            CircuitBreaker breaker,
            MemoryBudget memory,
            FatalErrors errors,
            Function<String, CacheDefinition> serverDefinitions) {
        this(
                new StoreInstruments(Traces.found(), memory),
                new Subscriptions(),
                new LocalListeners(),
                breaker,
                memory,
                errors,
                serverDefinitions,
                new AtomicReference<>());
    }
}
