package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.adapter.RefusedLoadMonitor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Knows whether the loads of one open cache are backdated, and reports their outcomes to a {@link RefusedLoadMonitor}. Thread-safe. */
public final class LoadObserver {
    /** For this long, a backdated load explains the refusal of a similarly old one. */
    private static final long RECENT_MILLIS = 30_000;

    private record Backdating(long lagMillis, long atMillis) {}

    private final CacheStore store;
    private final RefusedLoadMonitor monitor;
    private volatile @Nullable Backdating last;

    LoadObserver(CacheStore store, String cacheName) {
        this.store = store;
        this.monitor = new RefusedLoadMonitor(
                "Cache '" + cacheName + "'", "concord.replica-lag (JCache: the sourceAge of beginLoad)");
    }

    void onBackdated(Duration lag) {
        last = new Backdating(TimeUnit.MILLISECONDS.convert(lag), store.nowMillis());
    }

    /** Returns whether loads carry {@link Command.Write#LOAD}. That costs the members memory, which only backdated loads repay. */
    boolean marksLoads() {
        return last != null;
    }

    void onOutcome(Condition when, Outcome outcome) {
        if (outcome.held()) {
            onStored();
        } else if (!outcome.existed() && when instanceof Condition.AbsentSince since) {
            onRefused(since.stamp());
        }
    }

    void onStored() {
        monitor.onStored();
    }

    /** Reports a load whose key was written after its timestamp. */
    public void onRefused(long stamp) {
        long now = store.nowMillis();
        long source = Stamp.millis(stamp);
        Backdating known = last;
        long lag = known == null || now - known.atMillis > RECENT_MILLIS ? 0 : known.lagMillis;
        monitor.onRefused(source, now - source >= lag / 2 ? lag : 0, now);
    }

    /** See {@link RefusedLoadMonitor#onOutlived}. */
    public void onOutlived() {
        monitor.onOutlived(store.nowMillis());
    }
}
