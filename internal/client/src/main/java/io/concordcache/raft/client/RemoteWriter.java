package io.concordcache.raft.client;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends a client's log entries to the leader, through another member if the leader is unreachable. Thread-safe. */
final class RemoteWriter {
    private final ServerPool servers;
    private final MemberChannels channels;
    private final RemoteReader reads;
    private final ChangeFeeds feeds;
    private final Duration operationTimeout;
    private final @Nullable OwnWriteCacher ownWrites;
    private final Traces traces;

    RemoteWriter(
            ServerPool servers,
            MemberChannels channels,
            RemoteReader reads,
            ChangeFeeds feeds,
            Duration operationTimeout,
            @Nullable OwnWriteCacher ownWrites,
            Traces traces) {
        this.servers = servers;
        this.channels = channels;
        this.reads = reads;
        this.feeds = feeds;
        this.operationTimeout = operationTimeout;
        this.ownWrites = ownWrites;
        this.traces = traces;
    }

    CompletableFuture<Applied> append(LogEntry entry) {
        long generation = servers.logGeneration();
        return RemovalTimestamps.append(
                entry,
                sent -> send(generation, sent, entry.commands()),
                stamp -> servers.runIfSameLog(generation, () -> reads.recordLoadStamp(stamp)));
    }

    /** @param awaited the commands whose changes this client's listeners must have received */
    private CompletableFuture<Applied> send(long generation, LogEntry entry, List<Command> awaited) {
        Tracing.Place commit = traces.here();
        boolean isForwarded = servers.needsForwarding();
        Member asked = servers.leaderOrCurrent();
        Request request = isForwarded ? new Request.Forward(entry) : new Request.Append(entry, "");
        Function<Request, CompletableFuture<Response>> call = sent -> channels.append(asked, sent, operationTimeout);
        CompletableFuture<Response> answer =
                ownWrites == null ? call.apply(request) : ownWrites.append(generation, asked, entry, request, call);
        return answer.thenApply(response -> {
                    if (isForwarded) {
                        servers.onForwardResponse(asked, response);
                    } else {
                        servers.onAppendResponse(asked, response);
                    }
                    return response;
                })
                .handle((response, failure) -> {
                    if (failure != null) {
                        servers.onAppendFailure(asked);
                    }
                    return ResponseMapper.toAppendResult(response, failure);
                })
                .thenCompose(logged -> {
                    if (reads.recordWrite(
                            generation, logged.index(), logged.applied().outcomes())) {
                        return feeds.awaitDelivery(logged.index(), awaited).thenApply(heard -> logged.applied(commit));
                    }
                    if (logged.applied().result() == Applied.Result.CLIENT_UNKNOWN) {
                        return CompletableFuture.completedFuture(logged.applied(commit)); // applied to neither log
                    }
                    // The entry is sent again, and deduplicated if the new log has it.
                    throw new OutcomeUnknownException("the servers have just lost their newest writes", null);
                });
    }
}
