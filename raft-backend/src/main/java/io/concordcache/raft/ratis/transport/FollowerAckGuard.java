package io.concordcache.raft.ratis.transport;

import io.concordcache.raft.ratis.statemachine.InlineExecutor;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that a follower acknowledges only entries that it has written, since the leader counts each acknowledgement
 * as a copy that survives a crash. Ratis 3.3.0 acknowledges too early in three cases:
 * <ul>
 * <li>a resent entry is acknowledged from the cache, which has it before the disk does
 *     ({@code SegmentedRaftLog.appendImpl});
 * <li>after a truncation, buffered entries appear to be written ({@code SegmentedRaftLogWorker.WriteLogTasks});
 * <li>a request's term is checked under the server lock, but its entries are appended after the lock is released
 *     ({@code RaftServerImpl.appendEntriesAsync}).
 * </ul>
 *
 * <p>This class therefore appends requests with entries one at a time, and verifies each successful reply.
 */
final class FollowerAckGuard {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerAckGuard.class);

    /** The log operations of this member's Raft server. */
    interface Server {
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;

        InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException;

        /**
         * Returns whether this member is still in the sender's term, with no vote for another candidate in progress.
         */
        boolean follows(AppendEntriesRequestProto request) throws IOException;

        /**
         * Returns whether the log is written up to this request's last entry. Always false after a failed write,
         * because the disk's content is then unknown.
         */
        boolean hasWritten(AppendEntriesRequestProto request) throws IOException;
    }

    /** The implementation on a Ratis server. */
    record RatisServer(RaftServer server) implements Server {
        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
            DivergenceGuard guard = guard(request.getServerRequest());
            if (guard != null) {
                guard.check(request);
            }
            return InlineExecutor.during(() -> server.appendEntriesAsync(request));
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            DivergenceGuard guard = guard(request.getServerRequest());
            if (guard != null) {
                guard.check(request);
            }
            InstallSnapshotReplyProto reply = server.installSnapshot(request);
            if (reply.getResult() == InstallSnapshotResult.SUCCESS
                    && request.getSnapshotChunk().getRequestIndex() == 0
                    && division(request.getServerRequest()).getStateMachine() instanceof RatisStateMachine machine) {
                machine.transferStarted(request.getSnapshotChunk().getRequestId());
            }
            return reply;
        }

        /** Null while the server is starting; it rejects the request then. */
        private @Nullable DivergenceGuard guard(RaftRpcRequestProto request) throws IOException {
            RaftServer.Division division = division(request);
            return division.getStateMachine() instanceof RatisStateMachine machine && machine.hasLog()
                    ? new DivergenceGuard(division, machine)
                    : null;
        }

        /** Takes the server lock, under which votes are granted ({@code RaftServerImpl.requestVote}). */
        @Override
        public boolean follows(AppendEntriesRequestProto request) throws IOException {
            RaftServer.Division division = division(request.getServerRequest());
            synchronized (division) {
                return division.getInfo().getCurrentTerm() == request.getLeaderTerm();
            }
        }

        @Override
        public boolean hasWritten(AppendEntriesRequestProto request) throws IOException {
            RaftServer.Division division = division(request.getServerRequest());
            boolean failed = division.getStateMachine() instanceof RatisStateMachine machine && machine.hasLogFailed();
            return !failed && division.getRaftLog().getFlushIndex() >= last(request);
        }

        /** Applies the entries that the request reported committed. */
        void apply(AppendEntriesRequestProto request) throws IOException {
            if (division(request.getServerRequest()).getStateMachine() instanceof RatisStateMachine machine) {
                machine.commits().applyCommitted();
            }
        }

        private RaftServer.Division division(RaftRpcRequestProto request) throws IOException {
            return server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
        }
    }

    /** Longer than a healthy disk stalls. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

    private final Server server;
    private final Duration writeTimeout;
    /** Completes when all appended entries are written or have failed. */
    private CompletableFuture<?> settled = CompletableFuture.completedFuture(null);

    FollowerAckGuard(Server server) {
        this(server, WRITE_TIMEOUT);
    }

    /** Limits how long a snapshot waits for pending writes. */
    FollowerAckGuard(Server server, Duration writeTimeout) {
        this.server = server;
        this.writeTimeout = writeTimeout;
    }

    /** Appends the request's entries. Fails instead of acknowledging entries that may not be written. May block. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return server.append(request);
        }
        CompletableFuture<AppendEntriesReplyProto> reply;
        CompletableFuture<?> before;
        synchronized (this) {
            before = settled;
            reply = server.append(request);
            settled = CompletableFuture.allOf(before, reply).exceptionally(failure -> null);
        }
        // This member may have voted for a newer leader before the entries were appended; then it must not acknowledge
        // them.
        boolean counts = server.follows(request);
        // Wait for earlier requests too: until they have truncated the log, stale entries could be mistaken for this
        // request's.
        return reply.thenCombine(before, (answer, none) -> checked(request, answer, counts));
    }

    private AppendEntriesReplyProto checked(
            AppendEntriesRequestProto request, AppendEntriesReplyProto answer, boolean counts) {
        try {
            if (answer.getResult() == AppendResult.SUCCESS && !counts) {
                throw new IOException("this member follows a leader newer than term " + request.getLeaderTerm());
            }
            if (answer.getResult() == AppendResult.SUCCESS && !server.hasWritten(request)) {
                throw new IOException("the log is not known to be written up to " + last(request));
            }
            return answer;
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private static long last(AppendEntriesRequestProto request) {
        return request.getEntries(request.getEntriesCount() - 1).getIndex();
    }

    /** Accepts a snapshot chunk. May block for a long time. */
    synchronized InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        boolean replacesLog = request.getSnapshotChunk().getDone();
        if (replacesLog) {
            awaitWritten();
        }
        try {
            InstallSnapshotReplyProto reply = server.installSnapshot(request);
            replacesLog &= reply.getResult() == InstallSnapshotResult.SUCCESS;
            return reply;
        } finally {
            if (replacesLog) { // SegmentedRaftLogWorker.syncWithSnapshot never completes pending writes
                settled = CompletableFuture.completedFuture(null);
            }
        }
    }

    /**
     * Waits for pending log writes. A write that finishes after a snapshot has replaced the log resets Ratis' position,
     * and the next append fails ({@code SegmentedRaftLogWorker.syncWithSnapshot}). The member must then restart, which
     * can still happen if this wait times out.
     */
    private void awaitWritten() throws IOException {
        try {
            var _ = settled.get(writeTimeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            LOG.debug("installing a snapshot although log writes are still pending", e);
        } catch (ExecutionException e) {
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the snapshot was installed");
        }
    }
}
