package io.concordcache.raft.member.replica;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.FatalErrors;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.member.history.LocalListeners;
import io.concordcache.raft.store.CacheUses;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.Observers;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.ShardChange;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.store.Traces;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The registered listeners, observers and counters of a store, and other state that outlives an incarnation of its
 * member.
 */
public record StoreRegistrations(
        Observers observers,
        Traces traces,
        Subscriptions subscriptions,
        LocalListeners listeners,
        CacheUses uses,
        Supplier<List<RoleUse>> roles,
        CircuitBreaker breaker,
        MemoryBudget memory,
        FatalErrors errors,
        Function<String, CacheDefinition> serverDefinitions,
        AtomicReference<ShardChange.@Nullable Handler> shardAdmin) {
    public StoreRegistrations(
            CircuitBreaker breaker,
            MemoryBudget memory,
            FatalErrors errors,
            Function<String, CacheDefinition> serverDefinitions,
            Supplier<List<RoleUse>> roles) {
        this(
                new Observers(),
                Traces.found(),
                new Subscriptions(),
                new LocalListeners(),
                new CacheUses(),
                roles,
                breaker,
                memory,
                errors,
                serverDefinitions,
                new AtomicReference<>());
    }
}
