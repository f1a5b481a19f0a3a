package io.concordcache.raft.member.rpc;

import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Answers a {@link Request.CachesProbe} from this member's replica, without a quorum. */
public final class CachesProbeHandler implements MemberService.RequestHandler {
    private final Replica replica;
    private final BooleanSupplier knowsLeader;

    public CachesProbeHandler(Replica replica, BooleanSupplier knowsLeader) {
        this.replica = replica;
        this.knowsLeader = knowsLeader;
    }

    @Override
    public @Nullable Response handle(Request request, Caller caller) {
        return tryHandleInline(request);
    }

    @Override
    public @Nullable Response tryHandleInline(Request request) {
        if (!(request instanceof Request.CachesProbe)) {
            return null;
        }
        replica.checkReadable();
        return knowsLeader.getAsBoolean()
                        && request.equals(Request.CachesProbe.of(replica.state().caches()))
                ? new Response.Done()
                : new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", "the caches may have changed");
    }
}
