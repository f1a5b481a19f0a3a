package io.concordcache.raft.member.rpc;

import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Relays the connections of clients that reach the home shard, but not an added one. Thread-safe. */
public final class RelayHandler implements MemberService.RequestHandler {
    private final Replica replica;
    private final int limit;
    private final Map<String, Semaphore> permitsByTarget = new ConcurrentHashMap<>();

    /**
     * A shard counts relayed connections against this server's address, so they get half of that limit, and the coordinator can still
     * connect.
     */
    public RelayHandler(Replica replica, SecuritySettings.Limits limits) {
        this.replica = replica;
        this.limit = limits.connectionsPerAddress() / 2;
    }

    @Override
    public @Nullable Response handle(Request request, Caller caller) {
        if (!(request instanceof Request.Relay relay)) {
            return null;
        }
        Member target = serverAt(relay.address());
        Semaphore permits = permitsByTarget.computeIfAbsent(target.address(), address -> new Semaphore(limit));
        if (!permits.tryAcquire()) {
            throw new StoreUnavailableException(
                    "it already relays " + limit + " connections there, half of its limits.connections-per-address");
        }
        try {
            caller.relayTo(target, permits::release);
            return new Response.Done();
        } catch (IOException e) {
            throw new StoreUnavailableException("it cannot reach " + target.address() + ": " + e.getMessage(), e);
        }
    }

    private Member serverAt(String address) {
        ShardIdentity identity = replica.state().shards().identity();
        boolean isListed = !identity.isDataShard()
                && identity.topology().shards().stream()
                        .anyMatch(shard -> shard.id() != Topology.HOME
                                && shard.state() != Topology.State.LOST
                                && shard.servers().contains(address));
        if (!isListed) {
            throw new RequestRejectedException(
                    Reason.FORBIDDEN, "only the home shard relays, and only to the servers of its added shards");
        }
        return Member.parse(address);
    }
}
