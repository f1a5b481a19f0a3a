package io.concordcache.hibernate;

import io.concordcache.hibernate.check.CheckedCache;
import io.concordcache.hibernate.compat.jdbc.Parameters;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.WriteBackGuard;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.ConnectionChanges;
import io.concordcache.hibernate.write.WriteTranslator;
import io.concordcache.raft.node.NodeRegistry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Gives the database check access to the regions of a session factory. */
final class FactoryCheck implements CheckedCache {
    private final RegionContext context;
    private final WriteTranslator translator;
    private final Supplier<List<BaseRegion>> regions;
    private final Runnable createQuerySpaces;

    /** Cached methods learn of a foreign change only after its clear, because they would load from the regions again. */
    private final AtomicBoolean hasForeignChange = new AtomicBoolean();

    FactoryCheck(
            RegionContext context,
            WriteTranslator translator,
            Supplier<List<BaseRegion>> regions,
            Runnable createQuerySpaces) {
        this.context = context;
        this.translator = translator;
        this.regions = regions;
        this.createQuerySpaces = createQuerySpaces;
    }

    @Override
    public List<BaseRegion> regions() {
        return regions.get();
    }

    @Override
    public void clear(List<BaseRegion> stale) {
        stale.forEach(region -> context.store().clear(Set.of(RoleHandle.ofRegion(region)), ClearCause.DATABASE_CHECK));
        if (stale.stream().anyMatch(BaseRegion::isTimestamps)) {
            createQuerySpaces.run();
        }
        if (hasForeignChange.getAndSet(false)) {
            NodeRegistry.databaseChanges(context.store().store()).report();
        }
    }

    @Override
    public void onForeignChange() {
        hasForeignChange.set(true);
        if (context.writeBackGuard() instanceof WriteBackGuard guard) {
            guard.distrustEarlierHits();
        }
    }

    @Override
    public void reportForeignChange() {
        if (context.writeBackGuard() instanceof WriteBackGuard guard) {
            guard.distrustEarlierHitsOfOthers(regions());
        }
    }

    @Override
    public ConnectionChanges everything() {
        ConnectionChanges changes = new ConnectionChanges();
        translator.anything().addTo(changes, new Parameters());
        return changes;
    }
}
