package io.concordcache.raft.client;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Moves a client's reads and lease to the leader, if the client prefers it and the leader admits it. The leader invalidates its own
 * clients while it replicates, which saves a write one round trip. A move runs in the background, and failover never waits for one.
 * Thread-safe.
 */
final class LeaderPreference {
    private static final Duration TIMEOUT = Duration.ofMillis(ServerPool.ATTEMPT_MILLIS);

    private final ServerPool servers;
    private final MemberChannels channels;
    private final ClientLease lease;

    /** Shared by the clients of all shards. */
    private final AtomicBoolean isWanted;

    /** Guarded by this. */
    private final LeaderMovePolicy policy = new LeaderMovePolicy();

    private final AtomicBoolean isAsking = new AtomicBoolean();

    /** The address of the leader that last admitted this client. An admission ends with its connection. */
    private final AtomicReference<@Nullable String> admittedAt = new AtomicReference<>();

    LeaderPreference(ServerPool servers, MemberChannels channels, ClientLease lease, AtomicBoolean isWanted) {
        this.servers = servers;
        this.channels = channels;
        this.lease = lease;
        this.isWanted = isWanted;
    }

    /** Asks the leader at once, as a starting client does. The future completes normally when the attempt has ended. */
    CompletableFuture<?> start() {
        return ask(servers.reachableLeader());
    }

    /** Follows a new leader when {@link LeaderMovePolicy} allows it. Call it once in each refresh interval. */
    void tick() {
        Member leader = servers.reachableLeader();
        boolean isDue;
        synchronized (this) {
            isDue = policy.tick(leader);
        }
        if (isDue) {
            var _ = ask(leader);
        }
    }

    void onDisconnect(Member member) {
        var _ = admittedAt.updateAndGet(address -> member.address().equals(address) ? null : address);
    }

    private CompletableFuture<?> ask(@Nullable Member leader) {
        if (leader == null || !isWanted.get() || isServedBy(leader) || !isAsking.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(null);
        }
        return channels.callWhenConnected(leader, new Request.PreferLeader(), TIMEOUT)
                .thenCompose(response -> onResponse(leader, response))
                .handle((hasMoved, failure) -> {
                    if (failure == null && hasMoved) {
                        synchronized (this) {
                            policy.moved();
                        }
                    }
                    return isAsking.getAndSet(false);
                });
    }

    private boolean isServedBy(Member leader) {
        return leader.address().equals(admittedAt.get()) && servers.current().equals(leader);
    }

    /** Yields whether the client has moved. */
    private CompletableFuture<Boolean> onResponse(Member leader, Response response) {
        if (response instanceof Response.Done) {
            admittedAt.set(leader.address());
            if (!servers.current().equals(leader)) {
                return lease.moveTo(leader);
            }
        } else if (response instanceof Response.Failed) {
            synchronized (this) {
                policy.refused(leader);
            }
        }
        return CompletableFuture.completedFuture(false);
    }
}
