package io.concordcache.raft.ratis;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Observers;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Appends entries to the log: locally on the leader, otherwise by forwarding them to it. Thread-safe. */
public final class LogWriter {
    /** Decides on the leader whether to admit an entry to the log. Must not block. */
    public interface Admission {
        /** Calls {@code append} with the entry, or fails as {@link GroupCommit.Log} describes. */
        CompletableFuture<AppendResult> admit(
                LogEntry entry, Function<LogEntry, CompletableFuture<AppendResult>> append);
    }

    private final Admission admission;
    private final @Nullable ClusterSettings cluster;
    private final Supplier<RatisStateMachine> machine;
    private final Supplier<@Nullable RatisMember> member;
    private final PeerClient forwarding;
    private final Observers observers;
    private final Traces traces;

    /**
     * Creates a writer for one member.
     *
     * @param cluster null for a single node
     * @param machine supplies the current state machine
     * @param member supplies the running server, or null while there is none
     */
    public LogWriter(
            @Nullable ClusterSettings cluster,
            Supplier<RatisStateMachine> machine,
            Supplier<@Nullable RatisMember> member,
            PeerClient forwarding,
            Observers observers,
            Traces traces,
            Admission admission) {
        this.admission = admission;
        this.cluster = cluster;
        this.machine = machine;
        this.member = member;
        this.forwarding = forwarding;
        this.observers = observers;
        this.traces = traces;
    }

    /** Completes when the entry is applied to this replica, and its listeners have received the changes. */
    public CompletableFuture<Applied> append(LogEntry entry) {
        RatisMember started = member.get();
        if (started == null) {
            return CompletableFuture.failedFuture(new GroupCommit.NotAppendedException("the member is starting", null));
        }
        Tracing.Place commit = traces.here();
        if (cluster == null || started.isLeader()) {
            return append(started, entry).thenApply(logged -> logged.applied(commit));
        }
        return forwarding.append(started.leader(), cluster.self(), entry).thenCompose(logged -> {
            RatisStateMachine here = machine.get();
            here.commits().onLeaderCommit(logged.term(), logged.index());
            return here.applied()
                    .await(logged.index())
                    .thenCompose(applied -> here.awaitStable(logged.index()))
                    .thenApply(stable -> logged.applied(commit));
        });
    }

    /** Appends to the local log. This member must be the leader. */
    public CompletableFuture<AppendResult> append(RatisMember leading, LogEntry entry) {
        return admission.admit(
                entry, admitted -> observers.appending(admitted.commands().size(), () -> leading.append(admitted)));
    }
}
