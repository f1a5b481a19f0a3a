package io.concordcache.raft.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Sums the counts of the roles that this JVM's session factories cache in one store. Thread-safe. Internal to Concord. */
public final class RoleUses {
    /** Puts the greatest loss first: wrong hits, then misses that have a remedy, then other misses. Unused roles come last. */
    public static final Comparator<RoleUse> BY_LOSS = Comparator.comparingLong(RoleUse::wrongHits)
            .thenComparing(use -> use.remedy().isPresent())
            .thenComparingLong(RoleUse::totalMisses)
            .thenComparingLong(RoleUse::hits)
            .reversed()
            .thenComparing(RoleUse::role);

    private final List<Supplier<List<RoleUse>>> sources = new ArrayList<>();

    /** The final counts of closed sources, so that totals never decrease. */
    private final NavigableMap<RoleUse, RoleUse> closed =
            new TreeMap<>(Comparator.comparing(RoleUse::cacheName).thenComparing(RoleUse::role));

    RoleUses() {}

    /** Returns the counts of a store. */
    public static RoleUses of(CacheStore store) {
        return StoreInstruments.of(store).roleUses();
    }

    /** Registers a source, which is called from any thread and must not block. */
    public synchronized CacheStore.Subscription add(Supplier<List<RoleUse>> source) {
        sources.add(source);
        return () -> remove(source);
    }

    private synchronized void remove(Supplier<List<RoleUse>> source) {
        if (sources.remove(source)) {
            source.get().forEach(use -> closed.merge(use, use, RoleUse::plus));
        }
    }

    /** Returns the totals, ordered by cache and role. */
    public synchronized List<RoleUse> now() {
        Map<RoleUse, RoleUse> sums = new TreeMap<>(closed);
        sources.forEach(source -> source.get().forEach(use -> sums.merge(use, use, RoleUse::plus)));
        return List.copyOf(sums.values());
    }
}
