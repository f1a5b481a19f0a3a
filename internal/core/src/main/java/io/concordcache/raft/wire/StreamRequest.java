package io.concordcache.raft.wire;

import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.store.ReadLevel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request that opens, controls or supplies a stream of responses. */
public sealed interface StreamRequest extends Request {

    /** Controls the stream that the id of its frame names. */
    sealed interface StreamControl {}

    /**
     * Opens a stream on a link. Its responses repeat the id of this frame, and end with {@link Response.Done} or {@link Response.Failed}.
     *
     * @param request a {@link Keys}, {@link Subscribe}, {@link Resume} or {@link Backup}
     * @param needsValues whether changes must include their entries
     * @param filter null unless it is a change stream
     * @param window the initial credit in bytes. The member pauses when its responses have used it up; the last may exceed it
     */
    record OpenStream(
            Request request, boolean needsValues, @Nullable StreamFilter filter, long window)
            implements StreamRequest, StreamControl {
        @Override
        public void needs(Needs needs) {
            request.needs(needs);
        }
    }

    /** Adds to the credit of a stream, after the caller has consumed responses of this size. Has no response. */
    record StreamCredit(long bytes) implements StreamRequest, StreamControl {
        @Override
        public void needs(Needs needs) {
            // open to all: it affects only the caller's own stream
        }
    }

    /** Ends a stream early. Has no response. */
    record CancelStream() implements StreamRequest, StreamControl {
        @Override
        public void needs(Needs needs) {
            // open to all: it affects only the caller's own stream
        }
    }

    /** Lists the keys of a cache, as a stream of {@link Response.Keys}. */
    record Keys(long cacheId, ReadLevel level, long minIndex) implements StreamRequest {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }

    /** Subscribes to the changes of a cache, as a stream of {@link Response.Changes}. */
    record Subscribe(long cacheId) implements StreamRequest {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }

    /**
     * Subscribes to the changes of a cache, as a filtered stream of {@link Response.ChangePage}. All members then keep
     * its recent changes, so that the stream can continue on any of them.
     *
     * @param after null to begin with the next change
     */
    record Resume(long cacheId, @Nullable ChangeCursor after) implements StreamRequest {

        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }

    /** Asks another member to keep the recent changes of these caches. The response is a {@link Response.Watched}. */
    record Watch(List<Long> cacheIds) implements StreamRequest {
        public Watch {
            cacheIds = List.copyOf(cacheIds);
        }

        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /**
     * Asks another member for the next {@link Response.ChangePage} of a cache; the response is {@link Response.Done} if it has none.
     *
     * @param until the end of the last log entry to include; null for no limit
     */
    record ReadChanges(
            long cacheId, ChangeCursor after, @Nullable ChangeCursor until) implements StreamRequest {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /**
     * Asks a filtered change stream to report its log index now, and after every log entry until it has reached the
     * index and the time has passed. Sent on that stream's connection.
     */
    record Progress(long streamId, long index, long millis) implements StreamRequest {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Asks a member to push its {@link Response.History} on this link: now, and ahead of the first response from each new epoch. */
    record WatchHistory() implements StreamRequest {
        @Override
        public void needs(Needs needs) {
            // open to all, like the log position in a probe
        }
    }

    /** Requests a point-in-time snapshot of all caches, as a stream of {@link Response.BackupChunk}. Linearizable. */
    record Backup() implements StreamRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }
}
