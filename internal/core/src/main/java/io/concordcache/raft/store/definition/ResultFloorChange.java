package io.concordcache.raft.store.definition;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ResultFloor;
import io.concordcache.raft.store.CacheStore;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Amends the {@link ResultFloor} of a cache. */
public final class ResultFloorChange {
    private ResultFloorChange() {}

    /** Changes nothing else, and does nothing if there is no such cache. Blocks and fails like {@link Definitions#change}. */
    public static void apply(CacheStore store, String name, UnaryOperator<ResultFloor> change, String reason) {
        for (CacheInfo now = store.cache(name); now != null; now = store.cache(name)) {
            CacheDefinition inForce = now.definition();
            ResultFloor floor = change.apply(Amendment.resultFloor(inForce));
            if (floor.equals(Amendment.resultFloor(inForce))) {
                return;
            }
            String by = Objects.requireNonNullElseGet(Amendment.by(inForce), () -> Definitions.self(store, reason));
            CacheDefinition next = Amendment.next(now, inForce, Amendment.asked(inForce), by);
            if (store.execute(new ControlCommand.CreateCache(Amendment.withResultFloor(next, floor)))
                    .held()) {
                Definitions.destroyAmendments(store, Amendment.ids(inForce));
                return;
            }
        }
    }
}
