package io.concordcache.raft.member.history;

import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Delivers each change once to the listeners in a member's own process, across snapshots, restarts of its Raft server and incarnations.
 * Thread-safe; listeners run with its lock, which a subscription does not need.
 */
public final class LocalListeners {
    /** How long the changes that a snapshot skips may delay the entries after it. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Subscriptions subscriptions = new Subscriptions();

    /** The position after the published changes. */
    private ChangeCursor published = new ChangeCursor(ClusterId.NONE, -1, Stamp.ZERO, 0);

    /** Stays set if an error interrupts the delivery. */
    private boolean isPublishing;

    private boolean hasMissed;

    /** Adds a listener for the changes of one cache. */
    public CacheStore.Subscription add(long cacheId, ChangeListener listener) {
        return subscriptions.add(cacheId, listener);
    }

    boolean isEmpty() {
        return subscriptions.isEmpty();
    }

    Set<Long> cacheIds() {
        return subscriptions.cacheIds();
    }

    /** Publishes the changes of the log entry that ends at this position, unless it is being replayed. */
    synchronized void applied(ChangeCursor end, List<Change> changes) {
        if (leavesLog(end) || end.isAfter(published)) {
            published = end;
            isPublishing = true;
            subscriptions.publish(changes);
            isPublishing = false;
        }
    }

    /** Reports a gap if there is one before this position; returns whether the published position is of another log. */
    private boolean leavesLog(ChangeCursor at) {
        boolean isOtherLog =
                !published.cluster().matches(at.cluster()) || !published.agreesWith(at.index(), at.stamp());
        if (isOtherLog || isPublishing || !published.belongsTo(at.cluster())) {
            isPublishing = false;
            published = new ChangeCursor(at.cluster(), published.index(), published.stamp(), 0);
            hasMissed = true;
            subscriptions.publishMissed();
        }
        return isOtherLog;
    }

    /** Fetches and publishes the changes that a snapshot at this position skips, or reports them as missed. Blocks. */
    public synchronized void skipTo(
            ChangeCursor snapshot, Function<StreamRequest.ReadChanges, CompletableFuture<Response>> peers) {
        if (leavesLog(snapshot)) {
            published = snapshot;
        } else if (snapshot.isAfter(published)) {
            ChangeCursor from = published;
            published = snapshot;
            isPublishing = true;
            long deadline = System.nanoTime() + CATCH_UP_NANOS;
            for (long cacheId : cacheIds()) {
                if (!catchUp(
                        from,
                        snapshot,
                        deadline,
                        at -> peers.apply(new StreamRequest.ReadChanges(cacheId, at, snapshot)))) {
                    hasMissed = true;
                    subscriptions.publishMissed(cacheId);
                }
            }
            isPublishing = false;
        }
    }

    private boolean catchUp(
            ChangeCursor from,
            ChangeCursor to,
            long deadline,
            Function<ChangeCursor, CompletableFuture<Response>> pages) {
        ChangeCursor at = from;
        try {
            while (to.isAfter(at)
                    && pages.apply(at).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                            instanceof Response.ChangePage page) {
                subscriptions.publish(page.changes());
                at = page.end();
            }
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !to.isAfter(at);
    }

    /** Called before {@link #rejoined} if the log was rolled back, which its timestamps need not show. */
    public synchronized void rolledBack() {
        hasMissed = true;
    }

    /** Called when an incarnation has stopped serving. */
    public synchronized void retired() {
        hasMissed = false;
    }

    /**
     * Called when the next incarnation is up to date. Repeats the report of a gap, because listeners can only now read what they missed.
     *
     * @param applied supplies the end of the applied log
     */
    public synchronized void rejoined(Supplier<ChangeCursor> applied) {
        ChangeCursor end = applied.get();
        if (published.isAfter(end)) {
            published = end;
            hasMissed = true;
        }
        if (hasMissed) {
            subscriptions.publishMissed();
        }
    }
}
