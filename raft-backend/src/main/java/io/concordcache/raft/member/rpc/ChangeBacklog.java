package io.concordcache.raft.member.rpc;

import io.concordcache.raft.store.BufferPool;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the unsent changes of all streams of a member within one limit, by dropping those of the stream that lags most. The largest
 * batch is exempt, so that a change of any value can wait for its connection. Thread-safe.
 */
final class ChangeBacklog {
    /** The cost of a change in a stream's list, including spare capacity. */
    private static final int REFERENCE_BYTES = 8;

    private final BufferPool.Account account;
    private final Collection<ChangeStream> streams = new ConcurrentLinkedQueue<>();

    /** Guarded by this. */
    private long counted;

    ChangeBacklog(BufferPool.Account account) {
        this.account = account;
    }

    /** Returns the active streams: those that have something to send, or report every log entry. They add and remove themselves. */
    Collection<ChangeStream> streams() {
        return streams;
    }

    /**
     * Sends pending changes after a connection has become ready or has closed. The caller must hold no stream's lock.
     */
    void resume() {
        for (ChangeStream stream : streams) {
            if (stream.waitingBytes() > 0) {
                stream.flush();
            }
        }
        var _ = recount();
    }

    /**
     * Enforces the limit after the streams have queued the changes of an entry. The caller must hold no stream's lock.
     */
    void enforce() {
        for (ChangeStream slowest = recount(); slowest != null; slowest = recount()) {
            slowest.missed();
        }
    }

    /**
     * Updates the account, and returns the stream whose backlog to drop; null if the limit holds. Takes no stream's
     * lock.
     */
    private synchronized @Nullable ChangeStream recount() {
        // The streams of a cache share their changes, so the longest backlog contains the others.
        Map<Long, Long> longest = null;
        long bytes = 0;
        long exempt = 0;
        ChangeStream slowest = null;
        for (ChangeStream stream : streams) {
            long waiting = stream.waitingBytes();
            if (waiting > 0) {
                longest = longest == null ? new HashMap<>() : longest;
                longest.merge(stream.cacheId(), waiting, Math::max);
                bytes += (long) REFERENCE_BYTES * stream.waitingChanges();
                exempt = Math.max(exempt, stream.largestBatchBytes());
                slowest = slowest == null || stream.oldestIndex() < slowest.oldestIndex() ? stream : slowest;
            }
        }
        if (longest != null) {
            bytes += longest.values().stream().mapToLong(Long::longValue).sum();
        }
        if (bytes != counted) {
            account.add(bytes - counted);
            counted = bytes;
        }
        return slowest != null && bytes - exempt > account.limit() ? slowest : null;
    }
}
