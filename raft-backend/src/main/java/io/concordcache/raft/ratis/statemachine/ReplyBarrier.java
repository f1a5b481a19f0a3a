package io.concordcache.raft.ratis.statemachine;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.jspecify.annotations.Nullable;

/**
 * Delays Ratis' reply to a request until Ratis has registered that request. {@code RaftServerImpl.appendTransaction} appends the entry
 * first, and relies on the server lock to keep it from being committed meanwhile. {@link CommitCoordinator} commits without that lock. An
 * early reply would be dropped, and the request would count as in flight until the leader changes. Thread-safe; does not block.
 */
final class ReplyBarrier {
    /** Ratis requires a reply for each entry, but callers get their results elsewhere. */
    private static final CompletableFuture<Message> EMPTY = CompletableFuture.completedFuture(Message.EMPTY);

    private record Submission(long callId, CompletableFuture<Void> submitted) {}

    /** Appends hold the server lock until they have registered, so only the latest one can be unregistered. */
    private volatile @Nullable Submission latest;

    /** Call under the server lock, before the request's entry is appended. */
    void appending(RaftClientRequest request) {
        if (request.getMessage() instanceof EntryMessage message) {
            latest = new Submission(request.getCallId(), message.submitted());
        }
    }

    /** Returns the reply to the request of this applied entry. */
    CompletableFuture<Message> reply(LogEntryProto entry) {
        Submission last = latest;
        return last != null && last.callId == entry.getStateMachineLogEntry().getCallId()
                ? last.submitted.thenApply(submitted -> Message.EMPTY)
                : EMPTY;
    }
}
