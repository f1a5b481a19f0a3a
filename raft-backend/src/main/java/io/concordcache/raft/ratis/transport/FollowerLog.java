package io.concordcache.raft.ratis.transport;

import io.concordcache.raft.log.Log;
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

/**
 * The log of this member as leaders write to it. A leader counts an answer of success as a copy that outlives this process, and
 * Ratis 3.3.0 gives some too early: its cache knows an entry before the disk does, and an entry that is sent again is answered
 * from the cache ({@code SegmentedRaftLog.appendImpl}); after the end of an older log was cut off, entries pass for written
 * that are in a buffer yet ({@code SegmentedRaftLogWorker.WriteLogTasks}); and it looks at the term of a request under its
 * lock, but appends when it has left that ({@code RaftServerImpl.appendEntriesAsync}). So here requests with entries are
 * appended one after the other, and what is told to be there is looked for.
 */
final class FollowerLog {
    private static final Logger LOG = Log.of(FollowerLog.class);

    /** The Raft server of this member, as far as its log is concerned. */
    interface Server {
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;

        InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException;

        /** Whether this member still follows who sent this request; no vote for another is on its way. */
        boolean follows(AppendEntriesRequestProto request) throws IOException;

        /**
         * Whether all up to the last entry of this request is written. False for ever once a write has failed: then nobody knows
         * what the disk has.
         */
        boolean hasWritten(AppendEntriesRequestProto request) throws IOException;
    }

    /** As Ratis has it. */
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

        /** Under the lock of the server, as votes are given ({@code RaftServerImpl.requestVote}). */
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

        /** Applies what the request said to be committed. */
        void apply(AppendEntriesRequestProto request) throws IOException {
            if (division(request.getServerRequest()).getStateMachine() instanceof RatisStateMachine machine) {
                machine.advance();
            }
        }

        private RaftServer.Division division(RaftRpcRequestProto request) throws IOException {
            return server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
        }
    }

    /** Longer than a disk stands still that is well. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Server server;
    private final Duration patience;
    /** Completes when all that was appended is written or has failed. */
    private CompletableFuture<?> settled = CompletableFuture.completedFuture(null);

    FollowerLog(Server server) {
        this(server, PATIENCE);
    }

    /** One that lets a snapshot wait for the disk no longer than that. */
    FollowerLog(Server server, Duration patience) {
        this.server = server;
        this.patience = patience;
    }

    /** Appends what the request brings; fails where it would have to say more than is true. May block. */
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
        // Who has voted for a newer leader may have done so before the entries came; then they count for nothing.
        boolean counts = server.follows(request);
        // Until what came before has cut off the end of an older log, that may pass for what this request speaks of.
        return reply.thenCombine(before, (answer, none) -> checked(request, answer, counts));
    }

    private AppendEntriesReplyProto checked(
            AppendEntriesRequestProto request, AppendEntriesReplyProto answer, boolean counts) {
        try {
            if (answer.getResult() == AppendResult.SUCCESS && !counts) {
                throw new IOException(
                        "this member follows a newer leader than that of term " + request.getLeaderTerm());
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

    /** Takes a piece of a snapshot; may take long. */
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
            if (replacesLog) { // for what was to be written, SegmentedRaftLogWorker.syncWithSnapshot never answers
                settled = CompletableFuture.completedFuture(null);
            }
        }
    }

    /**
     * Waits until nothing is written to the log. A write that ends when a snapshot has taken the place of the log makes Ratis forget
     * that, and fail at the next entry ({@code SegmentedRaftLogWorker.syncWithSnapshot}); then this member has to start again, which
     * is what happens where the disk takes too long.
     */
    private void awaitWritten() throws IOException {
        try {
            var unused = settled.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            LOG.debug("the log is still being written, and a snapshot takes its place", e);
        } catch (ExecutionException e) {
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the snapshot was taken over");
        }
    }
}
