package io.concordcache.hibernate.region;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Measures one kind of a client's remote lookups, whether or not sessions wait for them. Thread-safe. */
public final class RemoteLookups {
    private volatile LookupHistory history = LookupHistory.INITIAL;
    private volatile long clears;

    /** Takes the number of this client's clears of the entries so far, and returns this instance. */
    RemoteLookups after(long ownClears) {
        if (ownClears > clears) {
            recordClears(ownClears);
        }
        return this;
    }

    private synchronized void recordClears(long ownClears) {
        clears = ownClears;
        history = history.afterClear();
    }

    /** Returns false if a session should report a miss at once, so that its statement overlaps the lookup. */
    public boolean isWorthWaiting() {
        return history.isWorthWaiting();
    }

    /** Records a lookup that has just ended. */
    public synchronized void record(boolean isHit, long beganNanos) {
        history = history.afterLookup(isHit, System.nanoTime() - beganNanos);
    }

    /**
     * Records a prefetch that nobody waits for, once it has succeeded.
     *
     * @param request null if none could be sent
     * @param isHit runs on a store thread, and must not block
     */
    public <T> void measure(@Nullable CompletableFuture<T> request, Predicate<T> isHit) {
        if (request == null) {
            recordOmission();
        } else {
            long began = System.nanoTime();
            var _ = request.thenAccept(found -> record(isHit.test(found), began));
        }
    }

    /** Records a lookup whose outcome stays unknown. */
    synchronized void recordOmission() {
        history = history.afterOmittedLookup();
    }

    synchronized void recordStatement(long nanos) {
        history = history.afterStatement(nanos);
    }
}
