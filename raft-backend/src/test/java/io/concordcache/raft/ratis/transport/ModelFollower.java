package io.concordcache.raft.ratis.transport;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Models a Ratis 3.3.0 follower with {@code append-entries.compose} off. It checks a request's term and appends in
 * separate steps, caches an entry before writing it, and acknowledges a cached entry immediately. An entry is
 * represented by its term; the first has index 1.
 */
final class ModelFollower implements FollowerAckGuard.Server {
    /** A disk operation: writes an entry, or truncates the log at an index. */
    private record Task(int index, long term, boolean cuts, CompletableFuture<Void> done) {}

    private final Runnable pause;
    private final List<Long> memory = new ArrayList<>();
    private final List<Long> disk = new ArrayList<>();
    private final Deque<Task> tasks = new ArrayDeque<>();
    private long term;
    private boolean failed;

    /** Takes the action that a thread runs at each point where another may be scheduled. */
    ModelFollower(Runnable pause) {
        this.pause = pause;
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        pause.run();
        AppendResult refusal = refusal(request);
        if (refusal != AppendResult.SUCCESS) {
            return CompletableFuture.completedFuture(reply(refusal));
        }
        pause.run(); // until its appenders have stopped, if it was the leader
        return appended(request).thenApply(none -> reply(AppendResult.SUCCESS));
    }

    private static AppendEntriesReplyProto reply(AppendResult result) {
        return AppendEntriesReplyProto.newBuilder().setResult(result).build();
    }

    private synchronized AppendResult refusal(AppendEntriesRequestProto request) {
        if (request.getLeaderTerm() < term) {
            return AppendResult.NOT_LEADER;
        }
        term = request.getLeaderTerm();
        int before = (int) request.getEntries(0).getIndex() - 1;
        boolean fits = before == 0
                || (before <= memory.size()
                        && memory.get(before - 1) == request.getPreviousLog().getTerm());
        return fits ? AppendResult.SUCCESS : AppendResult.INCONSISTENCY;
    }

    private synchronized CompletableFuture<Void> appended(AppendEntriesRequestProto request) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (LogEntryProto entry : request.getEntriesList()) {
            int index = (int) entry.getIndex();
            if (index > memory.size() + 1) {
                return CompletableFuture.failedFuture(new IOException("a gap before " + index));
            }
            if (index <= memory.size() && memory.get(index - 1) == entry.getTerm()) {
                continue;
            }
            if (index <= memory.size()) {
                memory.subList(index - 1, memory.size()).clear();
                tasks.add(new Task(index, 0, true, new CompletableFuture<>()));
            }
            memory.add(entry.getTerm());
            Task write = new Task(index, entry.getTerm(), false, new CompletableFuture<>());
            tasks.add(write);
            writes.add(write.done);
        }
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
    }

    synchronized boolean hasToWrite() {
        return !tasks.isEmpty();
    }

    /** Runs the next disk operation. After a failure nothing more is written. */
    void write(boolean fails) {
        Task next;
        synchronized (this) {
            next = tasks.poll();
            failed |= fails && next != null;
            if (next != null && !failed) {
                if (next.cuts) {
                    disk.subList(next.index - 1, disk.size()).clear();
                } else {
                    disk.add(next.term);
                }
            }
        }
        if (next != null && failed) {
            next.done.completeExceptionally(new IOException("disk"));
        } else if (next != null) {
            next.done.complete(null);
        }
    }

    /** Votes for a candidate with this log, unless the follower's own is newer. */
    synchronized boolean vote(long newTerm, List<Long> log) {
        long last = memory.isEmpty() ? 0 : memory.get(memory.size() - 1);
        long candidates = log.isEmpty() ? 0 : log.get(log.size() - 1);
        if (candidates < last || (candidates == last && log.size() < memory.size())) {
            return false;
        }
        term = newTerm;
        return true;
    }

    /** Returns whether these entries would survive a crash. */
    synchronized boolean keeps(List<Long> entries) {
        return disk.size() >= entries.size() && disk.subList(0, entries.size()).equals(entries);
    }

    @Override
    public boolean follows(AppendEntriesRequestProto request) {
        pause.run();
        synchronized (this) {
            return term == request.getLeaderTerm();
        }
    }

    @Override
    public synchronized boolean hasWritten(AppendEntriesRequestProto request) {
        return !failed
                && disk.size()
                        >= request.getEntries(request.getEntriesCount() - 1).getIndex();
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        throw new UnsupportedOperationException("the model has no snapshots");
    }
}
