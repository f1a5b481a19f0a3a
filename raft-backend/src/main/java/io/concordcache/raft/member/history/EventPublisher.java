package io.concordcache.raft.member.history;

import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.wire.ChangeCursor;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Passes the changes of applied log entries to listeners once they are stable. A leader applies an entry while lease holders can still
 * read the old value, and a read that follows an event must not be older than the event. Thread-safe.
 */
public final class EventPublisher {
    private record AppliedEntry(ChangeCursor end, List<Change> changes) {}

    private final ChangeHistory history;
    private final LocalListeners listeners;
    private final Runnable flushStreams;
    private final Queue<AppliedEntry> unstable = new ArrayDeque<>();
    private long appliedIndex = -1;
    private long stableIndex = -1;

    /** @param flushStreams sends clients the changes that the history has withheld; must not block */
    public EventPublisher(ChangeHistory history, LocalListeners listeners, Runnable flushStreams) {
        this.history = history;
        this.listeners = listeners;
        this.flushStreams = flushStreams;
    }

    /** Records the changes of the log entry that ends at this position, unless it is being replayed. */
    public synchronized void applied(ChangeCursor end, List<Change> changes) {
        if (end.index() > appliedIndex) {
            appliedIndex = end.index();
            history.append(end.index(), end.stamp(), changes);
            // A starting member has no listeners, and must not keep the changes of its whole log.
            unstable.add(new AppliedEntry(end, listeners.isEmpty() ? List.of() : changes));
            publish();
        }
    }

    /** Publishes the changes up to this index, including those that are applied later. */
    public synchronized void advanceStable(long index) {
        stableIndex = Math.max(stableIndex, index);
        publish();
        if (history.advanceStable(stableIndex)) {
            flushStreams.run();
        }
    }

    private void publish() {
        for (AppliedEntry first = unstable.peek(); first != null; first = unstable.peek()) {
            if (first.end.index() > stableIndex && !first.changes.isEmpty()) {
                return;
            }
            unstable.remove();
            listeners.applied(first.end, first.changes);
        }
    }

    /** Continues after a snapshot. Returns whether it skips entries, whose changes the {@link LocalListeners} must then fetch. */
    public synchronized boolean skipTo(ChangeCursor snapshot) {
        if (snapshot.index() <= appliedIndex) {
            return false;
        }
        appliedIndex = snapshot.index();
        unstable.clear();
        history.skipTo(snapshot.index(), snapshot.stamp());
        return true;
    }
}
