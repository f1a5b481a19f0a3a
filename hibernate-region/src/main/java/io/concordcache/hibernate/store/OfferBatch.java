package io.concordcache.hibernate.store;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Best-effort commands that share a log entry, such as a query's result and its guards. Closing it sends them. Confined to one thread. */
public final class OfferBatch implements AutoCloseable {
    private final StoreConnection store;
    private final List<RegionHandle> regions = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();
    private final List<CompletableFuture<List<Outcome>>> outcomes = new ArrayList<>();

    public OfferBatch(StoreConnection store) {
        this.store = store;
    }

    /** As {@link StoreConnection#offer}. */
    public @Nullable CompletableFuture<List<Outcome>> add(RegionHandle region, Command command) {
        if (!store.acceptsLoad(region)) {
            return null;
        }
        regions.add(region);
        commands.add(command);
        outcomes.add(new CompletableFuture<>());
        return outcomes.getLast();
    }

    @Override
    public void close() {
        if (commands.isEmpty()) {
            return;
        }
        try {
            List<CompletableFuture<List<Outcome>>> sent = store.offerAll(regions, commands);
            for (int i = 0; i < sent.size(); i++) {
                CompletableFuture<List<Outcome>> promised = outcomes.get(i);
                var _ = sent.get(i).whenComplete((result, failure) -> {
                    var _ = failure == null ? promised.complete(result) : promised.completeExceptionally(failure);
                });
            }
        } catch (RuntimeException | Error e) {
            outcomes.forEach(promised -> promised.completeExceptionally(e));
            throw e;
        }
    }
}
