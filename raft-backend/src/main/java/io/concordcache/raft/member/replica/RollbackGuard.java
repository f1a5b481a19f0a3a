package io.concordcache.raft.member.replica;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.ratis.LogWriter;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Makes a shard's leader suspend the shard before it appends anything else, if its log may have been rolled back. Thread-safe. */
public final class RollbackGuard implements LogWriter.Admission {
    private final Replica replica;
    private final LogWriter.Admission next;

    public RollbackGuard(Replica replica, LogWriter.Admission next) {
        this.replica = replica;
        this.next = next;
    }

    @Override
    public CompletableFuture<AppendResult> admit(
            LogEntry entry, Function<LogEntry, CompletableFuture<AppendResult>> append) {
        if (!replica.stateMachine().continuity().isKnown()) {
            if (!replica.isLeading()) { // its state may not show yet that it is a shard
                return CompletableFuture.failedFuture(notReady());
            }
            if (replica.mayBeRolledBack()) {
                return append.apply(LogEntry.suspension()).handle((logged, failure) -> {
                    throw notReady();
                });
            }
        }
        return next.admit(entry, append);
    }

    private static GroupCommit.NotAppendedException notReady() {
        return new GroupCommit.NotAppendedException("this member has just become leader", null);
    }
}
