package io.concordcache.raft.ratis;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Sends a member's requests to its peers, over one connection each. */
public final class PeerClient implements AutoCloseable {

    private static final Duration POSITION_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Bounds the clients' entries that await the leader's response. They stay on the heap until then, and this member's
     * own requests queue behind them on the connection. Larger than the largest log entry.
     */
    private static final int MAX_RELAYED_BYTES = 4 << 20;

    private final MemberChannels channels;
    private final Duration operationTimeout;
    private final Semaphore relayedBytes = new Semaphore(MAX_RELAYED_BYTES);
    /** The entries in flight to the leader: at most one per {@link GroupCommit} of this member and its clients. */
    private final Map<Long, CompletableFuture<AppendResult>> open = new ConcurrentHashMap<>();

    private final AtomicLong sent = new AtomicLong();

    public PeerClient(
            String clusterName,
            LinkCompression compression,
            @Nullable Tls tls,
            Traces traces,
            Duration operationTimeout) {
        this.operationTimeout = operationTimeout;
        channels = new MemberChannels(clusterName, compression, tls, null, traces);
    }

    public MemberChannels channels() {
        return channels;
    }

    /** Sends an entry to the leader. */
    public CompletableFuture<AppendResult> append(@Nullable Member leader, Member self, LogEntry entry) {
        return send(leader, self, new Request.Append(entry, self.id(), true), () -> {});
    }

    /**
     * Sends a client's entry to the leader, which treats it as if the client had sent it. Fails with {@link
     * GroupCommit.NotAppendedException}, so that the client retries, while too many bytes are in flight.
     */
    public CompletableFuture<AppendResult> relay(@Nullable Member leader, Member self, Request.Forward request) {
        long size = request.entry().commands().stream()
                .mapToLong(CommandCodec::sizeBound)
                .sum();
        int bytes = (int) Math.min(size, MAX_RELAYED_BYTES); // the leader rejects an entry that is too large
        if (!relayedBytes.tryAcquire(bytes)) {
            return CompletableFuture.failedFuture(new GroupCommit.NotAppendedException(
                    "member " + self.id() + " is forwarding too many writes to the leader; retry later", null));
        }
        try {
            return send(leader, self, request.append(), () -> relayedBytes.release(bytes));
        } catch (RuntimeException e) {
            relayedBytes.release(bytes);
            throw e;
        }
    }

    /** @param released runs when the connection no longer holds the request, unless this method throws */
    private CompletableFuture<AppendResult> send(
            @Nullable Member leader, Member self, Request.Append request, Runnable released) {
        if (leader == null || leader.equals(self)) {
            released.run();
            return CompletableFuture.failedFuture(
                    new GroupCommit.NotAppendedException("no leader is known; an election may be in progress", null));
        }
        CompletableFuture<AppendResult> result = channels.append(leader, request, operationTimeout)
                .whenComplete((response, failure) -> released.run())
                .handle(ResponseMapper::toAppendResult);
        long number = sent.incrementAndGet();
        open.put(number, result);
        var _ = result.whenComplete((logged, failure) -> open.remove(number));
        return result;
    }

    /** Fails the entries in flight, because the previous leader may never respond. */
    public void leaderChanged() {
        open.values()
                .forEach(entry ->
                        entry.completeExceptionally(new IllegalStateException("the leader changed meanwhile")));
    }

    public CompletableFuture<MemberPosition> position(Member other, String self) {
        return channels.call(other, new PeerRequest.Position(self), POSITION_TIMEOUT)
                .thenApply(response -> {
                    if (response instanceof Response.Position position) {
                        return new MemberPosition(position.lastIndex(), position.configurationIndex());
                    }
                    throw new IllegalStateException("unexpected response " + response);
                });
    }

    @Override
    public void close() {
        channels.close();
    }
}
