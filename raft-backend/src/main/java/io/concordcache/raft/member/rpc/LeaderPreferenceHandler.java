package io.concordcache.raft.member.rpc;

import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.lease.ClientLeaseManager;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Admits a bounded number of the clients that prefer the leader. Each counts for as long as its connection is open. Thread-safe. */
public final class LeaderPreferenceHandler implements MemberService.RequestHandler {
    /** Each client adds its invalidations and reads to the leader's work. ADR 23 has the measurements. */
    public static final int MAX_CLIENTS = 8;

    private final Replica replica;
    private final ClientLeaseManager clients;

    /** Guarded by this. */
    private final Set<Caller> admitted = new HashSet<>();

    public LeaderPreferenceHandler(Replica replica, ClientLeaseManager clients) {
        this.replica = replica;
        this.clients = clients;
    }

    @Override
    public @Nullable Response handle(Request request, Caller caller) {
        if (!(request instanceof Request.PreferLeader)) {
            return null;
        }
        if (!clients.isGranting()) {
            throw new StoreUnavailableException("this member grants no leases; read from any member");
        }
        if (!replica.member().isReady()) {
            return new Response.NotLeader(null);
        }
        admit(caller);
        return new Response.Done();
    }

    private synchronized void admit(Caller caller) {
        admitted.removeIf(client -> !client.isConnected());
        if (admitted.size() >= MAX_CLIENTS && !admitted.contains(caller)) {
            throw new StoreUnavailableException(
                    "the leader already serves " + MAX_CLIENTS + " clients that prefer it; read from any member");
        }
        admitted.add(caller);
    }
}
